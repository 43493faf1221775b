//go:build budgets

package budgets

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/sim/live/netproxy"
)

const (
	// companyRules needs the time zone, and the time of day at which periods begin.
	companyRules = `
domain: company
descriptors:
- key: customer
  rate_limit:
    unit: month
    requests_per_unit: 1000
    quota: {algorithm: fixed_window, align: calendar, time_zone: %s, starts: "%s", notify_at: [80%%, 100%%]}
- key: wallet
  rate_limit:
    quota: {prepaid: true, notify_at: [100%%]}
`
	// crowd is the number of customers who only make requests. Their plans are so large that no wait lets them reach a threshold.
	crowd, crowdPlan = 12, 900_000
)

// company sells plans. It has a contract for each customer, and a billing system that gets events.
type company struct {
	*scene
	contracts map[string]*contract
	end       time.Time // of the periods with today's anchor
	// relays are the addresses of links to the coordinators. These advertise them, so ap never learns another one.
	relays   []string
	links    []*netproxy.Link
	receiver *receiver
	notices  []notice // the events before the cursor
	cursor   string
}

// TestACompanysMonth plays a month with all that can happen to customers and to the cluster, and the begin of the next one. The
// auditor counts what the agents admit. The export must have just that, and each event must arrive under one id.
func TestACompanysMonth(t *testing.T) {
	co := &company{contracts: map[string]*contract{}, receiver: startReceiver(t)}
	secret := filepath.Join(t.TempDir(), "secret")
	must(t, os.WriteFile(secret, []byte(webhookSecret), 0o600))
	co.relays = []string{harness.Address(t), harness.Address(t), harness.Address(t)}
	co.scene = &scene{domain: "company", cluster: startCoordinators(t, func(node int) []string {
		return []string{"--webhook-url", co.receiver.url, "--webhook-secret-file", secret, "--grpc-advertise", co.relays[node]}
	})}
	co.openRelays(t)
	co.startRegions(t, strings.Join(co.relays, ","))
	co.receiver.down.Store(true) // until the leader is killed

	for _, step := range []struct {
		name string
		play func(*testing.T)
	}{
		{"an import", co.importPlans},
		{"traffic in all regions", co.usePlans},
		{"an upgrade", co.upgrade},
		{"a downgrade", co.downgrade},
		{"a top-up is sent twice", co.topUpTwice},
		{"a prepaid customer", co.prepay},
		{"a block", co.block},
		{"the leader is killed", co.killLeader},
		{"a Redis is wiped", co.loseRedis},
		{"a region is cut off over the end of the period", co.endPeriod},
		{"the next period", co.nextPeriod},
		{"the invoices", co.invoice},
		{"the events", co.checkEvents},
	} {
		began := time.Now()
		step.play(t)
		t.Logf("%s: %.1f s", step.name, time.Since(began).Seconds())
	}
}

func (co *company) openRelays(t *testing.T) {
	t.Helper()
	for i, endpoint := range strings.Split(co.Endpoints, ",") {
		link, err := netproxy.Listen(netproxy.Config{Listen: co.relays[i], Target: endpoint})
		must(t, err)
		t.Cleanup(link.Close)
		co.links = append(co.links, link)
	}
}

// sign adds a contract.
func (co *company) sign(entry string, plan, day int) {
	c := &contract{customer: &customer{entry: entry, turn: len(co.contracts)}, day: day}
	c.sell(plan, 0)
	co.contracts[c.name()] = c
}

// record runs a command of quoratectl customers for one of them.
func (co *company) record(t *testing.T, command, name string, args ...string) {
	t.Helper()
	co.do(t, append([]string{"customers", command, "--domain", co.domain, co.contracts[name].entry}, args...)...)
}

func (co *company) document() string {
	return fmt.Sprintf(companyRules, co.end.Location(), co.end.Format(time.TimeOnly))
}

// importPlans chooses a time zone in which it is about noon, so that the date stays. Most periods end today, in two hours.
func (co *company) importPlans(t *testing.T) {
	noon, err := time.LoadLocation(fmt.Sprintf("Etc/GMT%+d", time.Now().UTC().Hour()-12))
	must(t, err)
	co.end = time.Now().In(noon).Add(2 * time.Hour).Truncate(time.Second)
	co.apply(t, co.document())

	file := "customer,limit,anchor\r\n"
	add := func(name string, plan int, anchor time.Time) {
		co.sign("customer="+name, plan, anchor.Day())
		file += fmt.Sprintf("%s,%d,%s\r\n", name, plan, anchor.Format(time.DateOnly))
	}
	for name, plan := range map[string]int{"ann": 2000, "bob": 10_000, "cat": 1200, "dan": 5000, "hal": crowdPlan} {
		add(name, plan, co.end)
	}
	add("eve", 7000, co.end.AddDate(0, 0, -10)) // this period goes on
	for i := range crowd {
		add(fmt.Sprintf("crowd%02d", i), crowdPlan+i, co.end)
		co.customers = append(co.customers, co.contracts[fmt.Sprintf("crowd%02d", i)].customer)
	}
	path := filepath.Join(co.Dir, "plans.csv")
	must(t, os.WriteFile(path, []byte(file), 0o600))
	co.do(t, "customers", "import", "--domain", co.domain, path)
	co.isTold(t, "ann", "eve", "crowd07")
}

func (co *company) usePlans(t *testing.T) {
	co.sign("customer=fay", 1000, 1) // without a record
	co.each(t, "spends", func(cu *customer) error { return co.spend(cu, 400) })
	for name, n := range map[string]int{"ann": 900, "bob": 3000, "cat": 500, "dan": 250, "eve": 1234, "fay": 321} {
		must(t, co.spend(co.contracts[name].customer, n))
	}
	co.audit(t)
	co.isTold(t, "ann", "bob", "eve", "fay")
}

// setLimit changes a plan, and waits until the regions say so.
func (co *company) setLimit(t *testing.T, name string, plan int) {
	t.Helper()
	co.record(t, "set", name, "--limit", strconv.Itoa(plan))
	co.contracts[name].sell(plan, 0)
	changed := time.Now()
	co.isTold(t, name)
	t.Logf("all regions have the limit of %s after %.2f s", name, time.Since(changed).Seconds())
}

func (co *company) upgrade(t *testing.T) {
	ann := co.contracts["ann"].customer
	must(t, co.spendsTheRest(ann))
	co.setLimit(t, "ann", 20_000)
	must(t, co.spend(ann, 3000))
}

// downgrade goes below what is used. A region has its lower allowance when a further batch of it is booked.
func (co *company) downgrade(t *testing.T) {
	co.setLimit(t, "bob", 2500)
	co.audit(t)
	co.audit(t)
	must(t, co.getsNoMore(co.contracts["bob"].customer))
}

func (co *company) topUpTwice(t *testing.T) {
	cat := co.contracts["cat"]
	must(t, co.spendsTheRest(cat.customer))
	co.record(t, "top-up", "cat", "500", "--id", "order-17")
	cat.sell(cat.plan, 500)

	follower := co.Coordinators[(co.leader(t)+1)%len(co.Coordinators)].APIAddr
	var again struct {
		Changed  *bool `json:"changed"`
		Customer struct {
			Balance float64 `json:"balance"`
		} `json:"customer"`
	}
	must(t, harness.Retry(func() error {
		return post(follower, "/v1/customers/top-up", `{"domain": "company", "keys": {"customer": "cat"}, "amount": 500, "id": "order-17"}`, &again)
	}))
	if again.Changed == nil || *again.Changed || again.Customer.Balance != 500 {
		t.Fatalf("the second top-up is answered with %+v", again)
	}
	co.isTold(t, "cat")
	must(t, co.spend(cat.customer, 300))
}

// post calls the HTTP API of a coordinator.
func post(addr, path, body string, answer any) error {
	resp, err := client.Post("http://"+addr+path, "application/json", strings.NewReader(body))
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }() // it was only read
	text, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		return errors.Join(fmt.Errorf("%s is answered with %s: %s", path, resp.Status, text), err)
	}
	return json.Unmarshal(text, answer)
}

func (co *company) prepay(t *testing.T) {
	co.sign("wallet=gus", 0, 0)
	gus := co.contracts["gus"]
	must(t, co.getsNoMore(gus.customer))
	co.record(t, "top-up", "gus", "640", "--id", "order-18")
	gus.sell(0, 640)
	co.isTold(t, "gus")
	must(t, co.spendsTheRest(gus.customer))
}

func (co *company) block(t *testing.T) {
	dan := co.contracts["dan"]
	co.do(t, "block", "--domain", co.domain, dan.entry, "--reason", "chargeback")
	for _, a := range co.agents {
		must(t, harness.Retry(func() error {
			ans, err := a.check(co.query(dan.customer), 0)
			if err == nil && ans.Reason != "blocked" {
				return fmt.Errorf("%s answers a blocked customer with %s", a.name, ans.Reason)
			}
			return err
		}))
		ans, err := a.check(co.query(dan.customer), 1)
		if must(t, err); ans.admitted {
			t.Fatalf("%s admits a blocked customer", a.name)
		}
	}
	co.do(t, "unblock", "--domain", co.domain, dan.entry)
	must(t, co.spend(dan.customer, 250))
	co.isTold(t, "dan")
}

// flow lets customers make small requests at some agents, until stop is called. admitted counts them meanwhile.
func (co *company) flow(t *testing.T, agents []*agent, customers ...*customer) (admitted *atomic.Int64, stop func()) {
	admitted = new(atomic.Int64)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			cu := customers[i%len(customers)]
			cu.turn++
			ans, err := agents[cu.turn%len(agents)].check(co.query(cu), 1)
			if err != nil {
				t.Error(err)
				return
			}
			if ans.admitted {
				cu.used++
				admitted.Add(1)
			}
			time.Sleep(5 * time.Millisecond)
		}
	})
	t.Cleanup(running.Wait)
	return admitted, func() { cancel(); running.Wait() }
}

// awaitMore waits until a flow has had n more requests admitted.
func awaitMore(t *testing.T, admitted *atomic.Int64, n int64) {
	t.Helper()
	want := admitted.Load() + n
	must(t, harness.Retry(func() error {
		if have := admitted.Load(); have < want {
			return fmt.Errorf("%d of %d requests are admitted", have-want+n, n)
		}
		return nil
	}))
}

// killLeader does so under traffic, and while the receiver refuses events that the leader has sent.
func (co *company) killLeader(t *testing.T) {
	co.readEvents(t)
	must(t, harness.Retry(func() error {
		if sent, _ := co.receiver.seen(); len(sent) == 0 {
			return errors.New("no webhook was sent")
		}
		return nil
	}))
	leader := co.Coordinators[co.leader(t)]
	admitted, stop := co.flow(t, co.agents, co.customers...)
	awaitMore(t, admitted, 100)
	leader.Kill(t)
	co.receiver.down.Store(false)
	awaitMore(t, admitted, 100)
	co.record(t, "set", "eve", "--limit", "7500") // only a new leader can
	co.contracts["eve"].sell(7500, 0)
	awaitMore(t, admitted, 100)
	stop()
	co.audit(t)
	co.isTold(t, "eve")
	leader.Start(t)
}

// loseRedis wipes the Redis of eu under one customer's traffic. Only what was not booked may be lost. How much that is depends
// on the machine, so the test takes what us has heard of: nothing asks eu to book it.
func (co *company) loseRedis(t *testing.T) {
	hal := co.contracts["hal"]
	admitted, stop := co.flow(t, []*agent{co.agent("eu-1"), co.agent("eu-2")}, hal.customer)
	awaitMore(t, admitted, 200)
	safe, since := int(admitted.Load()), time.Now()
	must(t, harness.Retry(func() error {
		ans, err := co.agent("us-1").check(co.query(hal.customer), 0)
		if err == nil && (ans.limit != hal.limit || ans.remaining > hal.limit-safe) {
			return fmt.Errorf("eu has admitted %d, and us says that %d of %d remain", safe, ans.remaining, ans.limit)
		}
		return err
	}))
	_, err := co.eu.Do("FLUSHALL")
	must(t, err)
	stop()
	span, counted := time.Since(since), hal.used

	// What eu admits now follows a new table. So when that is booked, all is that ever will be.
	dan := co.contracts["dan"]
	for _, name := range []string{"eu-1", "eu-2"} {
		_, err = co.spendAt(co.agent(name), hal.customer, crowdPlan/10)
		must(t, err)
		_, err = co.spendAt(co.agent(name), dan.customer, 10)
		must(t, err)
	}
	var lost int
	must(t, harness.Retry(func() error {
		rows, err := co.export()
		if lost = hal.used - rows["hal"].charged; err == nil && (lost < 0 || lost > counted-safe) {
			return fmt.Errorf("%d of %d requests are lost, of which %d were booked", lost, counted, safe)
		}
		return err
	}))
	t.Logf("%d of %d requests are lost; the last %.2f s had %d", lost, counted, span.Seconds(), counted-safe)
	hal.used -= lost
	co.audit(t)
	co.isTold(t, "hal", "ann", "bob", "cat")
}

// endPeriod cuts ap off, which goes on admitting. The other regions begin the next period without it.
func (co *company) endPeriod(t *testing.T) {
	for _, link := range co.links {
		link.Close()
	}
	const unheard = 35
	ap := co.agent("ap-1")
	co.each(t, "spends in ap", func(cu *customer) error { _, err := ap.get(co.query(cu), unheard); return err })
	co.each(t, "spends in us", func(cu *customer) error { _, err := co.spendAt(co.agent("us-1"), cu, 11); return err })
	co.audit(t)

	co.endSoon(t)
	for _, c := range co.contracts {
		if c.day == co.end.Day() {
			c.renew()
		}
	}
	co.audit(t)
	co.each(t, "spends in eu", func(cu *customer) error { _, err := co.spendAt(co.agent("eu-1"), cu, 7); return err })
	co.each(t, "spends in ap again", func(cu *customer) error { _, err := co.spendAt(ap, cu, 3); return err })
	must(t, harness.Retry(func() error {
		rows, err := co.export()
		if away := rows["ann closed"].awayAtEnd; err == nil && !slices.Contains(strings.Fields(away), "ap") {
			return fmt.Errorf("the export says that %q were away", away)
		}
		return err
	}))

	co.openRelays(t)
	for _, cu := range co.customers {
		cu.used += unheard
	}
	for _, c := range co.contracts {
		if slices.Contains(co.customers, c.customer) {
			c.late = unheard
		}
	}
	co.awaitRules(t)
	co.audit(t)
}

// endSoon moves the end of the period to a few seconds from now, and waits for it. An edit keeps what was used. So one that a slow
// machine has applied too late has closed nothing, and is made again.
func (co *company) endSoon(t *testing.T) {
	for lead := 4 * time.Second; lead < harness.Patience; lead *= 2 {
		co.end = time.Now().In(co.end.Location()).Add(lead).Truncate(time.Second)
		co.submit(t, co.document())
		rows, err := co.export()
		must(t, err)
		if end := co.end.UTC().Format(time.RFC3339); rows["ann"].end == end || rows["ann closed"].end == end {
			time.Sleep(time.Until(co.end))
			return
		}
	}
	t.Fatal("no edit has moved the end of the period")
}

// nextPeriod has whole plans again, and what the balance had left.
func (co *company) nextPeriod(t *testing.T) {
	co.isTold(t, slices.Collect(maps.Keys(co.contracts))...)
	must(t, co.spend(co.contracts["ann"].customer, 1500))
	must(t, co.spend(co.contracts["bob"].customer, 100))
	must(t, co.spendsTheRest(co.contracts["cat"].customer))
	must(t, co.getsNoMore(co.contracts["gus"].customer))
}

// invoice checks the dates of both periods, and that they name ap. A busy machine can make other regions silent, too.
func (co *company) invoice(t *testing.T) {
	rows := co.audit(t)
	text := func(at time.Time) string { return at.UTC().Format(time.RFC3339) }
	for name, c := range co.contracts {
		closed, open := rows[name+" closed"], rows[name]
		if c.day != 0 && open.end != text(co.periodEnd(c, co.end)) {
			t.Errorf("the period of %s ends at %s, want %s", name, open.end, text(co.periodEnd(c, co.end)))
		}
		if c.closed == nil {
			continue
		}
		if closed.end != text(co.end) || open.start != closed.end {
			t.Errorf("%s has the periods %+v and %+v, which should meet at %s", name, closed, open, text(co.end))
		}
		if !slices.Contains(strings.Fields(closed.awayAtEnd), "ap") || open.awayAtStart != closed.awayAtEnd || open.awayAtEnd != "" {
			t.Errorf("%s has the periods %+v and %+v, between which ap was away", name, closed, open)
		}
	}
	t.Logf("away at the end of the period: %s", rows["ann closed"].awayAtEnd)
}

func (co *company) checkEvents(t *testing.T) {
	want := []string{"gus: threshold.reached, 100 % of 640"}
	for _, usedUp := range []struct {
		name string
		plan int
	}{{"ann", 2000}, {"bob", 2500}, {"cat", 1200}, {"cat", 1200}} {
		for _, percent := range []int{80, 100} {
			want = append(want, fmt.Sprintf("%s: threshold.reached, %d %% of %d", usedUp.name, percent, usedUp.plan))
		}
	}
	for name, c := range co.contracts {
		if b := c.closed; b != nil {
			want = append(want, fmt.Sprintf("%s: period.ended with %d of %d, %d from the balance", name, b.charged, b.limit, b.paid))
		}
	}
	co.eventsAre(t, want)
}
