package decider

import (
	"context"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

const countedRules = `domain: api
descriptors:
  - {key: user, rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window}}}
  - key: local
    rate_limit: {unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, enforcement: local_first}}
  - {key: counted, rate_limit: {unit: month, quota: {meter: true}}}
  - {key: bucket, rate_limit: {unit: day, requests_per_unit: 24}}
  - {key: slots, rate_limit: {unit: day, requests_per_unit: 10, quota: {algorithm: sliding_window_log}}}
  - {key: ip, rate_limit: {unit: hour, requests_per_unit: 5, quota: {standing_share: 1}}}
  - {key: eager, rate_limit: {unit: day, requests_per_unit: 100, quota: {standing_share: 0, on_cold_start: admit}}}
  - {key: lax, rate_limit: {unit: day, requests_per_unit: 10, quota: {on_disconnect: allow, on_store_failure: allow}}}
  - {key: strict, rate_limit: {unit: day, requests_per_unit: 10, quota: {on_disconnect: deny, on_store_failure: deny}}}
  - {key: model, dialect: envoyproxy, rate_limit: {unit: day, requests_per_unit: 10000}}
  - {key: member, rate_limit: {unit: month, requests_per_unit: 0, quota: {algorithm: token_bucket}}}
  - {key: wallet, rate_limit: {quota: {prepaid: true}}}
  - {key: first, quota_mode: true, rate_limit: {unit: day, requests_per_unit: 2}}
  - {key: second, quota_mode: true, rate_limit: {unit: day, requests_per_unit: 100}}
  - {key: plan, value: free, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 20, quota: {counter: plan}}}]}
  - {key: plan, value: paid, descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 50, quota: {counter: plan}}}]}
`

// budgetWorld is a world in a cluster with budgets. A request that waits gets rounds.
type budgetWorld struct {
	*world
	lines    allowance.Lines
	reporter *allowance.Reporter
	books    *budget.Books
	planner  *budget.Planner
	steps    int   // takes with budgets
	late     error // the store executes takes with budgets, and returns this

	leaderLag quota.Micros // how far the leader's clock is behind
}

func newBudgetWorld(t *testing.T) *budgetWorld {
	return newBudgetWorldWith(t, func(w *budgetWorld, c *Config) {
		c.Reporter = w.reporter
		c.Store = jointStore{c.Store, w}
	})
}

// jointStore is the store of a world, with its lines.
type jointStore struct {
	enforce.Store
	w *budgetWorld
}

func (s jointStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	w := s.w
	if len(t.Budgets) == 0 {
		return s.Store.Take(ctx, t)
	}
	if w.fail != nil {
		return enforce.TakeResult{}, w.fail
	}
	w.steps++
	res, err := t.In(w.store, &w.lines, w.time(), w.time())
	if w.late != nil && res.Admitted {
		return enforce.TakeResult{Strays: []allowance.Stray{allowance.Charge(t.Budgets, res.Budgets)}}, w.late
	}
	return res, err
}

// newBudgetWorldWith returns a world whose enforcer gets its budgets from serve.
func newBudgetWorldWith(t *testing.T, serve func(*budgetWorld, *Config)) *budgetWorld {
	w := &budgetWorld{books: budget.NewBooks(), planner: budget.NewPlanner()}
	w.reporter = allowance.NewReporter(allowance.ReporterConfig{
		Store: linesOf{w}, Agents: func() int { return 1 }, Rand: rand.New(rand.NewPCG(1, 1)).Uint64, Wake: func() {}, Failed: func(error) {},
	})
	w.world = newWorld(t, countedRules+emptyPlanRules, func(c *Config) { serve(w, c) })
	w.books.Follow(budget.Config{
		Version: 1, RulesVersion: 1, Rules: w.e.Adoption().Set, Shares: w.shares, Regions: []string{"eu"},
		Cluster: quota.NewestVersion,
	})
	w.waitsWithoutStore, w.debts = true, true
	w.onAwait = func(quota.Key) error { w.book(); return nil }
	w.reporter.Nudge(usage.All)
	w.book()
	return w
}

// book runs rounds until all is booked.
func (w *budgetWorld) book() {
	for i := 0; i < 5 && !w.reporter.Settled(); i++ {
		w.round()
	}
}

func (w *budgetWorld) round() {
	w.now += time.Millisecond
	now := quota.MicrosOf(w.now)
	round, _ := w.reporter.Begin(context.Background(), now)
	round.Wall = w.wall()
	if err := w.books.Post(w.planner.Receive(now, w.wall()-w.leaderLag, w.books, "eu", &round.Request)); err != nil {
		w.t.Fatal(err)
	}
	resp := w.planner.Answer(now, w.books, "eu", &round.Request)
	_ = w.reporter.End(context.Background(), now, &round, &resp)
}

func (w *budgetWorld) wantUsed(k quota.Key, want int64) {
	w.t.Helper()
	w.book()
	if have := (w.books.Usage(k).Used + quota.Token/2).Floor(); have != want {
		w.t.Errorf("%s has used %d, want %d", k, have, want)
	}
}

// wantStatus checks the first status of a decision.
func (w *budgetWorld) wantStatus(
	dec enforce.Decision, over bool, reason enforce.Reason, remaining uint32,
) enforce.Status {
	w.t.Helper()
	s := dec.Statuses[0]
	if dec.Over != over || s.Reason != reason || s.Remaining != remaining {
		w.t.Errorf("have over %v, %s and %d remaining, want %v, %s and %d", dec.Over, s.Reason, s.Remaining, over, reason, remaining)
	}
	return s
}

// linesOf is the usage.Store of a world. It fails when the store of the rates does.
type linesOf struct{ w *budgetWorld }

func (l linesOf) Take(_ context.Context, asks []usage.Check) ([]usage.Verdict, error) {
	if l.w.fail != nil {
		return nil, l.w.fail
	}
	return l.w.lines.Take(l.w.time(), asks), nil
}

func (l linesOf) Seal(_ context.Context, lines, force usage.Set, id uint64) ([]usage.Batch, usage.Set, error) {
	if l.w.fail != nil {
		return nil, 0, l.w.fail
	}
	return l.w.lines.Seal(lines, force, id), lines, nil
}

func (l linesOf) Apply(_ context.Context, answers []usage.Answer) error {
	l.w.lines.Apply(l.w.time(), answers)
	return nil
}

// ClaimSweep grants every sweep, because the world has one agent.
func (linesOf) ClaimSweep(context.Context, quota.Micros) (usage.SweepClaim, error) {
	return usage.SweepClaim{Granted: true}, nil
}

func (linesOf) FinishSweep(context.Context, uint64, usage.Set) error { return nil }

func (l linesOf) Flush(_ context.Context, flushes []usage.Flush) ([]uint64, error) {
	return l.w.lines.Flush(l.w.time(), flushes), nil
}

func TestABudgetIsSpentToTheLastToken(t *testing.T) {
	w := newBudgetWorld(t)
	if s := w.wantStatus(w.decide(1, d("user=ann")), false, enforce.WithinLease, 999); s.WindowSeconds != 31*86400 ||
		s.Reset < 30*24*time.Hour {
		t.Errorf("have a window of %d s that ends in %v", s.WindowSeconds, s.Reset)
	}
	dec := w.decide(900, d("user=ann"))
	if w.wantStatus(dec, false, enforce.WithinLease, 99); !dec.Waited {
		t.Error("a request above the allowance has not waited")
	}
	dec = w.decide(100, d("user=ann"))
	if s := w.wantStatus(dec, true, enforce.GlobalExhausted, 99); dec.Waited || s.Retry < 30*24*time.Hour {
		t.Errorf("a request above what is left has waited %v, and may retry in %v", dec.Waited, s.Retry)
	}
	w.wantStatus(w.decide(99, d("user=ann")), false, enforce.WithinLease, 0)
	w.wantStatus(w.decide(0, d("user=ann", 0)), true, enforce.GlobalExhausted, 0)
	w.wantUsed("api|user=ann", 1000)
	if w.takes != 0 || len(w.seen) != 0 {
		t.Errorf("the leases have seen %d takes and %d observations of a budget", w.takes, len(w.seen))
	}
}

func TestADeniedBudgetSaysWhenToComeBack(t *testing.T) {
	for entries, want := range map[string]struct {
		spent uint32
		retry time.Duration
	}{"bucket=a": {24, 2 * time.Hour}, "slots=a": {10, 24 * time.Hour}} {
		w := newBudgetWorld(t)
		w.want("all of it", false, w.decide(want.spent, d(entries)))
		w.book()
		if s := w.wantStatus(w.decide(2, d(entries)), true, enforce.GlobalExhausted,
			0); s.Retry.Round(time.Minute) != want.retry {
			t.Errorf("%s: retry in %v, want %v", entries, s.Retry, want.retry)
		}
	}
}

func TestACallerThatCannotWaitFindsTheTokensWithARetry(t *testing.T) {
	w := newBudgetWorld(t)
	w.onAwait = nil
	if s := w.wantStatus(w.decide(500, d("user=ann")), true, enforce.LeaseEmpty, 0); !s.TooLarge ||
		s.Retry != time.Second {
		t.Errorf("have %+v", s)
	}
	w.book()
	w.wantStatus(w.decide(500, d("user=ann")), false, enforce.WithinLease, 500)
}

func TestRatesAndBudgetsAreChargedForAllOrNone(t *testing.T) {
	w := newBudgetWorld(t)
	w.want("the budget has 1 left", false, w.decide(9, d("slots=a")))
	dec := w.want("the budget denies", true, w.decide(2, d("ip=1"), d("slots=a")))
	if s := dec.Statuses[0]; s.Over || s.Remaining != 5 {
		t.Errorf("the rate has %+v", s)
	}
	w.want("the rate has all its tokens", false, w.decide(5, d("ip=1"), d("user=ann")))
	dec = w.want("the rate denies", true, w.decide(1, d("ip=1"), d("user=ann")))
	if s := dec.Statuses[1]; s.Over || s.Remaining != 995 {
		t.Errorf("the budget has %+v", s)
	}
	w.want("one of two budgets denies", true, w.decide(2, d("user=ann"), d("slots=a")))
	refund := d("ip=1", 5)
	refund.Refund = true
	w.want("nothing is refunded beside a budget that denies", true, w.decide(2, refund, d("slots=a")))
	w.want("so the rate still denies", true, w.decide(1, d("ip=1")))
	w.wantUsed("api|user=ann", 5)
}

func TestQuotaRulesChargeTheBudgetsThatHaveHeadroom(t *testing.T) {
	w := newBudgetWorld(t)
	for range 5 {
		w.want("one of them admits", false, w.decide(1, d("first=a"), d("second=a")))
	}
	w.wantUsed("api|first=a", 2)
	w.wantUsed("api|second=a", 5)
}

func TestAnotherPlanOrOverrideKeepsTheCount(t *testing.T) {
	w := newBudgetWorld(t)
	admitted := func(n int, desc enforce.Descriptor) (have int) {
		for range n {
			if !w.decide(1, desc).Over {
				have++
			}
		}
		return have
	}
	if free, paid := admitted(25, d("plan=free|user=ann")), admitted(50, d("plan=paid|user=ann")); free != 20 || paid != 30 {
		t.Errorf("the plans admit %d and %d, want 20 and 30", free, paid)
	}
	if small, large := admitted(15, with(t, "10/month", "user=bob")), admitted(20, with(t, "20/month", "user=bob")); small != 10 || large != 10 {
		t.Errorf("the overrides admit %d and %d, want 10 and 10", small, large)
	}
	if s := w.decide(1, with(t, "20/month", "user=bob")).Statuses[0]; s.WindowSeconds != 31*86400 {
		t.Errorf("the override has a window of %d s, and not its rule's", s.WindowSeconds)
	}
}

func TestLateCostsAndRefundsOfABudgetAreBooked(t *testing.T) {
	w := newBudgetWorld(t)
	settle := func(estimate, actual uint64) {
		req, _ := enforce.Settlement(enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("user=ann")}},
			estimate, actual)
		if dec, err := w.e.Decide(t.Context(), w.now, req); err != nil || dec.Over || dec.Statuses[0].Uncharged != 0 {
			t.Errorf("settle %d for %d: %+v, %v", actual, estimate, dec, err)
		}
	}
	settle(0, 1500)
	w.wantUsed("api|user=ann", 1500)
	w.wantStatus(w.decide(1, d("user=ann")), true, enforce.GlobalExhausted, 0)
	settle(1500, 400)
	w.wantUsed("api|user=ann", 400)
	w.wantStatus(w.decide(1, d("user=ann")), false, enforce.WithinLease, 599)

	passed := 0
	for range 10 { // as Envoy AI Gateway asks
		if !w.decide(1, d("model=a")).Over {
			passed++
			w.decide(3000, d("model=a"))
		}
	}
	if w.wantUsed("api|model=a", 10_000); passed != 4 {
		t.Errorf("%d answers of 3000 tokens have passed, want 4", passed)
	}
}

func TestABudgetAdmitsAheadOfItsAllowanceIfItsRuleSaysSo(t *testing.T) {
	w := newBudgetWorld(t)
	w.onAwait = nil
	w.wantStatus(w.decide(60, d("eager=a")), false, enforce.ColdStart, 40)
	w.wantStatus(w.decide(60, d("eager=a")), true, enforce.GlobalExhausted, 40)
	w.wantUsed("api|eager=a", 60)
}

func TestThePoliciesOfABudgetDecideInAPartitionOrOutage(t *testing.T) {
	for reason, fault := range map[enforce.Reason]func(*budgetWorld){
		enforce.CoordinatorUnreachable: func(w *budgetWorld) { w.now += time.Minute; w.read() },
		enforce.StoreDegraded:          func(w *budgetWorld) { w.fail = enforce.ErrStoreDown },
	} {
		for _, beside := range [][]enforce.Descriptor{nil, {d("ip=1", 0)}} {
			w := newBudgetWorld(t)
			fault(w)
			ask := func(hits uint32, entries string) enforce.Decision {
				return w.decide(hits, append([]enforce.Descriptor{d(entries)}, beside...)...)
			}
			if reason == enforce.StoreDegraded && beside != nil {
				// A refund finds the store unavailable, and nothing denies it.
				beside = []enforce.Descriptor{{Entries: beside[0].Entries, Refund: true}}
			}
			w.wantStatus(ask(1, "strict=a"), true, reason, 0)
			w.want("allow", false, ask(10, "lax=a"))
			w.wantStatus(ask(10, "lax=a"), false, reason, 0)
			if dec := w.want("the allowance", false, ask(60, "user=ann")); !dec.Statuses[0].Partial ||
				dec.Degraded != (reason == enforce.StoreDegraded) {
				t.Errorf("%s: have %+v", reason, dec)
			}
			w.wantStatus(ask(60, "user=ann"), true, reason, 0)
			w.fail = nil
			w.reporter.Nudge(usage.All)
			w.wantUsed("api|strict=a", 0)
			w.wantUsed("api|lax=a", 20)
			w.wantUsed("api|user=ann", 60)
		}
	}
}
