//go:build clients

package manual

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// seller is a cluster with the regions us and eu.
type seller struct {
	*harness.Cluster
	// api, us and eu are the URLs of the billing API and of the agents.
	api, us, eu string
	usRedis     *redistest.Server
	// euLink connects eu to the coordinator.
	euLink *netproxy.Link
}

func startSeller(t *testing.T, rules []string, agentFlags ...string) *seller {
	t.Helper()
	s := &seller{Cluster: harness.StartCoordinators(t, harness.Config{Regions: []string{"eu", "us"}})}
	s.applyRules(t, rules...)
	s.api = "http://" + s.Coordinators[0].APIAddr
	s.usRedis = redistest.Run(t)
	s.euLink = harness.Link(t, s.Endpoints, 0)
	s.us = s.StartAgent(t, "us-1", s.usRedis.URL(), s.Endpoints, agentFlags...).URL()
	s.eu = s.StartAgent(t, "eu-1", redistest.Run(t).URL(), s.euLink.Addr(), agentFlags...).URL()
	harness.AwaitReady(t, s.us)
	harness.AwaitReady(t, s.eu)
	return s
}

func (s *seller) applyRules(t *testing.T, documents ...string) {
	t.Helper()
	harness.Write(t, s.Dir, "rules.yaml", strings.Join(documents, "\n---\n"))
	harness.Await(t, "the rules are applied", func() error {
		_, _, err := harness.Output(s.Command("rules", "apply", "--yes", filepath.Join(s.Dir, "rules.yaml")))
		return err
	})
}

// guideRules returns the billing guide's rules with more plans that serve overage, like "team", 40000.
func guideRules(t *testing.T, more map[string]int) string {
	const plan = `- {key: plan, value: %s, descriptors: [{key: org, rate_limit: {unit: month, requests_per_unit: %d,
    quota: {enforcement: local_first, counter: tokens, notify_at: [80%%, 100%%], overage: true}}}]}
`
	rules := readPage(t, plansPage).sections(t, "Sell plans").blocks()[0].Text
	for name, included := range more {
		rules += fmt.Sprintf(plan, name, included)
	}
	return rules
}

// export returns all periods of a domain, once every region has reported.
func (s *seller) export(t *testing.T, domain string) string {
	t.Helper()
	var export []byte
	harness.Await(t, "all regions have reported", func() (err error) {
		var warnings []byte
		export, warnings, err = harness.Output(
			s.Command("usage", "--domain", domain, "--period", "all", "-o", "csv", "--for", "program"))
		if bytes.Contains(warnings, []byte("has been unavailable")) {
			return errors.New(string(warnings))
		}
		return err
	})
	return string(export)
}

// flush waits until the regions have reported a customer's usage, and returns the running period.
func (s *seller) flush(t *testing.T, domain, key, value string) (running usageRow) {
	url := fmt.Sprintf("%s/v1/usage?domain=%s&keys[%s]=%s", s.api, domain, key, value)
	err := harness.Retry(func() error {
		a := send(t, http.MethodGet, url, nil)
		if len(a.Away) > 0 && !s.euLink.IsCut() {
			return fmt.Errorf("%s has not reported", a.Away)
		}
		if len(a.Rows) > 0 {
			running = a.Rows[0]
		}
		return nil
	})
	if err != nil {
		t.Error(err)
	}
	return running
}

type fields map[string]any

// answer has what the tests read of the answers of agents and of the billing API.
type answer struct {
	Allowed     bool
	Reservation string
	Missing     float64
	Warnings    []string
	Away        []string `json:"away_regions"`
	Rows        []usageRow
}

type usageRow struct {
	Held, Balance float64
	Period        struct {
		Charged   float64
		AwayAtEnd []string `json:"away_at_end"`
	}
}

func post(t *testing.T, url string, body fields) answer { return send(t, http.MethodPost, url, body) }

// send makes a request that must succeed or be denied. Any goroutine may call it.
func send(t *testing.T, method, url string, body fields) (a answer) {
	var text []byte
	if body != nil {
		text, _ = json.Marshal(body) // it has only strings and numbers
	}
	req, _ := http.NewRequestWithContext(t.Context(), method, url, bytes.NewReader(text))
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", "Bearer "+harness.ClientToken)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Error(err)
		return a
	}
	defer resp.Body.Close()
	reply, err := io.ReadAll(resp.Body)
	isExpected := resp.StatusCode/100 == 2 || resp.StatusCode == http.StatusTooManyRequests
	if err != nil || !isExpected || json.Unmarshal(reply, &a) != nil {
		t.Errorf("%s %s: %s %s %v", url, text, resp.Status, reply, err)
	}
	return a
}

// buyer is an organisation in the domain api. Any goroutine may call its methods, which wait until they are booked.
type buyer struct {
	*seller
	t      *testing.T
	org    string
	agent  string
	orders int
}

// signUp begins a customer's month ten days ago, so that it neither ends during the test nor is in its first hour.
func (s *seller) signUp(t *testing.T, org string) *buyer {
	b := &buyer{seller: s, t: t, org: org, agent: s.us}
	b.order("set", fields{"anchor": time.Now().AddDate(0, 0, -10).Format(time.DateOnly)})
	return b
}

// eachBuyer plays the histories of several customers at once.
func (s *seller) eachBuyer(t *testing.T, histories map[string]func(*buyer)) {
	var all sync.WaitGroup
	for org, play := range histories {
		all.Go(func() { play(s.signUp(t, org)) })
	}
	all.Wait()
}

func (b *buyer) usage() usageRow { return b.flush(b.t, "api", "org", b.org) }

func (b *buyer) order(route string, more fields) {
	more["domain"] = "api"
	more["keys"] = fields{"org": b.org}
	post(b.t, b.api+"/v1/customers/"+route, more)
}

func (b *buyer) nextID() string {
	b.orders++
	return fmt.Sprint("order-", b.orders)
}

func (b *buyer) topUp(amount int) { b.order("top-up", fields{"amount": amount, "id": b.nextID()}) }

func (b *buyer) renew() { b.order("renew", fields{"id": b.nextID()}) }

// ctl runs a command of quoratectl. ORG stands for the customer's key.
func (b *buyer) ctl(command string) {
	words := strings.Fields(strings.ReplaceAll(command, "ORG", "--domain api org="+b.org))
	if _, _, err := harness.Output(b.Command(words...)); err != nil {
		b.t.Error(err)
	}
}

// ask calls the agent with the customer's descriptor.
func (b *buyer) ask(route, plan string, more fields) answer {
	more["domain"] = "api"
	more["descriptors"] = []fields{{"plan": plan, "org": b.org}}
	return post(b.t, b.agent+route, more)
}

// reserve retries a denial, because a top-up or a new limit takes a moment to reach the region.
func (b *buyer) reserve(plan string, estimate int) (reservation string) {
	err := harness.Retry(func() error {
		reservation = b.ask("/v1/check", plan, fields{"hits": estimate, "reserve": true}).Reservation
		if reservation == "" && !b.t.Failed() {
			return fmt.Errorf("%s is denied %d", b.org, estimate)
		}
		return nil
	})
	if err != nil {
		b.t.Error(err)
	}
	return reservation
}

func (b *buyer) settle(reservation string, cost int) {
	post(b.t, b.agent+"/v1/settle", fields{"reservation": reservation, "actual": cost})
}

// call reserves and settles a cost.
func (b *buyer) call(plan string, cost int) {
	b.settle(b.reserve(plan, cost), cost)
	b.usage()
}
