package budget

import (
	"strconv"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

const (
	withAllowances = "algorithm: fixed_window, enforcement: local_first"
	localPrepaid   = "{domain: shop, descriptors: [{key: user, rate_limit: " +
		"{quota: {prepaid: true, enforcement: local_first}}}]}"
)

func (w *world) topUpAnn(n int) {
	w.t.Helper()
	if err := w.amend(Change{Key: "shop|user=ann", ID: w.now.Duration().String(), TopUp: tokens(n)}); err != nil {
		w.t.Fatal(err)
	}
}

// spentWithoutUS returns a world in which ann has spent all 100 in eu, while the store of us is down with an allowance.
func spentWithoutUS(t *testing.T, document string) (w *world, us *site) {
	w, eu, us := newLocalWorld(t, document)
	if document == localPrepaid {
		w.topUpAnn(100)
	}
	w.pass(2 * quota.Second)
	us.storeDown = true
	eu.spendAtOnce(100)
	w.pass(2 * silentAfter)
	return w, us
}

// wantSpentFor checks that a region admits none of some asks at any moment of a span.
func (s *site) wantSpentFor(span quota.Micros, checks ...usage.Check) {
	s.w.t.Helper()
	for end := s.w.now + span; s.w.now < end; s.w.pass(step) {
		for _, a := range checks {
			if s.wouldAdmit(a) {
				s.w.t.Fatalf("%s admits %s at %v", s.name, a.Key, s.w.now.Duration())
			}
		}
	}
}

// answerUnswept answers a request as a new leader that has not swept any shard.
func (s *site) answerUnswept(req *usage.Request) usage.Response {
	s.w.elect()
	return s.w.planner.Answer(0, s.w.books, s.name, req)
}

func TestASpentBudgetStaysSpentInAStoreThatHasLostItsData(t *testing.T) {
	documents := map[string]string{"monthly": limit(100, "month", withAllowances), "prepaid": localPrepaid}
	for kind, document := range documents {
		for event, happen := range map[string]func(*site){
			"nothing else": func(*site) {},
			"a lossy link": func(us *site) { us.lose = 0.3 },
			"an election": func(us *site) {
				resp := us.answerUnswept(&usage.Request{Batches: us.lines.Seal(usage.All, 0, 7)})
				us.lines.Apply(us.w.now, resp.Answers)
			},
		} {
			t.Run(kind+" and "+event, func(t *testing.T) {
				w, us := spentWithoutUS(t, document)
				us.lines = new(allowance.Lines)
				us.storeDown = false
				happen(us)
				us.wantSpentFor(5*quota.Second, w.check(1, user("ann")))
				us.lose = 0
				w.topUpAnn(30)
				w.pass(3 * quota.Second)
				us.wantLeft("ann", 30)
			})
		}
	}
}

func TestOtherCustomersHaveTheirAllowancesWithTheFirstTable(t *testing.T) {
	w, us := spentWithoutUS(t, limit(100, "month", withAllowances))
	us.lines = new(allowance.Lines)
	us.storeDown = false
	w.passUntil("us has a table", func() bool { return us.lines.Lines[usage.ShardOf("shop|user=bob")].Last != 0 })
	us.wantLeft("bob", 5)
}

func TestSpentBudgetsStaySpentWhileTheirCutsArePostponed(t *testing.T) {
	w, us := spentWithoutUS(t, limit(100, "month", withAllowances))
	ann := w.check(1, user("ann"))
	shard := usage.ShardOf(ann.Key)
	for i, n := 0, 0; n <= fewAccounts; i++ {
		if a := w.check(100, user(strconv.Itoa(i))); usage.ShardOf(a.Key) == shard {
			w.site("eu").take(a)
			n++
		}
	}
	w.pass(quota.Second)
	us.lines = new(allowance.Lines)
	us.storeDown = false
	for range 3 * quota.Second / step {
		w.planner.regions["us"].work.planning.from = shard + 1 // other lines take all the capacity of each round
		us.wantSpentFor(step, ann)
	}
	us.wantSpentFor(2*quota.Second, ann)
	w.topUpAnn(500)
	w.pass(2 * quota.Second)
	us.wantLeft("ann", 500)
}

func TestANewLeaderGivesAgentsWithoutAStoreNothingOfASpentBudget(t *testing.T) {
	w, us := spentWithoutUS(t, limit(100, "month", withAllowances))
	us.reporter.Outage.SetTables(w.now, us.answerUnswept(&usage.Request{Read: usage.All}).Tables)
	for name, want := range map[string]bool{"ann": false, "bob": true} {
		if o := us.take(w.check(1, user(name))); o.Fits != want {
			t.Errorf("%s has %+v", name, o)
		}
	}
}
