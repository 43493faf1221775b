package doctor

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
)

func TestClocksAreComparedWithTheBooks(t *testing.T) {
	now := time.Date(2027, 3, 10, 10, 0, 0, 0, time.UTC)
	later := now.AddDate(0, 0, 40)
	for name, tt := range map[string]struct {
		books, leader, follower time.Time
		want                    string
	}{
		"all agree":    {books: now, leader: now, follower: now.Add(time.Minute)},
		"an old node":  {books: now, leader: now},
		"no customers": {leader: now, follower: now},
		"a follower is ahead": {now, now, later,
			"billing periods go by the time 2027-03-10T10:00:00Z, but n2 has 2027-04-19T10:00:00Z"},
		"the cluster is ahead": {later, later, later,
			"billing periods go by the time 2027-04-19T10:00:00Z, but this machine has 2027-03-10T10:00:00Z"},
	} {
		nodes := []health.Node{
			{Node: "n1", Role: "leader", Clock: tt.leader, BooksTime: tt.books},
			{Node: "n2", Role: "follower", Clock: tt.follower},
		}
		have := ""
		for _, c := range checkClocks(Facts{Now: now, Status: health.Status{Nodes: nodes}}) {
			have += c.Found
		}
		if have != tt.want {
			t.Errorf("%s: have %q, want %q", name, have, tt.want)
		}
	}
}

func TestClocksThatAgreeAreNotCalledWrong(t *testing.T) {
	now := time.Date(2027, 3, 10, 10, 0, 0, 0, time.UTC)
	behind := now.Add(-40 * time.Minute)
	for follower, want := range map[time.Time]string{now: "These clocks agree", behind: "Correct the wrong clocks"} {
		nodes := []health.Node{
			{Node: "n1", Role: "leader", Clock: now, BooksTime: behind},
			{Node: "n2", Role: "follower", Clock: follower},
		}
		have := checkClocks(Facts{Now: now, Status: health.Status{Nodes: nodes}})
		if len(have) != 1 || !strings.HasPrefix(have[0].Advice, want) {
			t.Errorf("a follower at %v: have %+v, want the advice %q", follower, have, want)
		}
	}
}
