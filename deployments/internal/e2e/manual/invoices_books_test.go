//go:build clients

package manual

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// mapRules are those of a company that counts plain requests. One of its plans bills overage by shadow mode.
const mapRules = `
domain: maps
descriptors:
- key: plan
  value: hobby
  descriptors:
  - {key: tenant, rate_limit: {unit: month, requests_per_unit: 300, quota: &calls {
      enforcement: local_first, counter: calls, time_zone: Asia/Kolkata}}}
- key: plan
  value: startup
  descriptors:
  - {key: tenant, shadow_mode: true, rate_limit: {unit: month, requests_per_unit: 2000, quota: *calls}}
- key: plan
  value: business
  descriptors:
  - {key: tenant, rate_limit: {unit: month, requests_per_unit: 9000, quota: {
      enforcement: local_first, counter: calls, time_zone: Asia/Kolkata, overage: true}}}
`

// offer is what a company sells. Its plans are sorted by size.
type offer struct {
	rules, domain, key, budget string
	reserves                   bool
	plans                      []plan
}

// company sells plans on a real cluster.
type company struct {
	*seller
	invoicer
	offer
	customers []*customer

	mu sync.Mutex
	// seen counts the awkward cases, so that the test cannot pass without them.
	seen map[string]int
}

// Two companies play their customers through some periods, each with an incident.
// RAPID_SEED repeats the customers' choices.
func TestInvoicesEqualTheCompanysBooks(t *testing.T) {
	t.Parallel()
	seed, _ := strconv.ParseUint(os.Getenv("RAPID_SEED"), 10, 64)
	if seed == 0 {
		seed = rand.Uint64()
	}
	t.Logf("RAPID_SEED=%d", seed)
	server := postgres(t)

	for _, c := range []struct {
		offer
		customers int
		cases     string
		// incidents has one for each period. A plain check can be lost with Redis's data.
		incidents []incident
	}{
		{
			offer{
				guideRules(t, map[string]int{"team": 40_000}), "api", "org", "tokens", true,
				[]plan{{"free", 10_000, 0}, {"team", 40_000, 3}, {"pro", 100_000, 2}},
			},
			200, "crashed spanning prepaid denied refunded missing downgraded erased billed",
			[]incident{(*company).partitionAndRename, (*company).loseRedis, (*company).restore},
		},
		{
			offer{
				mapRules, "maps", "tenant", "calls", false,
				[]plan{{"hobby", 300, 0}, {"startup", 2000, 7}, {"business", 9000, 5}},
			},
			60, "denied refunded downgraded erased billed",
			[]incident{(*company).restore, (*company).partitionAndRename},
		},
	} {
		t.Run(c.domain, func(t *testing.T) {
			t.Parallel()
			var prices []string
			for _, p := range c.plans {
				prices = append(prices, fmt.Sprintf("('%s', 0.%02d)", p.name, p.cents))
			}
			in := newInvoicer(t, server, c.domain, strings.Join(prices, ", "))
			s := startSeller(t, []string{c.rules}, harness.PatientRedis)
			co := &company{seller: s, invoicer: in, offer: c.offer, seen: map[string]int{}}
			co.enrol(t, c.customers, seed)
			for period, incident := range c.incidents {
				co.playPeriod(t, period == 0, incident)
			}
			t.Log(co.seen)
			if co.seen["in doubt"]*5 > co.seen["exact"] {
				t.Errorf("the books know too few lines exactly: %v", co.seen)
			}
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

// enrol imports customers whose month began ten days ago, so that none ends by itself during the test.
func (co *company) enrol(t *testing.T, n int, seed uint64) {
	anchor := time.Now().AddDate(0, 0, -10).Format(time.DateOnly)
	list := co.key + ",plan,anchor,used\n"
	for i := range n {
		c := &customer{company: co, name: fmt.Sprintf("c%03d", i), rng: rand.New(rand.NewPCG(seed, uint64(i)))}
		c.plan = c.rng.IntN(len(co.plans))
		if c.rng.IntN(5) == 0 {
			c.books.imported = c.cost()
		}
		list += fmt.Sprintf("%s,%s,%s,%d\n", c.name, co.plans[c.plan].name, anchor, c.books.imported)
		co.customers = append(co.customers, c)
	}
	harness.Write(t, co.dir, "customers.csv", list)
	co.Ctl(t, "customers", "import", "--domain", co.domain, filepath.Join(co.dir, "customers.csv"))
}

// forEach lets the customers who are not erased act, many at a time.
func (co *company) forEach(t *testing.T, act func(*customer)) {
	var all sync.WaitGroup
	turns := make(chan struct{}, 50)
	for _, c := range co.customers {
		if c.isErased {
			continue
		}
		turns <- struct{}{}
		all.Go(func() {
			act(c)
			<-turns
		})
	}
	all.Wait()
	if t.Failed() {
		t.FailNow()
	}
}

func (co *company) playPeriod(t *testing.T, isFirst bool, play incident) {
	co.forEach(t, func(c *customer) { c.playPeriod(t, isFirst) })
	co.export(t, co.domain)
	co.meet(t, play)
	co.forEach(t, func(c *customer) { c.call(t) })
	co.export(t, co.domain) // a renewal waits for the regions only briefly
	co.forEach(t, func(c *customer) { c.order(t, "renew", fields{"id": c.nextID()}) })

	export := co.export(t, co.domain)
	rows := map[string]map[string]string{}
	for _, row := range closedRows(t, export) {
		rows[row[co.key]] = row // the newest is last
	}
	text, err := co.job(t, export, "-v", "key="+co.key, "-v", "budget="+co.budget)
	harness.Must(t, err)
	lines := map[string][]string{}
	for line := range strings.Lines(text) {
		name, _, _ := strings.Cut(line, "|")
		lines[name] = append(lines[name], strings.TrimSpace(line))
	}
	for _, c := range co.customers {
		switch have := lines[c.name]; {
		case c.isErased && len(have) == 0:
		case c.isErased, len(have) != 1:
			t.Errorf("%s has the lines %q; erased: %t", c.name, have, c.isErased)
		default:
			c.audit(t, rows[c.name], have[0])
		}
	}
	co.forEach(t, func(c *customer) {
		c.beginPeriod(t)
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

// overagePlan returns the plan whose price applies. The export's word counts if several plans can have overage.
func (c *customer) overagePlan(exported string, overage int) plan {
	candidates, outlasting := c.outlasted()
	if overage == 0 || outlasting == 0 {
		return c.periodPlan()
	}
	if c.books.charged-outlasting > c.periodLimit() {
		candidates = append(candidates, c.periodPlan())
	}
	return candidates[max(0, slices.IndexFunc(candidates, func(p plan) bool { return p.name == exported }))]
}

// audit compares a period's row of the export and its invoice line with the books, and closes the period in them.
func (c *customer) audit(t *testing.T, row map[string]string, line string) {
	least, most := c.included()
	included, _ := strconv.Atoi(row["included"]) // the comparison below has the text
	included = max(least, min(included, most))
	if least == most {
		c.count("exact")
	} else {
		c.count("in doubt")
	}
	p := c.periodPlan()
	paid := c.books.paid(included)
	overage := c.books.charged - included - paid
	c.books.credit -= paid
	priced := c.overagePlan(row["overage_plan"], overage)
	cents := overage * priced.cents

	have := []string{row["charged"], row["included"], row["from_balance"], row["closing_balance"], row["plan"]}
	have = append(have, strings.Split(line, "|")[2:]...)
	want := fmt.Sprintf("%d %d %d %d %s %s %d %d.%02d",
		c.books.charged, included, paid, c.books.credit, p.name, priced.name, overage, cents/100, cents%100)
	if strings.Join(have, " ") != want {
		t.Errorf("%s: charged, included, from_balance, balance, plans, overage and amount are %v, want [%s]\n%+v\n%s",
			c.name, have, want, c.books, strings.Join(c.history, "\n"))
	}
	if cents > 0 {
		c.count("billed")
	}
	if paid > 0 {
		c.count("prepaid")
	}
	highest := max(p.included, c.highestCustom)
	for _, call := range c.books.calls {
		highest = max(highest, call.most.limit)
	}
	c.books = books{credit: c.books.credit, leftBefore: max(0, highest-included)}
}
