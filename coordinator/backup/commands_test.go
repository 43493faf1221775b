package backup

import (
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func withVersion15Fields(events int) *Backup {
	period := budget.Period{
		Window: rules.Window{Start: 1, End: 2}, Charged: quota.MaxTokens, ChargedCarry: 1e15, PaidCarry: 3,
	}
	running := budget.Running{Period: period, Calendar: 7}
	running.Window = rules.Window{Start: period.End, End: 3}
	period.Balance = -5
	period.HasBalance = true
	period.ClosedAs = "api|user=M\xfcller \"#calls"
	customer := &budget.Customer{Closed: []budget.Period{period}}
	b := &Backup{
		Format: Format, Cluster: "c", Config: 1, Version: quota.NewestVersion, BookedAt: 9,
		Lines:    []Line{{Region: "eu", Shard: 63, Last: 1<<64 - 1, Number: 1<<53 - 1}},
		Accounts: []Account{{Key: "api|user=ann", Running: running, Customer: customer}},
	}
	for id := range uint64(events) {
		b.Events = append(b.Events, Event{ID: id + 1, Key: "api|user=\t\xff", Period: period, Occasion: 1<<64 - 1})
	}
	return b
}

func TestLinesEventsAndLargeSumsSurviveTheFile(t *testing.T) {
	want := withVersion15Fields(2)
	text, err := want.Encode("test")
	if err != nil {
		t.Fatal(err)
	}
	if have, err := Read(text); err != nil || !reflect.DeepEqual(have, want) {
		t.Errorf("have %+v and %v from %s", have, err, text)
	}
	want.Version = quota.ServingVersion
	text, _ = want.Encode("test")
	if _, err := Read(text); err == nil {
		t.Error("version 14 accepts them")
	}
}

func TestRepeatedCommandsRestoreEachEventOnce(t *testing.T) {
	const events = 8000 // more than one part
	b := withVersion15Fields(events)
	books := budget.NewBooks()
	books.Follow(budget.Config{Cluster: b.Version, Regions: []string{"eu"}})
	for range 2 {
		for part := range b.Commands() {
			if err := books.Post(part); err != nil {
				t.Fatal(err)
			}
		}
	}
	if have := len(books.Events().Undelivered()); have != events || len(books.Positions()) != 1 || books.Len() != 1 {
		t.Errorf("have %d events, %d accounts and the lines %v", have, books.Len(), books.Positions())
	}
}
