//go:build clients

package manual

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// mapRules are those of a company that counts plain requests, without a meter.
const mapRules = `
domain: maps
descriptors:
- key: plan
  value: hobby
  descriptors:
  - {key: tenant, rate_limit: {unit: month, requests_per_unit: 300, quota: &calls {
      algorithm: fixed_window, enforcement: local_first, counter: calls, time_zone: Asia/Kolkata}}}
- key: plan
  value: startup
  descriptors:
  - {key: tenant, shadow_mode: true, rate_limit: {unit: month, requests_per_unit: 2000, quota: *calls}}
- key: plan
  value: business
  descriptors:
  - {key: tenant, shadow_mode: true, rate_limit: {unit: month, requests_per_unit: 9000, quota: *calls}}
`

// teamPlan is a second paid plan for the billing guide's rules.
const teamPlan = `- key: plan
  value: team
  descriptors:
  - key: org
    shadow_mode: true
    rate_limits:
    - {name: tokens, unit: month, requests_per_unit: 40000,
       quota: {algorithm: fixed_window, enforcement: local_first, counter: tokens, notify_at: [80%, 100%]}}
    - {name: billed, unit: month, quota: {meter: true, counts: final, counter: billed}}
`

// company sells plans, which are sorted by size, on a real cluster.
type company struct {
	invoicer
	domain    string
	plans     []plan
	cluster   *harness.Cluster
	api       string
	agents    []string
	customers []*customer

	mu sync.Mutex
	// seen counts the awkward cases, so that the test cannot pass without them.
	seen map[string]int
}

// Two companies play their customers through three periods. RAPID_SEED repeats the customers' choices.
func TestInvoicesEqualTheCompanysBooks(t *testing.T) {
	t.Parallel()
	seed, _ := strconv.ParseUint(os.Getenv("RAPID_SEED"), 10, 64)
	if seed == 0 {
		seed = rand.Uint64()
	}
	t.Logf("RAPID_SEED=%d", seed)
	guideRules := readPage(t, "../docs/selling.md").blocks()[0].Text + teamPlan
	cluster := harness.StartCoordinators(t, harness.Config{
		Regions: []string{"eu", "us"}, Rules: []string{guideRules, mapRules},
	})
	var agents []string
	for _, name := range []string{"eu-1", "us-1"} {
		agent := cluster.StartAgent(t, name, redistest.Run(t).URL(), cluster.Endpoints, harness.PatientRedis)
		agents = append(agents, agent.URL())
	}
	server := postgres(t)
	for _, url := range agents {
		harness.AwaitReady(t, url)
	}

	for _, c := range []struct {
		domain, key, budget, meter string
		plans                      []plan
		customers                  int
		cases                      string
	}{
		{
			"api", "org", "tokens", "billed", []plan{{"free", 10_000, 0}, {"team", 40_000, 3}, {"pro", 100_000, 2}}, 200,
			"crashed spanning carried denied refunded missing downgraded erased billed",
		},
		{
			"maps", "tenant", "calls", "none", []plan{{"hobby", 300, 0}, {"startup", 2000, 7}, {"business", 9000, 5}}, 60,
			"denied refunded downgraded erased billed",
		},
	} {
		t.Run(c.domain, func(t *testing.T) {
			t.Parallel()
			co := &company{
				invoicer: newInvoicer(t, server, c.domain, c.key, c.budget, c.meter), domain: c.domain, plans: c.plans,
				cluster: cluster, api: "http://" + cluster.Coordinators[0].APIAddr, agents: agents, seen: map[string]int{},
			}
			co.signUp(t, c.customers, seed)
			for period := range 3 {
				co.playPeriod(t, period == 0)
			}
			t.Log(co.seen)
			for name := range strings.FieldsSeq(c.cases) {
				if co.seen[name] == 0 {
					t.Errorf("no case of %q has occurred", name)
				}
			}
		})
	}
}

func (co *company) count(name string) {
	co.mu.Lock()
	defer co.mu.Unlock()
	co.seen[name]++
}

// signUp imports customers whose month began ten days ago, so that none ends by itself during the test.
func (co *company) signUp(t *testing.T, n int, seed uint64) {
	anchor := time.Now().AddDate(0, 0, -10)
	list := co.key + ",plan,anchor,used\n"
	for i := range n {
		c := &customer{company: co, name: fmt.Sprintf("c%03d", i), rng: rand.New(rand.NewPCG(seed, uint64(i)))}
		c.setPlan(c.rng.IntN(len(co.plans)), anchor.AddDate(-1, 0, 0))
		if c.rng.IntN(5) == 0 {
			c.imported = c.cost()
		}
		list += fmt.Sprintf("%s,%s,%s,%d\n", c.name, co.plans[c.plan].name, anchor.Format(time.DateOnly), c.imported)
		co.customers = append(co.customers, c)
	}
	harness.Write(t, co.dir, "customers.csv", list)
	co.cluster.Ctl(t, "customers", "import", "--domain", co.domain, filepath.Join(co.dir, "customers.csv"))
}

// forEach lets the customers who are not erased act, many at a time.
func (co *company) forEach(t *testing.T, act func(int, *customer)) {
	var all sync.WaitGroup
	turns := make(chan struct{}, 50)
	for i, c := range co.customers {
		if c.isErased {
			continue
		}
		turns <- struct{}{}
		all.Go(func() {
			act(i, c)
			<-turns
		})
	}
	all.Wait()
	if t.Failed() {
		t.FailNow()
	}
}

func (co *company) playPeriod(t *testing.T, isFirst bool) {
	co.forEach(t, func(_ int, c *customer) { c.playPeriod(t, isFirst) })
	// The export has whole seconds, so the period must end in a later one than the last upgrade.
	time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(1100 * time.Millisecond)))
	harness.Await(t, "all regions have reported", func() error { // a renewal waits for them only briefly
		_, warnings, err := harness.Output(co.cluster.Command("usage", "--domain", co.domain))
		if bytes.Contains(warnings, []byte("has been unavailable")) {
			return errors.New(string(warnings))
		}
		return err
	})
	closed := make([]closedPeriod, len(co.customers))
	co.forEach(t, func(i int, c *customer) { closed[i] = c.endPeriod(t) })

	lines := co.invoice(t)
	for i, c := range co.customers {
		switch have := lines[c.name]; {
		case c.isErased && len(have) == 0:
		case c.isErased, len(have) != 1:
			t.Errorf("%s has the lines %q; erased: %t", c.name, have, c.isErased)
		default:
			c.audit(t, have[0], closed[i])
		}
	}
	co.forEach(t, func(_ int, c *customer) {
		if c.rng.IntN(12) == 0 {
			c.isErased = true
			preview := c.order(t, "erase", fields{"dry_run": true, "force": true}) // they may have credit left
			if len(preview.Warnings) > 0 {
				t.Errorf("the erasure of %s warns: %q", c.name, preview.Warnings)
			}
			c.order(t, "erase", fields{"force": true})
			c.count("erased")
		}
	})
}

// invoice runs the job and the guide's script, which must agree, and returns the job's lines by customer.
func (co *company) invoice(t *testing.T) map[string][]string {
	history := ""
	for _, c := range co.customers {
		history += c.history
	}
	co.setHistory(t, history)
	export := co.cluster.Ctl(t, "usage", "--domain", co.domain, "--period", "all", "-o", "csv", "--for", "program")
	ofJob, err := co.job(export)
	harness.Must(t, err)
	ofScript, err := co.script(t, export)
	harness.Must(t, err)

	scriptLines := strings.Split(ofScript, "\n")
	lines := map[string][]string{}
	for line := range strings.Lines(ofJob) {
		line = strings.TrimSpace(line)
		name, _, _ := strings.Cut(line, "|")
		if !slices.Contains(scriptLines, withoutRemarks(line)) {
			ofCustomer := regexp.MustCompile(`(?m)^` + name + `[|,].*`)
			t.Errorf("the guide's script lacks the job's line %s\n%s", line,
				strings.Join(ofCustomer.FindAllString(ofScript+export+history, -1), "\n"))
		}
		lines[name] = append(lines[name], line)
	}
	return lines
}

var waivedNote = regexp.MustCompile(`\|(\d+) waived`)

// audit compares the line of a period with the books.
func (c *customer) audit(t *testing.T, line string, p closedPeriod) {
	var invoiced, carry, waived int
	var planName, amount string
	cells := strings.SplitN(line, "|", 3)
	rest := strings.ReplaceAll(cells[2], "|", " ")
	if _, err := fmt.Sscan(rest, &invoiced, &planName, &amount, &carry); err != nil {
		t.Errorf("%s: %v", line, err)
		return
	}
	if note := waivedNote.FindStringSubmatch(line); note != nil {
		waived, _ = strconv.Atoi(note[1]) // it has only digits
	}
	c.invoiced += invoiced
	c.waived += waived
	overage := invoiced + waived
	cents := invoiced * p.plan.cents
	wantAmount := fmt.Sprintf("%d.%02d", cents/100, cents%100)
	for demand, holds := range map[string]bool{
		"invoices and spent credit, less the carry, equal the excess": c.invoiced+c.waived+p.spent-carry == c.excess,

		"no more than the period's excess is billed": overage <= p.excess,
		"nothing is billed while credit is carried":  overage == 0 || carry <= 0,
		"no credit is used that the customer lacks":  overage == p.excess || carry >= 0,
		"Free is not billed":                         p.plan.cents > 0 || invoiced == 0,
		"only Free is waived":                        p.plan.cents == 0 || waived == 0,
		"the plan and the amount are right":          planName == p.plan.name && amount == wantAmount,
	} {
		if !holds {
			t.Errorf("%s: want that %s; the books have %+v, and in all an excess of %d, %d invoiced and %d waived\n%s",
				line, demand, p, c.excess, c.invoiced, c.waived, c.history)
		}
	}
	if invoiced > 0 {
		c.count("billed")
	}
	if carry > 0 {
		c.count("carried")
	}
	if carry < 0 {
		c.count("negative carry")
	}
}

type fields map[string]any

// answer has what the test reads of the answers of agents and of the billing API.
type answer struct {
	Allowed     bool
	Reservation string
	Missing     float64
	Warnings    []string
	Customer    struct{ Balance float64 }
}

// post sends a request that must succeed or be denied. Any goroutine may call it.
func post(t *testing.T, url string, body fields) (a answer) {
	text, _ := json.Marshal(body) // it has only strings and numbers
	req, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, url, bytes.NewReader(text))
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Authorization", "Bearer "+harness.ClientToken)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Error(err)
		return a
	}
	defer resp.Body.Close()
	reply, err := io.ReadAll(resp.Body)
	isExpected := resp.StatusCode == http.StatusOK || resp.StatusCode == http.StatusTooManyRequests
	if err != nil || !isExpected || json.Unmarshal(reply, &a) != nil {
		t.Errorf("%s %s: %s %s %v", url, text, resp.Status, reply, err)
	}
	return a
}
