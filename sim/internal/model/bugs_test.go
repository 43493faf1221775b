package model

import (
	"flag"
	"os"
	"testing"
	"time"
)

var update = flag.Bool("update", false, "rewrite testdata with what is found now")

// overspends says how many steps a bug needs to overspend, each in the smallest
// world that shows it.
var overspends = []struct {
	bug   Bug
	steps int
	size  int // of the space up to there
	cfg   Config
}{
	{GrowBeforeShrink, 13, small, Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 1}},
	{FirstFlight, 9, small, Config{Limit: Capacity{1, 1}, Shares: oneShare, TTL: 1, Wake: 1}},
	{CreditAboveGrowth, 11, small, Config{Limit: Capacity{1, 2}, Shares: oneShare, TTL: 1, Wake: 1}},
	{RefundAtExpiry, 12, small, Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 1}},
	{ApplyTwice, 7, small, Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 1}},
	{NoStandingDeducted, 6, small, Config{Limit: Capacity{1, 1}, Shares: oneShare, TTL: 1, Wake: 1}},
	{MissingIsFull, 3, small, Config{Limit: Capacity{1, 1}, Shares: oneShare, TTL: 1, Wake: 1, Resets: true}},
	{ClockJumpsAtElection, 13, small, Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 1}},
	{ExpiryFromReceive, 16, usual, Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 2, Late: true}},
	{NoLeadershipCheck, 16, usual, Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 2}},
	{NewLeaderKeepsTimers, 13, small, Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 1}},
	{LateApply, 15, usual, Config{Limit: Capacity{1, 2}, Shares: oneShare, TTL: 1, Wake: 2}},
	{SyncReplacesLiveSession, 12, small, Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 1}},
	{RenewWhileSilent, 16, usual, Config{Limit: Capacity{1, 1}, TTL: 1, Wake: 2, Silence: true}},
	{EndKeeps, 16, small, Config{Limit: Capacity{1, 1}, Shares: oneShare, TTL: 1, Wake: 1}},
	{ClockRunsOn, 19, usual, Config{Limit: Capacity{1, 2}, Shares: lopsided, TTL: 1, Wake: 1}},
	{ClockCatchesUp, 14, usual, Config{Limit: Capacity{1, 2}, Shares: lopsided, TTL: 1, Wake: 1}},
	{OpenWhileOverdrawn, 18, small, Config{Limit: Capacity{1, 1}, Shares: oneShare, TTL: 1, Wake: 1}},
	{HeardRequest, 15, small, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Wake: 1}},
	{NewTermTrusts, 15, small, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Wake: 1}},
	{TrustWhileOverdrawn, 15, small, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Wake: 1}},
	{NoTrust, 14, small, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Wake: 1}},
	{TrustFromReceive, 19, widest, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Wake: 2, Late: true}},
	{LateStore, 15, small, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Wake: 1}},
	{Forever, 16, usual, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Wake: 2}},
	{WakeEarly, 13, small, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Wake: 1}},
	{WakeFull, 9, small, Config{Limit: Capacity{1, 1}, Shares: oneShare, TTL: 1, Wake: 1}},
	{Older, 10, small, Config{Limit: Capacity{1, 1}, Shares: oneShare, TTL: 1, Wake: 1}},
	{BlankOwns, 13, small, Config{Limit: Capacity{1, 1}, Shares: lopsided, TTL: 1, Wake: 1, Resets: true}},
}

func TestEveryBugOverspends(t *testing.T) {
	tried := map[Bug]bool{}
	for _, c := range overspends {
		tried[c.bug] = true
		t.Run(c.bug.String(), func(t *testing.T) {
			if tooLarge(c.size) {
				t.Skip("a larger space")
			}
			c.cfg.Bug, c.cfg.BoundOnly = c.bug, true
			began := time.Now()
			have := Explore(c.cfg)
			if have.Violation == nil {
				t.Fatalf("the Bound holds in %d states, complete %v", have.States, have.Complete)
			}
			t.Logf("%d steps, found in %d states and %v", have.Violation.Len(), have.States, time.Since(began).Round(time.Millisecond))
			if have.Violation.Len() != c.steps {
				t.Errorf("have a trace of %d steps, want %d:\n%v", have.Violation.Len(), c.steps, have.Violation)
			}
		})
	}
	for _, b := range Bugs() {
		if !tried[b] {
			t.Errorf("%v is not tried", b)
		}
	}
}

// A counterexample must tell its reader what went wrong.
func TestTraceReadsWell(t *testing.T) {
	for _, c := range overspends {
		if c.bug != GrowBeforeShrink && c.bug != ClockRunsOn {
			continue
		}
		t.Run(c.bug.String(), func(t *testing.T) {
			if tooLarge(c.size) {
				t.Skip("a larger space")
			}
			c.cfg.Bug, c.cfg.BoundOnly = c.bug, true
			res := Explore(c.cfg)
			if res.Violation == nil {
				t.Fatal("no violation")
			}
			have, file := res.Violation.String(), "testdata/"+c.bug.String()+".txt"
			if *update {
				if err := os.WriteFile(file, []byte(have), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			want, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if have != string(want) {
				t.Errorf("have:\n%s\nwant:\n%s", have, want)
			}
		})
	}
}
