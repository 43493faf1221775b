//go:build budgets

package budgets

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// meteredRules are far from spent by any test. Two budgets have no meter, so that their checks use the charge log.
const meteredRules = `domain: site
descriptors:
- key: local
  rate_limits:
  - &local
    {name: plan, unit: month, requests_per_unit: 1000000000, quota: {algorithm: fixed_window, enforcement: local_first}}
` + finalMeter + `
- key: strict
  rate_limits:
  - &strict {name: plan, unit: month, requests_per_unit: 1000000000, quota: {algorithm: fixed_window}}
` + finalMeter + `
- key: prepaid
  rate_limits:
  - {name: plan, quota: {prepaid: true}}
` + finalMeter + `
- {key: unmetered, rate_limits: [*local]}
- {key: unmetered_strict, rate_limits: [*strict]}
`

const (
	finalMeter = "  - {name: billed, unit: month, quota: {meter: true, counts: final}}"
	// meterSuffix follows a customer's name in the name of their meter.
	meterSuffix = "#billed"
)

// site is one region behind a load balancer, 80 ms from its coordinator. Its agents have default settings.
type site struct {
	*cluster
	t                  *testing.T
	redis, coordinator string
	agentFlags         []string
	hasMeters          bool
	processes          map[*agent]*harness.Process
	stopped            map[*agent]bool
	// routing guards cluster.agents. Each request holds it for reading, so an agent is drained before it stops.
	routing sync.RWMutex
	probes  int
}

// startSite starts the agents us-1 and us-2, and returns when they report usage.
func startSite(t *testing.T, rules, redis string, agentFlags, coordinatorFlags []string) *site {
	t.Helper()
	c := newCluster(t, harness.Config{
		Regions: []string{"us"}, Rules: []string{rules}, Flags: func(int) []string { return coordinatorFlags },
	})
	s := &site{
		cluster: c, t: t, redis: redis, agentFlags: agentFlags, hasMeters: rules == meteredRules,
		coordinator: harness.Link(t, c.Endpoints, 80*time.Millisecond).Addr(),
		processes:   map[*agent]*harness.Process{},
		stopped:     map[*agent]bool{},
	}
	s.addAgent("us-1")
	s.addAgent("us-2")
	eachOrg(customersPerWorkload, func(i int, _ string) {
		order := map[string]any{"id": "order-1", "amount": 10_000_000}
		if err := s.change("top-up", "site", prepaidWorkload.customer(i), order); err != nil {
			t.Error(err)
		}
	})
	s.awaitReports()
	return s
}

func (s *site) addAgent(name string) {
	started := s.StartAgent(s.t, name, s.redis, s.coordinator, s.agentFlags...)
	harness.AwaitReady(s.t, started.URL())
	a := &agent{name: name, addr: started.HTTPAddr}
	s.processes[a] = started.Process
	s.routing.Lock()
	defer s.routing.Unlock()
	s.agents = append(s.agents, a)
}

func (s *site) removeAgent(name string) {
	a := s.agent(name)
	s.routing.Lock()
	s.leave(name)
	s.routing.Unlock()
	time.Sleep(time.Second) // as a load balancer drains it
	s.stopped[a] = true
	s.processes[a].Stop(s.t)
}

// awaitReports returns a time by which each agent has had a new check decided by Redis, and billed.
func (s *site) awaitReports() time.Time {
	s.t.Helper()
	sent := map[*agent][]string{} // their customers
	silent := slices.Clone(s.agents)
	harness.Await(s.t, "the region reports", func() error {
		for _, a := range silent {
			sent[a] = append(sent[a], s.probe(a))
		}
		billed, err := s.invoices()
		isBilled := func(customer string) bool { return billed[customer] > 0 }
		silent = slices.DeleteFunc(silent, func(a *agent) bool { return slices.ContainsFunc(sent[a], isBilled) })
		if len(silent) > 0 {
			return errors.Join(fmt.Errorf("%s does not", silent[0].name), err)
		}
		return nil
	})
	return time.Now()
}

// probe sends checks of new customers until Redis has decided one, and returns that customer.
func (s *site) probe(a *agent) (customer string) {
	harness.Await(s.t, a.name+" uses Redis", func() error {
		s.probes++
		customer = fmt.Sprint("local=probe", s.probes)
		ans, err := a.check("domain=site&"+customer, 1)
		if err == nil && !ans.isFromRedis() {
			return fmt.Errorf("have %+v", ans)
		}
		return err
	})
	return customer
}

// invoices returns what each customer pays: by invoice, or from a prepaid balance. Their meters are listed apart.
func (s *site) invoices() (map[string]int, error) {
	rows, err := s.rows("site")
	billed := map[string]int{}
	for _, row := range rows {
		charged, paid := row.net()
		if row.Meter {
			billed[nameOf(row.Keys)+meterSuffix] += charged
			continue
		}
		if row.Keys["prepaid"] != "" && paid != charged {
			s.t.Fatalf("%s is charged %d, but their balance has paid %d", nameOf(row.Keys), charged, paid)
		}
		billed[nameOf(row.Keys)] += charged
	}
	return billed, err
}
