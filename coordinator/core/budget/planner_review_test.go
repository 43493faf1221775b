package budget

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestARenameReplansALargeShardInParts(t *testing.T) {
	const step = sweepAccounts / renameWeight
	x := newRollout(t, 1, limit(1000, "month", "algorithm: fixed_window, counter: a"))
	oldRules := x.cfg.Rules
	var customers []int
	var records []Change
	for n := 0; len(customers) < step+100; n++ {
		if k := keyOf(oldRules, n); usage.ShardOf(k) == 0 {
			customers = append(customers, n)
			records = append(records, Change{Key: k, Limit: new(tokens(30_000))})
		}
	}
	x.post(x.planner.Amend(x.now, began+x.now, x.books, &Amendment{Changes: records}))
	x.pass(quota.Second)
	share, _ := x.books.Allowance("us", records[0].Key)

	largest := 0
	x.tamper = func(p *Command) {
		for _, bk := range p.Bookings {
			largest = max(largest, len(bk.Wishes.Exceptions))
		}
	}
	x.propose(limit(1000, "month", "algorithm: fixed_window, counter: b"))
	x.pass(quota.Second)
	x.adopt("ap", "eu", "us")
	x.pass(3 * quota.Second)

	if largest != step {
		t.Errorf("the largest batch changes %d allowances, want %d", largest, step)
	}
	for _, n := range customers {
		if x.books.hasPerKey(keyOf(oldRules, n)) {
			t.Fatalf("customer %d still has an allowance under the old name", n)
		}
		if now, _ := x.books.Allowance("us", keyOf(x.cfg.Rules, n)); now != share {
			t.Fatalf("customer %d has an allowance of %s, want %s", n, now, share)
		}
	}
}

// A customer uses up a budget in several regions, while weights change and regions are partitioned.
func TestAPlanWouldChangeNothingForARoutineEntry(t *testing.T) {
	regions := []string{"ap", "eu", "us"}
	routine := 0
	for seed := range uint64(6) {
		rng := rand.New(rand.NewPCG(seed, 0))
		w := distantWorld(t, 10_000)
		for step := range 120 {
			region := regions[rng.IntN(len(regions))]
			switch rng.IntN(60) {
			case 0:
				w.weigh(region, 1+rng.Int64N(5))
			case 1:
				w.site(region).cut = !w.site(region).cut
			}
			for range 1 + rng.IntN(4) {
				w.site(region).take(w.check(1+rng.IntN(80), user("ann")))
				w.pass(400 * millisecond)
			}
			for _, cost := range []int{1, 40, 200, 3000} {
				check := w.check(cost, user("ann"))
				isRoutine, changes := w.planOf(region, check.Entry(check.Cost))
				if isRoutine && changes {
					t.Fatalf("seed %d, step %d: a charge of %d in %s is skipped, but needs a plan", seed, step, cost, region)
				}
				if isRoutine {
					routine++
				}
			}
		}
	}
	if routine < 100 {
		t.Errorf("have %d routine entries, want at least 100", routine)
	}
}

// planOf reports whether the planner would skip an entry, and whether planning it yields a want or an allowance.
func (w *world) planOf(region string, e usage.Entry) (isRoutine, changes bool) {
	p, b := w.planner, w.books
	r := b.region(region)
	now := w.now - w.term
	if p.peer(r).silent(now) { // a region that sends a batch is not
		return false, false
	}
	isRoutine = p.isSteady(b, r, usage.ShardOf(e.Key)) && p.isRoutine(b, r, e)
	o := p.project(now, b, e.Key, b.peek(e.Key), e)
	return isRoutine, isAboutToUseUp(b, r, e) || p.propose(b, r, &o) != usage.None
}

func TestOnlyNewAccountsSpeedUpTheSweep(t *testing.T) {
	w := distantWorld(t, 10_000)
	var entries []usage.Entry
	for i := range 5 {
		check := w.check(1, user(fmt.Sprint("u", i)))
		entries = append(entries, check.Entry(check.Cost))
		if i < 2 {
			w.site("eu").take(check)
		}
	}
	w.pass(3 * quota.Second)
	var s sweeper
	s.countOpened(w.books, entries)
	if s.opened != 3 {
		t.Errorf("have %d new accounts, want 3", s.opened)
	}
}

// eu waits for 14 of the last 18 tokens, so ap is below its share, and each of its rounds finds a little more refill.
func TestARefillThatServesNoRequestIsNotUrgent(t *testing.T) {
	for _, tt := range []struct {
		reason string
		// scale multiplies all amounts, and so the rate of the refill.
		scale int
		want  pendingWant
	}{
		{"ap is about to exhaust the key", 1, pendingWant{region: "ap", ahead: tokens(8)}},
		{"a request in ap cannot fit", 1, pendingWant{region: "ap", minCost: tokens(500)}},
		{"a request in ap cannot fit, and the refill is fast", 10_000, pendingWant{region: "ap", minCost: tokens(5e6)}},
	} {
		w := newWorld(t, 1, limit(1000*tt.scale, "day", "standing_share: 0.5"), "ap", "eu")
		w.pass(3 * quota.Second)
		w.site("eu").spend(982*tt.scale, 100*tt.scale, user("ann"))
		w.pass(3 * quota.Second)
		check := w.check(14*tt.scale, user("ann"))
		w.site("eu").take(check)
		tt.want.until = w.now + keepWants
		w.planner.addPendingWant(check.Key, tt.want)
		w.pass(500 * millisecond)

		batches := 0
		w.booked = func(string, Booking) { batches++ }
		w.pass(quota.Second)
		if batches > 10 {
			t.Errorf("%s: have %d batches in a second, want at most 10", tt.reason, batches)
		}
	}
}

func TestWhenARefillServesAWant(t *testing.T) {
	const half = quota.Token / 2
	for _, tt := range []struct {
		reason     string
		want       pendingWant
		has, grant quota.Tokens
		serves     bool
	}{
		{"a request fits now", pendingWant{minCost: tokens(5)}, tokens(4), tokens(5), true},
		{"a fractional cost fits now", pendingWant{minCost: half}, 0, half, true},
		{"a request still does not fit", pendingWant{minCost: tokens(9)}, tokens(4), tokens(5), false},
		{"a request fitted before", pendingWant{minCost: tokens(4)}, tokens(4), tokens(5), false},
		{"a busy region gains a token", pendingWant{ahead: tokens(8)}, tokens(4) + half, tokens(5), true},
		{"a busy region gains a fraction", pendingWant{ahead: tokens(8)}, tokens(4), tokens(4) + half, false},
		{"a busy region had enough", pendingWant{ahead: tokens(4)}, tokens(4), tokens(5), false},
	} {
		if have := tt.want.isServedBy(tt.has, tt.grant); have != tt.serves {
			t.Errorf("%s: have %v, want %v", tt.reason, have, tt.serves)
		}
	}
}
