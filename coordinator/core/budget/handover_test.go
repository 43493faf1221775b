package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// lastRound is a round of an agent that stops. The leader's answer is lost unless answered is set.
func (s *site) lastRound(answered bool) {
	w := s.w
	round, _ := s.reporter.Begin(w.t.Context(), w.now)
	s.reporter.HandOver(w.now, &round)
	round.Wall = began + w.now
	round.Leaving = true
	w.post(w.planner.Receive(w.now-w.term, began+w.now, w.books, s.name, &round.Request))
	resp := w.planner.Answer(w.now-w.term, w.books, s.name, &round.Request)
	if !answered {
		resp = usage.Response{}
	}
	_ = s.reporter.End(w.t.Context(), w.now, &round, &resp)
}

// outageOfEU returns a world in which eu has admitted its whole allowance of a budget of 100 without its store.
func outageOfEU(t *testing.T) (*world, *site) {
	w := newWorld(t, 1, limit(100, "month", "algorithm: fixed_window, standing_share: 1"), "eu", "us")
	w.pass(quota.Second)
	eu := w.site("eu")
	eu.storeDown = true
	if o, _ := eu.await(w.check(50, user("ann")), quota.Second); !o.Fits || !o.FromMemory {
		t.Fatalf("have %+v", o)
	}
	w.pass(quota.Second)
	return w, eu
}

func TestAHandoverIsBookedOnce(t *testing.T) {
	w, eu := outageOfEU(t)
	ann := w.check(1, user("ann")).Key
	eu.lastRound(false)
	restored, err := Restore(w.books.Snapshot(), w.cfg)
	if err != nil || restored.Hash() != w.books.Hash() {
		t.Fatalf("the snapshot differs: %v", err)
	}
	w.books = restored
	w.elect()
	eu.lastRound(true)
	if owed, _ := eu.reporter.Owed(); len(owed) > 0 || w.books.Usage(ann).Used != tokens(50) {
		t.Errorf("%v is booked and %v is owed, want 50 and nothing", w.books.Usage(ann).Used, owed)
	}

	// The other region holds the rest, so the next agent must not admit 50 again.
	eu.reporter = allowance.NewReporter(eu.reporter.Config)
	if o, _ := eu.await(w.check(50, user("ann")), quota.Second); o.Fits {
		t.Errorf("the next agent has %+v", o)
	}
}

func TestAHandoverThatWasNotCommittedIsRepeated(t *testing.T) {
	w, eu := outageOfEU(t)
	w.tamper = func(p *Command) { p.Handed = nil }
	eu.lastRound(true)
	w.tamper = nil
	eu.lastRound(true)
	if have := w.books.Usage(w.check(1, user("ann")).Key).Used; have != tokens(50) {
		t.Errorf("%v is booked, want 50", have)
	}
}

func TestATableIsReadWhileAccountsAreBehindARename(t *testing.T) {
	w, eu, _ := newLocalWorld(t, limit(1000, "month", "algorithm: fixed_window"))
	old := w.check(1, user("ann"))
	eu.spend(300, 50, user("ann"))
	w.pass(quota.Second)
	w.edit(limit(1000, "month", "algorithm: fixed_window, counter: moved"))
	if w.books.Behind() == 0 {
		t.Fatal("no account is behind")
	}
	resp := w.planner.Answer(w.now, w.books, "eu", &usage.Request{Read: usage.Only(usage.ShardOf(old.Key))})
	if have := resp.Tables[0].Standing; len(have) != 1 ||
		have[0] != (usage.Allowance{Name: string(old.Key), Tokens: tokens(50)}) {
		t.Errorf("have the standing allowances %v, want 50 for the old key", have)
	}
}
