//go:build budgets

package budgets

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// twoPlans have a rate each, and share the count of a month. An address has only a rate.
const twoPlans = `
  {key: plan, value: free, descriptors: [{key: org, rate_limits: [
    {name: hour, unit: hour, requests_per_unit: 10},
    {name: month, unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, counter: calls}}]}]},
  {key: plan, value: pro, descriptors: [{key: org, rate_limits: [
    {name: hour, unit: hour, requests_per_unit: 100},
    {name: month, unit: month, requests_per_unit: 1000000, quota: {algorithm: fixed_window, counter: calls}}]}]},
  {key: ip, rate_limit: {unit: second, requests_per_unit: 100000}}`

// TestAPlanIsOneThing plays overrides, own rates and meters.
func TestAPlanIsOneThing(t *testing.T) {
	t.Parallel()
	c := newCluster(t, harness.Config{Regions: []string{"eu"}})
	c.eu = redistest.Run(t)
	c.startAgent(t, "eu-1", c.eu.URL(), c.Endpoints)
	for _, story := range []struct {
		name string
		play func(firm)
	}{
		{"an override leaves the budget", overriddenRate},
		{"a customer buys a rate", boughtRate},
		{"a rule without a budget has own rates", rateWithoutBudget},
		{"meters count what is served", meteredModels},
		{"ten thousand rates disturb nobody, and are restored", manyRates},
	} {
		if !t.Run(story.name, func(t *testing.T) { story.play(firm{c, t, "shop"}) }) {
			return
		}
	}
}

// passes waits until a request with a query is admitted.
func (f firm) passes(query string, hits int) answer {
	f.t.Helper()
	ans, err := f.agents[0].get("domain="+f.domain+"&"+query, hits)
	must(f.t, err)
	return ans
}

func (f firm) args(line string) []string { return append(strings.Fields(line), "--domain", f.domain) }

const meters = `{key: model, rate_limit: {unit: month, quota: {meter: true}}}`

func overriddenRate(f firm) {
	f.sell(twoPlans + "," + meters)
	f.denies("plan=free&org=late&override=5000/hour", 2000)
	f.passes("plan=free&org=late&override=5000/hour", 700)
	f.denies("plan=free&org=late&override=5000/month", 11)
	f.run("usage org=late", "700")
	f.run("explain plan=free org=late --override 5000/hour", "5000/h burst 5000", "300 of 1000")
}

func boughtRate(f firm) {
	f.denies("plan=pro&org=acme", 3000)
	f.refuses(f.args("customers set org=acme --rate 5000/hour"), "specify all its keys")
	f.refuses(f.args("customers set plan=pro org=acme --rate 5000/minute"), "use the period of 100 per hour")
	f.run("customers set plan=pro org=acme --rate 5000/hour --if-version 0", "rate 5000/hour with plan=pro", "version 1")
	f.run("customers set plan=pro org=acme --rate 5000/hour --if-version 0", "is already up to date")
	f.refuses(f.args("customers set plan=pro org=acme --rate 7/hour --if-version 0"), "another version")
	f.passes("plan=pro&org=acme", 3000)
	f.denies("plan=pro&org=other", 3000)
	f.run("customers show org=acme", "5000/hour with plan=pro", "3000")
	f.run("explain plan=pro org=acme", "custom rate limit")

	f.run("limits set plan=pro org=acme 0/hour --for 1h")
	f.run("customers get org=acme", "a temporary limit")
	f.awaitRules(f.t)
	f.denies("plan=pro&org=acme", 1)
	f.run("limits rm plan=pro org=acme")
	f.refuses(f.args("limits rm plan=pro org=acme"), "no temporary limit")

	status, body := f.post("/v1/customers/set", `{"domain":"shop","keys":{"org":"acme"},"rate":"9000/hour"}`)
	if status != http.StatusOK {
		f.t.Fatalf("the API answers %d: %s", status, body)
	}
	f.says("the API", body, `"rate":"9000/hour"`, `"changed":true`)
	f.roundTrip("1 customer: 0 new, 0 changed, 1 unchanged")

	f.run("customers rm org=acme", "the record was removed")
	f.awaitRules(f.t)
	f.denies("plan=pro&org=acme", 101)
}

// roundTrip imports what the list of customers has.
func (f firm) roundTrip(want string) {
	f.t.Helper()
	list, _, err := f.ctl(f.args("customers ls -o csv")...)
	must(f.t, err)
	path := filepath.Join(f.t.TempDir(), "customers.csv")
	must(f.t, os.WriteFile(path, list, 0o600))
	f.run("customers import "+path, want)
}

func rateWithoutBudget(f firm) {
	f.run("customers set ip=office --rate 2/second", "rate 2/second")
	f.awaitRules(f.t)
	f.denies("ip=office", 3)
	f.run("customers get ip=office", "2/second")
	f.run("customers ls", "ip=office", "2/second")
	f.roundTrip("1 unchanged")
	f.run("customers rm ip=office", "removed")
	f.run("customers ls", "no customer")
	f.passes("ip=office", 3)
}

func meteredModels(f firm) {
	ask := func(descriptors string, hits int, want bool) {
		f.t.Helper()
		body := fmt.Sprintf(`{"domain":"shop","descriptors":[%s],"hits":%d}`, descriptors, hits)
		ans, err := f.agents[0].send(http.MethodPost, "/v1/check", strings.NewReader(body))
		must(f.t, err)
		if hasHeader := ans.limit >= 0; ans.admitted != want || hasHeader != strings.Contains(descriptors, "ip") {
			f.t.Fatalf("%d of %s: have %+v", hits, descriptors, ans)
		}
	}
	ask(`{"model":"large"}`, 1, true)
	ask(`{"model":"large"},{"ip":"a"}`, 20, true)
	ask(`{"model":"large"},{"ip":"a"}`, 999_999, false)
	f.settles(f.reserves("model=large", 5000), 300)
	f.charged("large", 321)
	f.run("usage model=large", "meter")
	f.refuses(f.args("customers set model=large --limit 5"), "is a meter")

	f.Coordinators[0].Stop(f.t)
	ask(`{"model":"large"}`, 4000, true)
	f.Coordinators[0].Start(f.t)
	f.isMetered("large", 4321)
	must(f.t, f.eu.Kill())
	ask(`{"model":"large"}`, 50_000, true)
	must(f.t, f.eu.Restart(false))
	ask(`{"model":"large"}`, 600_000, true)
	f.isMetered("large", 654_321)
}

func (f firm) isMetered(value string, want float64) {
	f.t.Helper()
	must(f.t, harness.Retry(func() error {
		if rows := f.export(value); len(rows) != 1 || rows[0].Charged != want {
			return fmt.Errorf("%s has %+v, want %v", value, rows, want)
		}
		return nil
	}))
}

func manyRates(f firm) {
	var file strings.Builder
	file.WriteString("plan,org,rate\n")
	for i := range 10_000 {
		fmt.Fprintf(&file, "pro,o%d,%d/hour\n", i, 1000+i)
	}
	path := filepath.Join(f.t.TempDir(), "rates.csv")
	must(f.t, os.WriteFile(path, []byte(file.String()), 0o600))
	f.run("customers set plan=pro org=steady --rate 100000000/hour")
	f.passes("plan=pro&org=steady", 101)
	f.passes("ip=steady", 1)

	stop := f.keepAsking(steadyCaller{"plan=pro&org=steady", 100_000_000, true}, steadyCaller{"ip=steady", 100_000, false})
	began := time.Now()
	f.run("customers import "+path, "10000 customers") // not all are new if the command had to be repeated
	f.awaitRules(f.t)
	f.t.Logf("the import is in force after %v", time.Since(began))
	stop()
	f.passes("plan=pro&org=steady", 101)
	f.passes("plan=pro&org=o9999", 10_000)
	f.denies("plan=pro&org=o0", 1001)

	backup := filepath.Join(f.t.TempDir(), "backup.json")
	f.do(f.t, "cluster", "backup", backup)
	f.Coordinators[0].Stop(f.t)
	must(f.t, os.RemoveAll(filepath.Join(f.Dir, "data", "n1")))
	f.Coordinators[0].Start(f.t, "--restore", backup)
	f.roundTrip("10001 customers: 0 new, 0 changed, 10001 unchanged")
	f.run("customers get org=o77", "1077/hour")
	f.run("customers erase org=o77 --yes --force")
	f.roundTrip("10000 customers: 0 new, 0 changed, 10000 unchanged")
}

// steadyCaller asks far less than its limit.
type steadyCaller struct {
	query string
	limit int
	// needsLease says that its standing share is not enough. How soon a lease follows depends on the machine.
	needsLease bool
}

// lacksLease reports whether a denial has the caller's limit, and is only for want of a lease.
func (c steadyCaller) lacksLease(ans answer) bool {
	isLate := ans.Reason == "lease_empty" || ans.Reason == "coordinator_unreachable"
	return c.needsLease && isLate && ans.limit == c.limit
}

// keepAsking has each caller make requests until stop is called.
func (f firm) keepAsking(callers ...steadyCaller) (stop func()) {
	done := make(chan struct{})
	var asking sync.WaitGroup
	for _, caller := range callers {
		asking.Go(func() { f.askUntil(done, caller) })
	}
	stop = sync.OnceFunc(func() {
		close(done)
		asking.Wait()
	})
	f.t.Cleanup(stop)
	return stop
}

// askUntil makes requests that must be admitted. A caller may lack its lease for a quarter of the time: the bound is a
// fraction, because a slow machine delays the lease and the work beside it alike.
func (f firm) askUntil(done <-chan struct{}, caller steadyCaller) {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	began := time.Now()
	var denied time.Duration
	for answered := began; ; answered = time.Now() {
		select {
		case <-done:
			total := time.Since(began)
			f.t.Logf("%s was denied for %v of %v", caller.query, denied, total)
			if denied > total/4 {
				f.t.Errorf("%s lacked its lease for more than a quarter of the time", caller.query)
			}
			return
		case <-tick.C:
		}
		ans, err := f.agents[0].check("domain="+f.domain+"&"+caller.query, 1)
		switch {
		case err == nil && ans.admitted:
		case err == nil && caller.lacksLease(ans):
			denied += time.Since(answered)
		default:
			f.t.Errorf("%s: have %+v, %v", caller.query, ans, err)
		}
	}
}
