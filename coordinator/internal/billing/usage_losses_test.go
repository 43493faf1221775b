package billing

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestEachIncidentIsOneLoss(t *testing.T) {
	restore := []rules.Window{{Start: 100, End: 200}}
	var have string
	for _, l := range lossesOf(restore, budget.Absences{
		{Region: "eu", At: 10, Until: 30, Dropped: true}, // reported by the leader
		{Region: "us", At: 15, Until: 20, Dropped: true},
		{Region: "eu", At: 25, Until: 35, Dropped: true}, // reported by an agent
		{Region: "eu", At: 50, Until: 60},                // a partition
		{Region: "eu", At: 100, Until: 203, Dropped: true},
		{Region: "us", At: 100, Until: 400, Dropped: true}, // reconnected late
		{Region: "eu", At: 300, Until: 310, Dropped: true},
	}) {
		have += fmt.Sprintf("[%s %d %d]", l.cause.Region, l.Start, l.End)
	}
	if want := "[ 100 400][eu 10 35][us 15 20][eu 300 310]"; have != want {
		t.Errorf("have %s, want %s", have, want)
	}
}
