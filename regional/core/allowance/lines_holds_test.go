package allowance

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestHoldsDoNotPileUpInALine(t *testing.T) {
	const lasts = 8
	var es Entries
	for at := quota.Micros(1); at < 1000; at++ {
		es.Add(0, usage.Entry{Key: "ann", Net: 10, Made: at, Until: at + lasts}, 0)
		if at > 3 {
			es.Add(0, usage.Entry{Key: "ann", Net: -9, Made: at - 3, Until: at - 3 + lasts}, 0) // a tenth has crashed
		}
	}
	var held quota.Tokens
	for _, e := range es.List() {
		held += e.Net
	}
	if want := quota.Tokens(999*10 - 996*9); held != want || es.ByKey["ann"].unbooked != want || es.Slots > lasts+2 {
		t.Errorf("have %v in %d slots, want %v", held, es.Slots, want)
	}
}
