package activity

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAFloodOfDenialsIsBoundedAndHidesNoOtherRule(t *testing.T) {
	l := New()
	deny := func(now quota.Micros, rule, key string) {
		d := quota.Denial{Key: quota.Key(key), Rule: rule, Reason: "global_exhausted", Count: 2, Age: time.Second}
		req := quota.SyncRequest{Region: "eu", Age: now.Duration(), Activity: &quota.Activity{Latest: []quota.Denial{d}}}
		l.Report(now, req)
	}
	deny(5*quota.Second, "plan", "api|org=acme")
	deny(7*quota.Second, "plan", "api|org=acme")
	for i := range 10 * denialsOfRule {
		deny(8*quota.Second, "address", fmt.Sprint("api|address=", i))
	}
	denials := func(now quota.Micros, wanted func(quota.Key) bool) []Denial {
		all, _ := l.DenialsInBursts(now, wanted)
		return all
	}
	acme := func(k quota.Key) bool { return strings.Contains(string(k), "acme") }
	everybody := func(quota.Key) bool { return true }
	if have := denials(9*quota.Second, acme); len(have) != 1 || have[0].Count != 4 || have[0].Last != 6*quota.Second {
		t.Errorf("acme has %+v", have)
	}
	if n := len(denials(9*quota.Second, everybody)); n < denialsOfRule || n > 2*denialsOfRule {
		t.Errorf("%d are kept", n)
	}
	if have := denials(denialsFor+6*quota.Second, acme); len(have) > 0 {
		t.Errorf("after a day, acme has %+v", have)
	}
	l.Forget(acme)
	if have := denials(9*quota.Second, acme); len(have) > 0 {
		t.Errorf("after an erasure, acme has %+v", have)
	}
}

// report tells a Log of denials in eu, in a message that is sent and arrives now.
func report(l *Log, now quota.Micros, all ...quota.Denial) {
	l.Report(now, quota.SyncRequest{Region: "eu", Age: now.Duration(), Activity: &quota.Activity{Latest: all}})
}

func TestBurstsThatAreMinutesApartStayApart(t *testing.T) {
	const minute = 60 * quota.Second
	l := New()
	denial := func(age, span time.Duration) quota.Denial {
		return quota.Denial{Key: "api|org=acme", Rule: "plan", Count: 10, Age: age, Span: span}
	}
	want := func(reason string, bursts ...Burst) {
		t.Helper()
		all, have := l.DenialsInBursts(30*minute, func(quota.Key) bool { return true })
		if len(all) != 1 || !slices.Equal(have[all[0]], bursts) || all[0].Last != bursts[0].Last {
			t.Errorf("%s: have %+v, want %+v", reason, have, bursts)
		}
	}
	report(l, 2*minute, denial(0, time.Second))
	report(l, 2*minute+30*quota.Second, denial(0, 0))
	report(l, 5*minute, denial(0, 0))
	early := Burst{2*minute - quota.Second, 2*minute + 30*quota.Second, 20}
	want("two bursts", Burst{5 * minute, 5 * minute, 10}, early)
	report(l, 20*minute, denial(15*time.Minute+30*time.Second, 90*time.Second))
	want("a late message fills the pause", Burst{early.First, 5 * minute, 40})
}

// Each denial after DenialsSince must be there, whatever was evicted, and the memory must stay bounded.
func TestTheRecordsAreCompleteSinceTheLastEviction(t *testing.T) {
	for seed, ruleCount := range []int{1, 3, 2 * maxDenyingRules} {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		l := New()
		type event struct {
			quota.Denial
			at quota.Micros
		}
		var events []event
		var now quota.Micros
		for range 10 * denialsOfRule {
			now += quota.Micros(1+r.IntN(4)) * quota.Second
			d := quota.Denial{Key: quota.Key(fmt.Sprint(r.IntN(300))), Rule: fmt.Sprint(r.IntN(ruleCount)), Count: 1}
			report(l, now, d)
			events = append(events, event{d, now})
		}
		_, byDenial := l.DenialsInBursts(now, func(quota.Key) bool { return true })
		kept := map[quota.Denial][]Burst{}
		ofRule := map[string]int{}
		for d, bursts := range byDenial {
			kept[quota.Denial{Key: d.Key, Rule: d.Rule, Count: 1}] = bursts
			ofRule[d.Rule] += len(bursts)
		}
		complete := 0
		for _, e := range events {
			if e.at <= l.DenialsSince(now, []string{e.Rule}) {
				continue
			}
			complete++
			if !slices.ContainsFunc(kept[e.Denial], func(b Burst) bool { return b.First <= e.at && e.at <= b.Last }) {
				t.Fatalf("%d rules: %+v is missing", ruleCount, e)
			}
		}
		if complete < maxDenyingRules || complete == len(events) || ofRule["0"] > 2*denialsOfRule {
			t.Errorf("%d rules: %d denials are called complete, and one rule has %d bursts", ruleCount, complete, ofRule["0"])
		}
	}
}

func TestDenialsThatAnAgentHadNoRoomForEndTheCompleteRecords(t *testing.T) {
	l := New()
	report(l, 9*quota.Second, quota.Denial{Rule: "address", Count: 500, Age: time.Second})
	since := func(now quota.Micros, rule string) quota.Micros { return l.DenialsSince(now, []string{rule}) }
	address, plan := since(20*quota.Second, "address"), since(20*quota.Second, "plan")
	if address != 8*quota.Second || plan != 0 {
		t.Errorf("have %d for the flooded rule, and %d for another", address, plan)
	}
	if have := since(denialsFor+20*quota.Second, "address"); have != 20*quota.Second {
		t.Errorf("after a day: have %d", have)
	}
}
