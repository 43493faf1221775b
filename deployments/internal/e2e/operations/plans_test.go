package operations

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// planRule has the name of a plan and its tokens. The plans share a budget and a meter.
const planRule = `
- key: plan
  value: %s
  descriptors:
  - key: org
    rate_limits:
    - {name: plan, unit: month, requests_per_unit: %d, quota: {algorithm: fixed_window, enforcement: local_first,
       counter: tokens, notify_at: [80%%, 100%%], cold_start_wait: 5s}}
    - {name: billed, unit: month, quota: {meter: true, counts: final, counter: billed}}`

// planShop sells the plans free of 10,000 tokens and pro of 2,000,000. Each of its tests has customers of its own.
type planShop struct{ meteredShop }

func TestACompanyWithPlans(t *testing.T) {
	t.Parallel()
	rules := "domain: api\ndescriptors:" + fmt.Sprintf(planRule, "free", 10_000) + fmt.Sprintf(planRule, "pro", 2_000_000)
	cluster := harness.StartCoordinators(t, harness.Config{Regions: []string{"us"}, Rules: []string{rules}})
	agent := cluster.StartAgent(t, "us-1", redistest.Run(t).URL(), cluster.Endpoints, harness.PatientRedis)
	harness.AwaitReady(t, agent.URL())
	for name, test := range map[string]func(planShop){
		"an import sends no false warning":      planShop.importSendsNoFalseWarning,
		"an import does not pin the plan":       planShop.importDoesNotPinThePlan,
		"an estimate does not take the warning": planShop.estimateDoesNotTakeTheWarning,
		"one call has the usage page's numbers": planShop.oneCallHasTheUsagePage,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(planShop{meteredShop{Cluster: cluster, t: t, agent: agent}})
		})
	}
}

func (s planShop) importSendsNoFalseWarning() {
	s.wantImport("org,plan,anchor,used\nacme,pro,2026-01-17,500000\nquiet,,,500000\nodd,gold,,500000\n",
		"standard input:4: the budget tokens has no plan plan=gold, so the row is imported without it")
	s.wantExport("acme", "limit 2000000 charged 0 imported 500000")
	s.wantExport("odd", "limit 10000 charged 0 imported 500000")
	for _, org := range []string{"acme", "quiet", "odd"} {
		s.settle(s.reserve("pro", org, 1), 1)
		s.wantWarnings(org, "")
	}
	s.Ctl(s.t, "customers", "renew", "--domain", "api", "org=acme", "--budget", "plan", "--id", "invoice-1")
	s.wantExport("acme", "limit 2000000 charged 1 imported 500000; limit 2000000 charged 0 imported 0")
}

func (s planShop) importDoesNotPinThePlan() {
	s.wantImport("Customer ID,Plan\npinned,free\n",
		"drop --plan, and read the column as the plan with --column 'plan=Plan'",
		"--column", "org=Customer ID", "--column", "limit=Plan", "--plan", "free=10000", "--plan", "pro=2000000")

	s.wantImport("org,plan\nbob,pro\n", "")
	s.wantExport("bob", "limit 2000000 charged 0 imported 0")
	const corrected = "org,plan\nbob,free\n"
	s.wantImport(corrected, "")
	s.wantExport("bob", "limit 10000 charged 0 imported 0")
	s.settle(s.reserve("free", "bob", 10_000), 10_000)
	s.settle(s.reserve("pro", "bob", 1), 1)
	s.wantImport(corrected, "the customer keeps their plan, pro;")
	s.wantExport("bob", "limit 2000000 charged 10001 imported 0")
}

func (s planShop) estimateDoesNotTakeTheWarning() {
	reservation := s.reserve("free", "eve", 8500)
	s.wantExport("eve", "limit 10000 charged 0 imported 0")
	s.settle(reservation, 200)
	s.wantWarnings("eve", "")
	for range 4 {
		s.settle(s.reserve("free", "eve", 2000), 2000)
	}
	s.wantWarnings("eve", "80 % of 10000")
}

func (s planShop) oneCallHasTheUsagePage() {
	s.wantImport("org,plan,used,balance\ncarol,free,1200,300\n", "")
	s.wantUsagePage("carol", "tokens 1200 9100 300 1200; billed 0 0 0 0")
	s.Ctl(s.t, "customers", "renew", "--domain", "api", "org=carol", "--id", "invoice-1")
	s.wantUsagePage("carol",
		"tokens <nil> <nil> <nil> 1200; tokens 0 10300 300 0; billed <nil> <nil> <nil> 0; billed 0 0 0 0")
}

func (s planShop) wantImport(file, warning string, flags ...string) {
	s.t.Helper()
	have := s.warnings(file, append([]string{"customers", "import", "--domain", "api", "-"}, flags...)...)
	harness.Must(s.t, hasWarning(have, warning))
}

// post calls a route of the agent, and returns the reservation in its answer.
func (s planShop) post(path, body string) (reservation string) {
	s.t.Helper()
	req, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, s.agent.URL()+path, strings.NewReader(body))
	harness.Must(s.t, err)
	req.Header = http.Header{"Content-Type": {"application/json"}, "Authorization": {"Bearer " + harness.ClientToken}}
	resp, err := http.DefaultClient.Do(req)
	harness.Must(s.t, err)
	defer resp.Body.Close()
	var answer struct{ Reservation string }
	if err := json.NewDecoder(resp.Body).Decode(&answer); err != nil || resp.StatusCode != http.StatusOK {
		s.t.Fatalf("%s: have %s, %v", body, resp.Status, err)
	}
	return answer.Reservation
}

func (s planShop) reserve(plan, org string, estimate int) (reservation string) {
	s.t.Helper()
	const body = `{"domain": "api", "descriptors": [{"plan": %q, "org": %q}], "hits": %d, "reserve": true}`
	return s.post("/v1/check", fmt.Sprintf(body, plan, org, estimate))
}

func (s planShop) settle(reservation string, actual int) {
	s.t.Helper()
	s.post("/v1/settle", fmt.Sprintf(`{"reservation": %q, "actual": %d}`, reservation, actual))
}

// wantExport waits until the CSV export has these periods of a customer's budget.
func (s planShop) wantExport(org, want string) {
	s.t.Helper()
	harness.Await(s.t, "the export has "+want, func() error {
		out := s.Ctl(s.t, "usage", "--domain", "api", "org="+org, "--period", "all", "-o", "csv")
		rows, err := csv.NewReader(strings.NewReader(out)).ReadAll()
		harness.Must(s.t, err)
		var periods []string
		for _, cells := range rows[1:] {
			row := map[string]string{}
			for i, name := range rows[0] {
				row[name] = cells[i]
			}
			if row["budget"] == "tokens" {
				periods = append(periods, "limit "+row["limit"]+" charged "+row["charged"]+" imported "+row["imported"])
			}
		}
		return differs(periods, want)
	})
}

// wantWarnings waits until a customer has these threshold events, after their usage so far is booked.
func (s planShop) wantWarnings(org, want string) {
	s.t.Helper()
	harness.Await(s.t, "the warnings are "+want, func() error {
		s.Ctl(s.t, "usage", "--domain", "api", "org="+org)
		var answer struct {
			Events []struct {
				Keys             map[string]string
				Threshold, Limit int
			}
		}
		s.get("/v1/events", &answer)
		var warnings []string
		for _, e := range answer.Events {
			if e.Keys["org"] == org && e.Threshold > 0 {
				warnings = append(warnings, fmt.Sprintf("%d %% of %d", e.Threshold, e.Limit))
			}
		}
		return differs(warnings, want)
	})
}

// wantUsagePage compares budget, used, left, balance and imported of each of a customer's periods.
func (s planShop) wantUsagePage(org, want string) {
	s.t.Helper()
	var answer struct {
		Rows []struct {
			Budget              string
			Used, Left, Balance any
			Period              struct{ Imported int }
		}
	}
	s.get("/v1/usage?domain=api&period=all&keys[org]="+org, &answer)
	var rows []string
	for _, r := range answer.Rows {
		rows = append(rows, fmt.Sprintf("%s %v %v %v %d", r.Budget, r.Used, r.Left, r.Balance, r.Period.Imported))
	}
	harness.Must(s.t, differs(rows, want))
}

func (s planShop) get(path string, answer any) {
	s.t.Helper()
	resp := harness.Get(s.t, "http://"+s.Coordinators[0].APIAddr+path)
	if err := json.Unmarshal([]byte(resp.Body), answer); err != nil || resp.Status != http.StatusOK {
		s.t.Fatalf("%s: have %d %s, %v", path, resp.Status, resp.Body, err)
	}
}

func differs(items []string, want string) error {
	if have := strings.Join(items, "; "); have != want {
		return fmt.Errorf("have %q, want %q", have, want)
	}
	return nil
}
