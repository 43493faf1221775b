//go:build budgets

package budgets

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// TestNoRefundIsLost plays settlements that meet renewals, stalls of Redis, edits, erasures and stops. Each story has a
// domain of its own, and compares the export with what its requests were told.
func TestNoRefundIsLost(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	for i, story := range []struct {
		name string
		play func(*stall)
	}{
		{"answers end while their period is renewed", settlementsAtARenewal},
		{"answers end while their period ends at its anchor", settlementsAtAnAnchor},
		{"a denied request costs nothing when its period is renewed", renewalsInAStall},
		{"an old settlement leaves a customer on their new plan", settlementOfAnOldPlan},
		{"an erasure covers what agents have in memory", erasureInAStall},
		{"a reservation settles after its plan was renamed", settlementOfARenamedPlan},
		{"a stop loses no settlement, and a retry counts once", stopInAStall},
		{"a cost above the plan is told what is left", costAboveThePlan},
		{"support sees why a customer was denied", denialsOfACustomer},
		{"a take-back takes what a reservation holds", takeBackOfAReservation},
	} {
		t.Run(story.name, func(t *testing.T) {
			story.play(&stall{shop: s, firm: firm{s.cluster, t, fmt.Sprint("stall", i)}, want: map[string]int{}})
		})
	}
}

// stall is one domain of a shop.
type stall struct {
	*shop
	firm firm

	mu sync.Mutex
	// want has what each customer has to pay.
	want map[string]int
}

const (
	orgBudget = "{key: org, rate_limit: {unit: year, requests_per_unit: 1000000, quota: {algorithm: fixed_window}}}"
	orgMeter  = "{key: meter, rate_limit: {unit: year, quota: {meter: true}}}"
)

func tokenPlan(name string, limit int) string {
	return fmt.Sprintf("{key: tokens, value: %s, descriptors: [{key: org, rate_limit: {unit: year, requests_per_unit: %d, "+
		"quota: {algorithm: fixed_window, counter: tokens, notify_at: [80%%]}}}]}", name, limit)
}

func (s *stall) owes(org string, n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.want["org="+org] += n
}

func (s *stall) check(err error) {
	if err != nil {
		s.firm.t.Error(err)
	}
}

// hold reserves an estimate, and asks until that is admitted.
func (s *stall) hold(agent string, hits int, descriptors ...entries) (reservation string) {
	return s.admits(agent, hits, true, descriptors)
}

// serves is hold for a plain check.
func (s *stall) serves(agent string, hits int, descriptors ...entries) {
	s.admits(agent, hits, false, descriptors)
}

func (s *stall) admits(agent string, hits int, reserve bool, descriptors []entries) (reservation string) {
	s.check(harness.Retry(func() error {
		ans, err := s.agent(agent).ask(s.firm.domain, hits, reserve, descriptors)
		if err == nil && !ans.admitted {
			return fmt.Errorf("%s denies %d of %v with %s", agent, hits, descriptors, ans.Reason)
		}
		reservation = ans.Reservation
		return err
	}))
	return reservation
}

func (s *stall) settles(agent, reservation string, actual int) answer {
	ans, err := s.agent(agent).settle(reservation, actual)
	s.check(err)
	return ans
}

func (s *stall) orders(route string, customer entries, more map[string]any) {
	s.check(s.change(route, s.firm.domain, customer, more))
}

func (s *stall) isBilled() []exportRow {
	s.firm.t.Helper()
	return s.bills(s.firm.t, s.firm.domain, s.want)
}

// stalled pauses the Redis of us, and plays something once both its agents serve from memory.
func (s *stall) stalled(play func()) {
	must(s.firm.t, s.stores["us"].Pause())
	defer func() {
		must(s.firm.t, s.stores["us"].Resume())
		s.awaitRules(s.firm.t)
	}()
	for _, agent := range []string{"us-1", "us-2"} {
		s.settles(agent, s.hold(agent, 1, entries{"org": "other"}), 0)
	}
	play()
}

// eachOrg plays something for several customers at once.
func eachOrg(n int, play func(i int, org string)) {
	var all sync.WaitGroup
	for i := range n {
		all.Go(func() { play(i, fmt.Sprint("org", i)) })
	}
	all.Wait()
}

func settlementsAtARenewal(s *stall) {
	s.settlesAround(func(customer entries) { s.orders("renew", customer, map[string]any{"id": "invoice-1"}) })
}

func settlementsAtAnAnchor(s *stall) {
	s.settlesAround(func(customer entries) {
		end := time.Now().Add(time.Second).UTC().Format(time.RFC3339)
		s.orders("set", customer, map[string]any{"anchor": end})
	})
}

// settlesAround lets the answers of some customers end one after the other, while something ends their periods.
func (s *stall) settlesAround(endPeriod func(customer entries)) {
	s.firm.sell(orgBudget)
	eachOrg(6, func(_ int, org string) {
		var held []string
		for range 12 {
			held = append(held, s.hold("eu-1", 2000, entries{"org": org}))
		}
		var ending sync.WaitGroup
		ending.Go(func() { endPeriod(entries{"org": org}) })
		for _, reservation := range held {
			s.settles("eu-1", reservation, 300)
			s.owes(org, 300)
			time.Sleep(100 * time.Millisecond)
		}
		ending.Wait()
	})
	s.isBilled()
}

func renewalsInAStall(s *stall) {
	s.firm.sell(orgBudget)
	eachOrg(12, func(_ int, org string) {
		s.serves("us-1", 1000, entries{"org": org})
		s.owes(org, 1000)
	})
	s.isBilled()
	must(s.firm.t, s.stores["us"].Pause())
	var resumed sync.WaitGroup
	resumed.Go(func() {
		time.Sleep(1500 * time.Millisecond)
		s.check(s.stores["us"].Resume())
	})
	eachOrg(12, func(_ int, org string) {
		ans, err := s.agent("us-1").ask(s.firm.domain, 400, false, []entries{{"org": org}})
		if s.check(err); ans.admitted {
			s.owes(org, 400)
		}
		s.orders("renew", entries{"org": org}, map[string]any{"id": "invoice-1"})
	})
	resumed.Wait()
	s.serves("us-1", 7, entries{"org": "last"}) // so that the export is not right only because the rest is yet to come
	s.owes("last", 7)
	s.isBilled()
}

func settlementOfAnOldPlan(s *stall) {
	s.firm.sell(tokenPlan("free", 10_000) + ", " + tokenPlan("pro", 2_000_000))
	eachOrg(3, func(i int, org string) {
		free, pro := entries{"tokens": "free", "org": org}, entries{"tokens": "pro", "org": org}
		s.orders("top-up", entries{"org": org}, map[string]any{"id": "order-1", "amount": 5000})
		old := s.hold("us-1", 2000, free)
		s.serves("us-1", 50_000, pro)
		actual := []int{300, 2500, 1900}[i]
		s.settles("us-2", old, actual)
		s.owes(org, 50_000+actual)
	})
	s.links["eu"].Cut()
	s.serves("eu-1", 100, entries{"tokens": "free", "org": "cut"})
	s.serves("us-1", 50_000, entries{"tokens": "pro", "org": "cut"})
	s.owes("cut", 50_100)
	s.links["eu"].Heal()
	for _, r := range s.isBilled() {
		if r.Period.Limit != 2_000_000 || r.Period.FromBalance != 0 {
			s.firm.t.Errorf("have %+v", r)
		}
	}
	s.firm.told()
}

func erasureInAStall(s *stall) {
	s.firm.sell(orgBudget)
	eachOrg(6, func(_ int, org string) { s.serves("us-1", 1000, entries{"org": org}) })
	open := s.hold("eu-1", 1000, entries{"org": "org0"})
	s.stalled(func() {
		eachOrg(6, func(_ int, org string) {
			s.serves("us-1", 100, entries{"org": org})
			s.serves("us-2", 100, entries{"org": org})
			s.orders("erase", entries{"org": org}, map[string]any{"force": true})
		})
		eachOrg(2, func(i int, _ string) { s.serves(fmt.Sprint("us-", 1+i), 5, entries{"org": "stays"}) })
	})
	s.owes("stays", 10)
	s.isBilled()
	s.settles("eu-1", open, 1500)
	for _, r := range s.isBilled() {
		if strings.HasPrefix(r.Keys["org"], "org") {
			s.firm.t.Errorf("an erased customer has %+v", r)
		}
	}
}

func settlementOfARenamedPlan(s *stall) {
	s.firm.sell(tokenPlan("free", 10_000) + ", " + orgMeter)
	descriptors := []entries{{"tokens": "free", "org": "acme"}, {"meter": "acme"}}
	less, more := s.hold("us-1", 2000, descriptors...), s.hold("us-1", 100, descriptors...)
	s.firm.sell(tokenPlan("starter", 10_000)+", "+orgMeter, "--yes")
	if ans := s.settles("us-2", less, 300); ans.Refunded != 1700 {
		s.firm.t.Errorf("have %+v", ans)
	}
	s.settles("us-2", more, 150)
	s.want = map[string]int{"org=acme": 450, "meter=acme": 450}
	s.isBilled()
}

func stopInAStall(s *stall) {
	s.firm.sell(orgBudget)
	held := make([]string, 8)
	eachOrg(len(held), func(i int, org string) {
		held[i] = s.hold("us-1", 2000, entries{"org": org})
		s.serves("us-1", 5000, entries{"org": org})
		s.owes(org, 5000)
	})
	s.isBilled()
	must(s.firm.t, s.stores["us"].Pause())
	eachOrg(len(held), func(i int, org string) {
		if ans := s.settles("us-1", held[i], 300); ans.Outcome != "deferred" {
			s.firm.t.Errorf("without Redis, a settlement is %+v", ans)
		}
		if i%2 == 0 {
			s.settles("us-2", held[i], 300)
		}
		s.owes(org, 300)
	})
	s.processes["us-1"].Stop(s.firm.t)
	must(s.firm.t, s.stores["us"].Resume())
	s.processes["us-1"].Start(s.firm.t)
	s.awaitRules(s.firm.t)
	s.isBilled()
	for _, reservation := range held {
		if ans := s.settles("us-1", reservation, 300); ans.Outcome == "settled" {
			s.firm.t.Errorf("a further retry is %+v", ans)
		}
	}
	s.isBilled()
}

func costAboveThePlan(s *stall) {
	s.firm.sell(tokenPlan("free", 10_000))
	s.serves("eu-1", 300, entries{"tokens": "free", "org": "acme"})
	must(s.firm.t, harness.Retry(func() error {
		ans, err := s.agent("eu-1").check("domain="+s.firm.domain+"&tokens=free&org=acme", 20_000)
		newYear := time.Until(time.Date(time.Now().UTC().Year()+1, 1, 1, 0, 1, 0, 0, time.UTC))
		if err == nil && (ans.Reason != "burst_exceeded" || ans.remaining != 9700 || ans.reset > int(newYear.Seconds())) {
			return fmt.Errorf("have %+v", ans)
		}
		return err
	}))
}

func takeBackOfAReservation(s *stall) {
	s.firm.sell("{key: org, rate_limit: {quota: {prepaid: true}}}")
	acme := entries{"org": "acme"}
	s.orders("top-up", acme, map[string]any{"id": "order-1", "amount": 1000})
	open := s.hold("eu-1", 800, acme)
	s.isBilled()
	s.orders("top-up", acme, map[string]any{"id": "chargeback-1", "amount": -1000})
	s.settles("eu-1", open, 100)
	s.owes("acme", 100)
	s.isBilled()
	s.firm.run("customers get org=acme", "balance     -100")
	s.firm.run("usage -o csv --period "+time.Now().UTC().Format("2006-01"), ",false,0,100,100,")

	s.firm.sell("{key: org, rate_limit: {quota: {prepaid: true}}}, " + yearly(""))
	renewal := `{"domain": "` + s.firm.domain + `", "keys": {"customer": "ann"}, "id": "invoice-1", "limit": %d}`
	for _, try := range []struct{ limit, want int }{{50, http.StatusOK}, {50, http.StatusOK}, {60, http.StatusConflict}} {
		if status, text := s.firm.post("/v1/customers/renew", fmt.Sprintf(renewal, try.limit)); status != try.want {
			s.firm.t.Errorf("a renewal with the limit %d has the status %d: %s", try.limit, status, text)
		}
	}
}
