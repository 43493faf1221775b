package budget

import (
	"cmp"
	"context"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

// planAsk returns a check for a local-first budget whose standing allowance is 10.
func (w *world) planAsk(cost int, name string) usage.Check {
	a := w.check(cost, user(name))
	a.Fallback = usage.Fallback{LocalFirst: true, Standing: tokens(10)}
	return a
}

// wantHeadroom checks what the agent would admit from memory.
func (s *site) wantHeadroom(what string, a usage.Check, want int) {
	s.w.t.Helper()
	if o := s.reporter.TakeInMemory(s.w.now, []usage.Check{a}, false)[0]; max(0, o.Room) != tokens(want) {
		s.w.t.Errorf("%s: want headroom for %d, have %+v", what, want, o)
	}
}

// inquire has the leader answer an inquiry now. The answer arrives with the result's call.
func (s *site) inquire() (arrive func()) {
	w := s.w
	in := s.reporter.BeginInquiry()
	resp := w.planner.Answer(w.now-w.term, w.books, s.name, &in.Request)
	return func() { s.reporter.EndInquiry(w.now, in, &resp) }
}

func TestAStoreThatComesAndGoesRenewsNoPart(t *testing.T) {
	w, eu, _ := newLocalWorld(t, limit(100, "month", withAllowances))
	eu.reporter.Config.Agents = func() int { return 2 }
	eu.cut = true
	eu.take(w.planAsk(20, "known"))
	admitted := map[string]int{}
	for range 5 {
		eu.storeDown = true
		for range 30 {
			for _, name := range []string{"known", "unknown"} {
				if eu.take(w.planAsk(1, name)).Fits {
					admitted[name]++
				}
			}
		}
		eu.storeDown = false
		w.pass(2 * quota.Second)
		eu.take(w.planAsk(0, "known"))
	}
	if admitted["known"] != 40 || admitted["unknown"] != 5 {
		t.Errorf("have %v, want half of 80 and half of 10", admitted)
	}
}

func TestTheFallbackKnowsWhatAPlanWithOverageHasSeen(t *testing.T) {
	for name, wasCached := range map[string]bool{"a cached key": true, "a new key": false} {
		w, eu, _ := newLocalWorld(t, limit(100, "month", withAllowances))
		eu.reporter.Config.Agents = func() int { return 2 }
		denying := w.planAsk(1, "ann")
		if wasCached {
			eu.take(w.planAsk(0, "ann"))
		}
		w.mustAmend(Change{Key: denying.Key, Limit: new(tokens(40))})
		own := eu.reporter.Cache
		eu.reporter.Cache = allowance.NewUsageCache() // as if another agent had got the leader's answers
		w.pass(3 * quota.Second)
		eu.reporter.Cache = own

		eu.cut = true
		overage := w.planAsk(10, "ann")
		overage.Need = 0
		overage.Treatment = usage.Metered
		eu.take(overage)
		eu.wantHeadroom(name, denying, 15)
	}
}

func TestOnlyAStoreThatHasLostItsDataLeavesALocalFirstBudgetToMemory(t *testing.T) {
	for name, tc := range map[string]struct {
		// meet is what a new agent sees of its region's store, before that is empty.
		meet func(eu *site)
		want bool
	}{
		"a new region": {meet: func(eu *site) { eu.lines = new(allowance.Lines) }},
		"a new region whose first report is lost": {meet: func(eu *site) {
			eu.lines = new(allowance.Lines)
			eu.cut = true
			eu.w.pass(quota.Second)
		}},
		"a new region whose first report is answered": {want: true, meet: func(eu *site) {
			eu.lines = new(allowance.Lines)
			eu.lastRound(true)
		}},
		"an idle agent in a partition":   {want: true, meet: func(eu *site) { eu.lastRound(false) }},
		"an agent that has decided once": {want: true, meet: func(eu *site) { eu.decide(eu.w.planAsk(1, "ann")) }},
	} {
		w, eu, _ := newLocalWorld(t, limit(100, "month", withAllowances))
		eu.reporter = allowance.NewReporter(eu.reporter.Config)
		eu.round = nil
		tc.meet(eu)
		eu.lines = new(allowance.Lines)
		eu.reporter.Cache = allowance.NewUsageCache()
		if o := eu.decide(w.planAsk(1, "ann")); o.Fits || o.NeedsMemory != tc.want {
			t.Errorf("%s: have %+v, want NeedsMemory %v", name, o, tc.want)
		}
	}
}

func TestTheLeaderOverridesWhatAnAgentRemembers(t *testing.T) {
	w, eu, us := newLocalWorld(t, limit(100, "month", withAllowances))
	eu.take(w.planAsk(20, "ann"))
	w.pass(2 * quota.Second)
	eu.take(w.planAsk(30, "unreported"))
	eu.storeDown = true
	us.take(w.planAsk(77, "ann"))
	us.take(w.planAsk(100, "spent"))
	w.pass(2 * quota.Second)
	headrooms := map[string][2]int{"ann": {80, 3}, "spent": {10, 0}, "new": {10, 100}, "unreported": {70, 70}}
	for name, headroom := range headrooms {
		eu.wantHeadroom(name+" from memory", w.planAsk(1, name), headroom[0])
		eu.inquire()()
		eu.wantHeadroom(name+" by the leader", w.planAsk(1, name), headroom[1])
	}
}

func TestAnInquiryThatARoundHasOvertakenRenewsNothing(t *testing.T) {
	w, eu, _ := newLocalWorld(t, limit(100, "month", withAllowances))
	eu.reporter.TakeInMemory(w.now, []usage.Check{w.planAsk(10, "ann")}, true)
	arrive := eu.inquire()
	w.pass(2 * quota.Second)
	arrive()
	eu.wantHeadroom("after the booking", w.planAsk(1, "ann"), 90)
}

func TestAStrictBudgetKeepsHeadroomForCallsInFlight(t *testing.T) {
	w, eu, _ := newLocalWorld(t, limit(1000, "month", "algorithm: fixed_window"))
	checks := []usage.Check{w.check(30, user("ann"))}
	eu.reporter.Prepare(w.now, checks)
	eu.wantHeadroom("without a table", checks[0], 0)
	eu.inquire()()
	eu.wantHeadroom("beside the call", checks[0], 20)
	eu.reporter.GiveUp(checks)
	eu.wantHeadroom("after it", checks[0], 50)
}

func TestDoubtWaivesOnlyTheDoubtfulRequest(t *testing.T) {
	for name, tc := range map[string]struct{ ran, reported, election, restore bool }{
		"the call has never run":        {},
		"its charge is lost":            {ran: true},
		"its charge was reported":       {ran: true, reported: true},
		"a former leader has booked it": {ran: true, reported: true, election: true},
		"a restored backup has it":      {ran: true, reported: true, restore: true},
	} {
		t.Run(name, func(t *testing.T) {
			w, eu, _ := newLocalWorld(t, limit(1000, "month", withAllowances))
			eu.spendAtOnce(500)
			w.pass(quota.Second / 2)
			checks := []usage.Check{w.check(400, user("ann"))}
			if tc.ran {
				eu.lines.Take(w.now, checks)
			}
			if tc.reported {
				w.pass(3 * quota.Second)
			}
			if tc.election {
				w.elect()
			}
			if tc.restore {
				w.restore(w.backup())
			}
			eu.lines = new(allowance.Lines)
			unknown := func(context.Context) ([]quota.Tokens, error) { return nil, allowance.ErrUnknown }
			eu.reporter.Undo(w.now, allowance.Stray{Checks: checks, Charged: unknown})
			w.pass(3 * quota.Second)
			_, abandoned := eu.reporter.Owed()
			if used := w.books.Usage(checks[0].Key).Used; used != tokens(500) || abandoned > 0 {
				t.Errorf("%v is used and %d abandoned calls wait, want 500 and none", used, abandoned)
			}
		})
	}
}

func TestACallThatRunsAfterStrayLifeIsRefunded(t *testing.T) {
	for name, hasReceipt := range map[string]bool{"its answer comes": true, "its receipt has expired": false} {
		t.Run(name, func(t *testing.T) {
			w, eu, _ := newLocalWorld(t, limit(1000, "month", withAllowances))
			eu.spendAtOnce(500)
			w.pass(quota.Second / 2)
			checks := []usage.Check{w.check(400, user("ann"))}
			var net []quota.Tokens
			err := allowance.ErrPending
			charged := func(context.Context) ([]quota.Tokens, error) { return net, err }
			eu.reporter.Undo(w.now, allowance.Stray{Checks: checks, Charged: charged})
			w.pass(allowance.StrayLife + 10*quota.Second)

			eu.lines.Take(w.now, checks)
			err = nil
			if hasReceipt {
				net = []quota.Tokens{tokens(400)}
			}
			w.pass(5 * quota.Second)
			if used := w.books.Usage(checks[0].Key).Used; used != tokens(500) {
				t.Errorf("%v is used, want 500", used)
			}
		})
	}
}

func TestAJournalRulesOutNothingThatItHasForgotten(t *testing.T) {
	var j journal
	books := NewBooks()
	chargeAt := func(second int) usage.Entry {
		at := began + quota.Micros(second)*quota.Second
		return usage.Entry{Key: "ann", Net: quota.Token, Made: at, Latest: at}
	}
	for i := range journalLength + 1 {
		j.note(books, new(bookedLine), []usage.Entry{chargeAt(2 * i)})
	}
	for second, want := range []bool{false, true, false, true} {
		if have := j.rulesOut(chargeAt(second)); have != want {
			t.Errorf("second %d: have %v, want %v", second, have, want)
		}
	}
}

func TestARefusalArrivesWhenThereIsALeader(t *testing.T) {
	for name, fail := range map[string]func(s *site, fails bool){
		"a partition":    func(s *site, fails bool) { s.cut = fails },
		"a silent store": func(s *site, fails bool) { s.storeDown = fails },
	} {
		w, eu, _ := newLocalWorld(t, limit(1000, "month", withAllowances+", notify_at: [100%]"))
		a := w.planAsk(600, "ann")
		a.Notify = true
		eu.take(a)
		fail(eu, true)
		eu.take(a)
		w.pass(5 * quota.Second)
		w.elect()
		fail(eu, false)
		w.pass(5 * quota.Second)
		if have := w.books.Queue().Events; len(have) != 1 || have[0].Needed != a.Need || !eu.reporter.Settled() {
			t.Errorf("after %s: have the events %+v, and settled is %v", name, have, eu.reporter.Settled())
		}
	}
}

func TestSeveralAgentsDivideOnlyTheStandingAllowance(t *testing.T) {
	for name, tc := range map[string]struct {
		agents, customLimit int
		// want is each agent's part, or 0 for the whole grown allowance.
		want int
	}{
		"the only agent": {agents: 1},
		"two agents":     {agents: 2, want: 25},
		"a custom limit": {agents: 2, customLimit: 2000, want: 50},
	} {
		w, eu, _ := newLocalWorld(t, limit(1000, "month", "algorithm: fixed_window"))
		a := w.check(1, user("ann"))
		if tc.customLimit > 0 {
			if err := w.amend(Change{Key: a.Key, Limit: new(tokens(tc.customLimit))}); err != nil {
				t.Fatal(err)
			}
		}
		eu.spend(300, 50, user("ann"))
		w.pass(quota.Second)
		grown, _ := w.books.Allowance("eu", a.Key)
		if grown <= tokens(100) {
			t.Fatalf("%s: the allowance has grown only to %v", name, grown)
		}
		eu.reporter.Config.Agents = func() int { return tc.agents }
		eu.wantHeadroom(name+" without a table", a, 0)
		eu.inquire()()
		eu.wantHeadroom(name, a, cmp.Or(tc.want, int(grown/quota.Token)))
	}
}

func TestASlowStoreBringsSeveralAgentsNoGrownAllowance(t *testing.T) {
	w, eu, _ := newLocalWorld(t, limit(1000, "month", "algorithm: fixed_window"))
	eu.reporter.Config.Agents = func() int { return 2 }
	a := w.check(1, user("ann"))
	eu.wantHeadroom("without a table", a, 0)
	eu.inquire()()

	last := eu.reporter.Outage.Lines.Lines[usage.ShardOf(a.Key)].Last
	b := usage.Batch{Shard: usage.ShardOf(a.Key), ID: last + 1, Prev: last}
	grown := usage.Table{Exceptions: []usage.Allowance{{Name: string(a.Key), Tokens: tokens(400)}}}
	eu.reporter.Outage.NoteAnswer(&b, &usage.Answer{Shard: b.Shard, To: b.ID, Last: b.ID, Table: grown})
	eu.wantHeadroom("after the answer", a, 25)
}
