//go:build budgets

package budgets

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// shop is a coordinator and three regions, each behind a link of its own. us has two agents, which soon give up on
// their Redis. eu is 100 ms away, and ap 200 ms.
type shop struct {
	*cluster
	t         *testing.T
	stores    map[string]*redistest.Server
	links     map[string]*netproxy.Link
	processes map[string]*harness.Process // of the agents
}

func startShop(t *testing.T) *shop {
	t.Helper()
	c := newCluster(t, harness.Config{Regions: []string{"ap", "eu", "us"}})
	s := &shop{
		cluster: c, t: t, stores: map[string]*redistest.Server{}, links: map[string]*netproxy.Link{},
		processes: map[string]*harness.Process{},
	}
	s.addRegion("us", 0, "200ms", "us-1", "us-2")
	s.addRegion("eu", 50*time.Millisecond, "10s", "eu-1")
	s.addRegion("ap", 100*time.Millisecond, "10s", "ap-1")
	return s
}

func (s *shop) addRegion(region string, oneWay time.Duration, redisTimeout string, agents ...string) {
	link := harness.Link(s.t, s.Endpoints, 2*oneWay)
	s.links[region] = link
	s.stores[region] = redistest.Run(s.t)
	for _, name := range agents {
		a := s.StartAgent(s.t, name, s.stores[region].URL(), link.Addr(), "--redis-timeout", redisTimeout)
		s.agents = append(s.agents, &agent{name: name, addr: a.HTTPAddr})
		s.processes[name] = a.Process
	}
}

// entries are the keys and values of a descriptor.
type entries = map[string]string

// reserve asks once for an estimate.
func (a *agent) reserve(domain string, hits int, descriptors ...entries) (answer, error) {
	return a.ask(domain, hits, true, descriptors)
}

func (a *agent) ask(domain string, hits int, reserve bool, descriptors []entries) (answer, error) {
	body, _ := json.Marshal(map[string]any{"domain": domain, "descriptors": descriptors, "hits": hits, "reserve": reserve})
	return a.send(http.MethodPost, "/v1/check", bytes.NewReader(body))
}

func (a *agent) settle(reservation string, actual int) (answer, error) {
	return a.call(http.MethodPost, fmt.Sprintf("/v1/settle?actual=%d&reservation=%s", actual, reservation))
}

// change calls a route of the billing API for a customer, until that succeeds. more has further fields of the body.
func (c *cluster) change(route, domain string, customer entries, more map[string]any) error {
	fields := map[string]any{"domain": domain, "keys": customer}
	maps.Copy(fields, more)
	body, _ := json.Marshal(fields)
	return harness.Retry(func() error { return c.callAPI(new(struct{}), "/v1/customers/"+route, string(body)) })
}

// exportRow is a row of GET /v1/usage.
type exportRow struct {
	ID     string
	Keys   entries
	Closed bool
	Meter  bool
	Period struct {
		Start, End               string
		Limit, Charged, Unplaced float64
		FromBalance              float64 `json:"from_balance"`
		Corrections              []struct {
			Refunded  float64
			ToBalance float64 `json:"to_balance"`
		}
	}
}

// net returns what the row adds to its customer's invoices, and what their balance has paid of that.
func (r exportRow) net() (charged, paid int) {
	charged, paid = int(r.Period.Charged), int(r.Period.FromBalance)
	for _, x := range r.Period.Corrections {
		charged -= int(x.Refunded)
		paid -= int(x.ToBalance)
	}
	return charged, paid
}

// rows returns all periods of a domain.
func (c *cluster) rows(domain string) (all []exportRow, err error) {
	for page := ""; ; {
		var list struct {
			Rows []exportRow
			Next string `json:"next_page"`
		}
		if err := c.callAPI(&list, "/v1/usage?period=all&domain="+domain+"&page="+page, ""); err != nil {
			return nil, err
		}
		all = append(all, list.Rows...)
		if page = list.Next; page == "" {
			return all, nil
		}
	}
}

// nameOf returns a text like org=acme, with the keys sorted.
func nameOf(keys entries) string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		parts = append(parts, key+"="+keys[key])
	}
	return strings.Join(parts, ",")
}

// bills waits until the invoices of a domain add up to what is wanted for each customer, and no refund is unplaced.
// Others must have nothing to pay. It returns the rows.
func (s *shop) bills(t *testing.T, domain string, want map[string]int) (rows []exportRow) {
	t.Helper()
	want = maps.Clone(want)
	maps.DeleteFunc(want, func(_ string, n int) bool { return n == 0 })
	must(t, harness.Retry(func() (err error) {
		rows, err = s.rows(domain)
		have := map[string]int{}
		for _, r := range rows {
			charged, _ := r.net()
			have[nameOf(r.Keys)] += charged
			have["unplaced of "+nameOf(r.Keys)] += int(r.Period.Unplaced)
		}
		maps.DeleteFunc(have, func(_ string, n int) bool { return n == 0 })
		if err == nil && !maps.Equal(have, want) {
			return fmt.Errorf("the invoices have\n%v, want\n%v", have, want)
		}
		return err
	}))
	return rows
}
