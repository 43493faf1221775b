package budget

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/check/bookkeeper"
)

var soldPlans = []bookkeeper.Plan{
	{Name: "free", Limit: 10},
	{Name: "payg", ServesOverage: true},
	{Name: "pro", Limit: 40, ServesOverage: true},
	{Name: "team", Limit: 40, ServesOverage: true},
	{Name: "max", Limit: 90, ServesOverage: true},
	{Name: "business", Limit: 90},
}

func soldPlanRules() string {
	const rule = "{key: plan, value: %s, descriptors: [{key: user, rate_limit: " +
		"{unit: month, requests_per_unit: %d, quota: {" + ofCalls + ", overage: %t}}}]}"
	var all []string
	for _, p := range soldPlans {
		all = append(all, fmt.Sprintf(rule, p.Name, p.Limit, p.ServesOverage))
	}
	return "{domain: shop, descriptors: [" + strings.Join(all, ", ") + "]}"
}

// reporting is when the calls of a history reach the books.
type reporting int

const (
	inTrueOrder reporting = iota
	// withinThePeriod is in any order, but before the next close, chargeback or reset.
	withinThePeriod
	// anyTime is in any order, but before the next reset.
	anyTime
)

// history plays what happens to Ann on the books, and on a book-keeper who sees it in true order.
type history struct {
	*world
	reporting reporting
	keeper    bookkeeper.Customer
	plan      bookkeeper.Plan
	start     quota.Micros
	// unreported are calls and refunds, and refundable the calls of the running period without a refund.
	unreported, refundable []usage.Entry
	// limits are those under which something was served in the running period.
	limits map[int64]bool
	// mayDiffer is set once the books may have merged limits, or had a refund repay a chargeback.
	mayDiffer  bool
	want, have []bookkeeper.Line
	story      []string
}

func playHistory(t *testing.T, seed uint64, reporting reporting) *history {
	h := &history{world: newShop(t, quota.NewestVersion, soldPlanRules()), reporting: reporting, limits: map[int64]bool{}}
	h.rand = rand.New(rand.NewPCG(seed, 2))
	h.plan = soldPlans[h.rand.IntN(len(soldPlans))]
	h.postChanges(Change{Key: annsCounter, Limit: new(usage.None)})
	for range 1 + h.rand.IntN(3) {
		for range 3 + h.rand.IntN(22) {
			h.tick()
			h.happen()
			if reporting == inTrueOrder || h.rand.IntN(5) == 0 {
				h.report(1 + h.rand.IntN(4))
			}
		}
		h.close()
	}
	h.reporting = withinThePeriod
	h.close()
	return h
}

func (h *history) tick() {
	h.now += 25 * 60 * quota.Second
	h.post(Command{Now: began + h.now})
}

func (h *history) note(words ...any) { h.story = append(h.story, fmt.Sprintln(words...)) }

func (h *history) happen() {
	n := h.rand.IntN
	amount := 1 + n(50)
	switch what := n(41); {
	case what < 24:
		h.call(1 + amount/2)
	case what < 26:
		h.call(0)
	case what < 29:
		h.plan = soldPlans[n(len(soldPlans))]
	case what < 31:
		h.toggleTemporaryLimit([]int64{5, 60, 150, 1000}[n(4)])
	case what < 33:
		h.setCustomLimit([]int{-1, -1, 0, 25, 70}[n(5)])
	case what < 36:
		h.note("top-up", amount)
		h.keeper.TopUp(int64(amount))
		h.postChanges(Change{Key: annsCounter, ID: fmt.Sprint(h.now), TopUp: tokens(amount)})
	case what < 37:
		h.reportAllIfTimely()
		h.note("chargeback", amount)
		h.keeper.Chargeback(int64(amount))
		h.postChanges(Change{Key: annsCounter, ID: fmt.Sprint(h.now), TopUp: -tokens(amount)})
	case what < 38:
		h.importOnce(amount)
	case what < 40:
		h.refund()
	default:
		h.report(len(h.unreported))
		h.note("reset")
		h.keeper.Reset()
		h.post(Command{Forgive: []quota.Key{annsCounter}})
	}
}

func (h *history) call(cost int) {
	h.note("call", h.plan.Name, cost)
	a := h.askUnder(h.plan.Name, cost)
	h.unreported = append(h.unreported, usage.Entry{
		Key: a.Key, Net: a.Cost, Chosen: a.Chosen, Plan: a.Plan, Made: a.Made, Latest: a.Made,
	})
	h.keeper.Call(h.plan, int64(cost), a.Made < h.start+firstHour)
	if cost == 0 {
		return
	}
	h.refundable = append(h.refundable, a.Entry(a.Cost))
	limit := a.Chosen.Floor()
	if h.keeper.Custom != nil {
		limit = *h.keeper.Custom
	}
	h.limits[limit] = true
	h.mayDiffer = h.mayDiffer || len(h.limits) > keptTiers
}

func (h *history) refund() {
	if len(h.refundable) == 0 {
		return
	}
	i := h.rand.IntN(len(h.refundable))
	call := h.refundable[i]
	h.refundable = slices.Delete(h.refundable, i, i+1)
	amount := 1 + h.rand.Int64N(call.Net.Floor())
	h.note("refund", amount)
	h.keeper.Refund(amount)
	h.mayDiffer = h.mayDiffer || h.keeper.Missing > 0
	h.unreported = append(h.unreported, usage.Entry{Key: call.Key, Net: -tokens(int(amount)), Made: call.Made})
}

func (h *history) toggleTemporaryLimit(limit int64) {
	h.world.limits = nil
	if h.keeper.Temporary == nil {
		h.keeper.Temporary = map[string]int64{h.plan.Name: limit}
		key := quota.Key("shop|plan=" + h.plan.Name + "|user=ann")
		h.world.limits = []quota.KeyLimit{{Key: key, Requests: limit, Per: 30 * day}}
	} else {
		h.keeper.Temporary = nil
	}
	h.note("temporary", h.keeper.Temporary)
	h.follow()
	finishEdit(h.t, h.books)
}

// setCustomLimit removes it if the limit is negative.
func (h *history) setCustomLimit(limit int) {
	h.note("custom", limit)
	h.keeper.Custom = new(int64(limit))
	change := Change{Key: annsCounter, Limit: new(tokens(limit))}
	if limit < 0 {
		h.keeper.Custom = nil
		change.Limit = new(usage.None)
	}
	h.postChanges(change)
}

func (h *history) importOnce(used int) {
	c := h.books.Usage(annsCounter).Customer
	if _, had := c.TopUp(BroughtUsed); !had {
		h.note("import", used)
		h.keeper.Import(int64(used))
		h.postChanges(Change{Key: annsCounter, Brought: Brought{Used: tokens(used)}})
	}
}

// report books up to n of the unreported entries.
func (h *history) report(n int) {
	for range min(n, len(h.unreported)) {
		i := h.rand.IntN(len(h.unreported))
		e := h.unreported[i]
		h.note("  booked", e.Net, "under", e.Chosen, "from", (h.books.Now() - e.Made).Duration(), "ago")
		h.bookEntry(e)
		h.unreported = slices.Delete(h.unreported, i, i+1)
	}
}

func (h *history) reportAllIfTimely() {
	if h.reporting != anyTime {
		h.report(len(h.unreported))
	}
}

func (h *history) close() {
	h.tick()
	h.reportAllIfTimely()
	h.note("close")
	h.want = append(h.want, h.keeper.Close())
	h.postChanges(Change{Key: annsCounter, Renewal: fmt.Sprint(h.now)})
	h.noteClosed()
	h.start = began + h.now
	h.refundable = nil
	clear(h.limits)
}

// noteClosed adds the line of the period that the books have closed last.
func (h *history) noteClosed() {
	closed := h.books.Usage(annsCounter).Customer.Closed
	p := closed[len(closed)-1]
	h.have = append(h.have, bookkeeper.Line{
		Plan: p.Plan, Charged: p.Charged.Floor(), Included: p.Included.Floor(), FromBalance: p.Paid.Floor(),
		Overage: p.TotalOverage().Tokens.Floor(), Balance: p.Balance.Floor(), OveragePlan: p.OveragePlan,
	})
}

// owed returns a customer's overage and missing chargebacks, less their last balance.
func owed(lines []bookkeeper.Line, missing int64) int64 {
	for _, l := range lines {
		missing += l.Overage
	}
	return missing - lines[len(lines)-1].Balance
}

func (h *history) owesMore() bool {
	var missing quota.Tokens
	for _, p := range h.books.Usage(annsCounter).Customer.Missing {
		missing += p.Tokens
	}
	return owed(h.have, missing.Floor()) > owed(h.want, h.keeper.Missing)
}

func (h *history) fail(seed uint64) {
	h.t.Fatalf("seed %d:\nhave %+v\nwant %+v\n%s", seed, h.have, h.want, strings.Join(h.story, ""))
}

func TestEveryLineEqualsTheBookKeepers(t *testing.T) {
	for seed := range uint64(5 * *worlds) {
		h := playHistory(t, seed, inTrueOrder)
		if h.owesMore() || !h.mayDiffer && !slices.Equal(h.have, h.want) {
			h.fail(seed)
		}
	}
}

func TestNoOrderOfReportsMakesACustomerOweMore(t *testing.T) {
	hasSamePlan := func(x, y bookkeeper.Line) bool { return x.Plan == y.Plan }
	for seed := range uint64(5 * *worlds) {
		if h := playHistory(t, seed, withinThePeriod); h.owesMore() {
			h.fail(seed)
		}
		// A period can close under the wrong plan, if only an unreported call has named the right one.
		if h := playHistory(t, seed, anyTime); h.owesMore() && slices.EqualFunc(h.have, h.want, hasSamePlan) {
			h.fail(seed)
		}
	}
}

// An unused period takes the window of a new calendar, so it no longer spans the upgrade. A used one keeps its start.
func TestAnUnusedPeriodThatMovesAfterTheUpgradeHasAStatement(t *testing.T) {
	for usedBefore, want := range map[int]bool{0: true, 5: false} {
		w := newWorldAt(t, quota.ServingVersion, 1, limit(100, "month", "algorithm: fixed_window"), "eu")
		w.pass(quota.Second)
		w.postChanges(Change{Key: annsKey, ID: "order", TopUp: tokens(10)})
		if usedBefore > 0 {
			w.chargeNow(annsKey, tokens(usedBefore))
		}
		w.upgradeTo(quota.NewestVersion)
		w.editAll(limit(100, "day", "algorithm: fixed_window"))
		w.pass(quota.Second)
		w.chargeNow(annsKey, tokens(20))
		if p := w.books.Usage(annsKey).Period(); p.HasStatement != want {
			t.Errorf("after %d under version 14: have %+v", usedBefore, p)
		}
	}
}

// Ann has used Free in this period. Then a request names only its limit, and finally one names Pro.
func TestAPeriodDoesNotBearTheNameOfASmallerPlanThanItsOwn(t *testing.T) {
	for reason, tc := range map[string]struct {
		cluster quota.ClusterVersion
		unnamed int
		want    string
	}{
		"the limit is that of Pro":     {quota.NewestVersion, 252, ""},
		"the limit is that of Free":    {quota.NewestVersion, 84, "free"},
		"an old log keeps its meaning": {quota.DefaultsVersion, 252, "free"},
	} {
		w := newWorldAt(t, tc.cluster, 1, planRules(ofCalls, "free=84 pro=252"), "eu")
		w.pass(quota.Second)
		book := func(e usage.Entry) Period {
			w.hand(e)
			w.pass(quota.Second)
			return w.books.Usage(e.Key).Period()
		}
		under := func(plan string) usage.Entry {
			return new(w.check(5, rules.Entry{Key: "plan", Value: plan}, user("ann"))).Entry(tokens(5))
		}
		book(under("free"))
		unnamed := under("pro")
		unnamed.Plan = 0
		unnamed.Chosen = tokens(tc.unnamed)
		if p := book(unnamed); p.Plan != tc.want || p.Entitlement != unnamed.Chosen {
			t.Errorf("%s: have the plan %q of %v, want %q of %d", reason, p.Plan, p.Entitlement, tc.want, tc.unnamed)
		}
		if p := book(under("pro")); p.Plan != "pro" {
			t.Errorf("%s: after a request under Pro, the plan is %q", reason, p.Plan)
		}
	}
}
