//go:build clients

package manual

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// example is a customer's history. want has the plan, included, from_balance and overage of each period, and then the
// last balance. Free has 10,000 and denies. Pro and Team have 100,000, Max 500,000 and PAYG 0, all with overage.
type example struct {
	want string
	play func(*buyer)
}

var examples = map[string]example{
	"estimates": {"pro 100000 3000 0; 0", func(b *buyer) {
		b.topUp(3000)
		b.call("pro", 100_000)
		for range 10 {
			reservation := b.reserve("pro", 5000)
			b.usage()
			b.settle(reservation, 300)
		}
	}},
	"crash": {"free 10000 0 0; 5000", func(b *buyer) {
		b.topUp(5000)
		b.call("free", 10_000)
		b.reserve("free", 5000)
	}},
	"payg": {"pro 500 0 0; payg 0 8000 0; 2000", func(b *buyer) {
		b.call("pro", 500)
		b.renew()
		b.topUp(10_000)
		b.call("payg", 8000)
	}},
	"twin": {"team 100000 0 10000; 0", func(b *buyer) { b.call("team", 110_000) }},
	"upgrade": {"max 130000 0 0; 5000", func(b *buyer) {
		b.topUp(5000)
		b.call("pro", 120_000)
		b.call("max", 10_000)
	}},
	"upgrade-without-a-request": {"max 120000 0 0; 0", func(b *buyer) {
		b.call("pro", 120_000)
		b.ctl("customers set ORG plan=max")
	}},
	"downgrade": {"pro 100000 0 50000; 0", func(b *buyer) {
		b.call("pro", 150_000)
		b.ask("/v1/check", "free", fields{})
	}},
	"free-to-payg": {"payg 8000 0 5000; 0", func(b *buyer) {
		b.call("free", 8000)
		b.call("payg", 5000)
	}},
	"temporary": {"pro 150000 0 10000; 0", func(b *buyer) {
		b.ctl("limits set ORG plan=pro 150000/month --for 1h")
		b.call("pro", 140_000)
		b.ctl("limits rm ORG plan=pro")
		b.call("pro", 20_000)
	}},
	"typo": {"pro 101000 0 30000; 0", func(b *buyer) {
		b.call("pro", 130_000)
		b.ctl("limits set ORG plan=pro 1000000000/month --for 1h")
		b.call("pro", 1000)
		b.ctl("limits rm ORG plan=pro")
	}},
	"custom": {"pro 200000 0 0; 0", func(b *buyer) {
		b.ctl("customers set ORG --limit 250000")
		b.call("pro", 200_000)
		b.ctl("customers set ORG --limit rule")
	}},
	"import": {"pro 30000 3000 7000; 0", func(b *buyer) {
		b.ctl("customers import --domain api " + filepath.Join(b.Dir, "import.csv"))
		b.topUp(3000)
		b.call("pro", 40_000)
	}},
	"late-top-up": {"pro 100000 3000 2000; 0", func(b *buyer) {
		b.call("pro", 105_000)
		b.topUp(3000)
	}},
	"chargeback": {"pro 100000 1000 2000; 0", func(b *buyer) {
		b.topUp(5000)
		b.call("pro", 101_000)
		b.topUp(-5000)
		b.call("pro", 2000)
	}},
	"refund": {"pro 100000 1000 0; 2000", func(b *buyer) {
		b.topUp(3000)
		b.call("pro", 105_000)
		b.ask("/v1/settle", "pro", fields{"estimate": 4000, "actual": 0})
	}},
	"by-descriptors": {"pro 300 0 0; 0", func(b *buyer) {
		b.reserve("pro", 5000)
		b.ask("/v1/settle", "pro", fields{"estimate": 5000, "actual": 300, "reserved": true})
		if held := b.usage().Held; held != 0 {
			b.t.Errorf("a settlement by descriptors leaves %v held", held)
		}
	}},
	"reset": {"pro 160000 0 10000; 0", func(b *buyer) {
		b.call("pro", 60_000)
		b.ctl("limits reset ORG plan=pro")
		b.call("pro", 110_000)
	}},
	"outlasting": {"pro 90000 0 0; free 10000 0 20000; 0", func(b *buyer) {
		b.call("pro", 90_000)
		reservation := b.reserve("pro", 30_000)
		b.ctl("customers renew ORG plan=free --id cancel")
		b.settle(reservation, 30_000)
	}},
	"across": {"pro 1000 0 0; pro 300 0 0; 0", func(b *buyer) {
		b.call("pro", 1000)
		reservation := b.reserve("pro", 5000)
		b.renew()
		b.settle(reservation, 300)
	}},
}

// partitioned runs after the others, because it cuts a region off.
var partitioned = example{"pro 60000 0 0; pro 130000 0 0; 0", func(b *buyer) {
	b.call("pro", 60_000)
	b.euLink.Cut()
	harness.Await(b.t, "eu is unavailable", func() error {
		if len(send(b.t, http.MethodGet, b.api+"/v1/usage?domain=api", nil).Away) == 0 {
			return errors.New("no region is")
		}
		return nil
	})
	b.agent = b.eu
	b.call("pro", 30_000)
	b.agent = b.us
	b.renew()
	b.call("pro", 100_000)
	// The books note an absence once a second. A shorter one counts as the usual delay of a report.
	harness.Await(b.t, "the closed period names eu", func() error {
		rows := send(b.t, http.MethodGet, b.api+"/v1/usage?domain=api&period=all", nil).Rows
		if !slices.ContainsFunc(rows, func(r usageRow) bool { return len(r.Period.AwayAtEnd) > 0 }) {
			return errors.New("no period does")
		}
		return nil
	})
	b.euLink.Heal()
}}

// playAndClose plays some examples at once, and closes their last periods.
func (s *seller) playAndClose(t *testing.T, some map[string]example) {
	histories := map[string]func(*buyer){}
	for org, e := range some {
		histories[org] = func(b *buyer) {
			e.play(b)
			b.usage()
			b.renew()
		}
	}
	s.eachBuyer(t, histories)
}

// The export, period.ended and the invoice job must all have the statements of the examples.
func TestInvoicesOfTheWorkedExamples(t *testing.T) {
	t.Parallel()
	rules := guideRules(t, map[string]int{"team": 100_000, "max": 500_000, "payg": 0})
	s := startSeller(t, []string{rules}, harness.PatientRedis)
	harness.Write(t, s.Dir, "import.csv", "org,plan,used\nimport,pro,70000\n")
	s.playAndClose(t, examples)
	s.playAndClose(t, map[string]example{"partition": partitioned})

	export := s.export(t, "api")
	exported, balances := map[string]string{}, map[string]string{}
	var due []string
	for _, row := range closedRows(t, export) {
		org := row["org"]
		exported[org] += fmt.Sprintf("%s %s %s %s; ", row["plan"], row["included"], row["from_balance"], row["overage"])
		balances[org] = row["closing_balance"]
		due = append(due, fmt.Sprintf("%s|%s|%s|%[3]s.00\n", org, row["overage_plan"], row["overage"]))
		if org == "outlasting" && row["overage_plan"] != "pro" {
			t.Errorf("the job has the price of %q, want that of Pro", row["overage_plan"])
		}
	}
	announced := map[string]string{}
	var list struct {
		Events []struct {
			Type, Plan        string
			Keys              map[string]string
			Included, Overage float64
			FromBalance       float64 `json:"from_balance"`
		}
	}
	harness.Must(t, json.Unmarshal([]byte(s.Ctl(t, "events", "-o", "json")), &list))
	for _, e := range list.Events {
		if e.Type == "period.ended" {
			announced[e.Keys["org"]] += fmt.Sprintf("%s %.0f %.0f %.0f; ", e.Plan, e.Included, e.FromBalance, e.Overage)
		}
	}
	expect := func(org string, e example) {
		if have := exported[org] + balances[org]; have != e.want || announced[org] != exported[org] {
			t.Errorf("%s: the export has %q, and the events %q; want %q", org, have, announced[org], e.want)
		}
	}
	for org, e := range examples {
		expect(org, e)
	}
	expect("partition", partitioned)

	in := newInvoicer(t, postgres(t), "api", "('free', 1), ('pro', 1), ('team', 1), ('max', 1), ('payg', 1)")
	lines, err := in.job(t, export)
	harness.Must(t, err)
	lines = regexp.MustCompile(`\|[^|]*\+00`).ReplaceAllString(lines, "")
	if have := slices.Sorted(strings.Lines(lines)); !slices.Equal(have, slices.Sorted(slices.Values(due))) {
		t.Errorf("the job prints %q, want %q", have, due)
	}
}

// The rules and the script of 0.12.0's guide bill overage by shadow mode and a meter. The changelog promises that they
// keep working.
func TestInvoicesByThePreviousGuide(t *testing.T) {
	t.Parallel()
	released := func(name string) page {
		text, _, err := harness.Output(exec.Command("git", "show", "99cd2b25:docs/"+name))
		harness.Must(t, err)
		return page{name, string(text)}
	}
	s := startSeller(t, []string{released("selling.md").blocks()[0].Text}, harness.PatientRedis)
	s.playAndClose(t, map[string]example{
		"estimates": examples["estimates"], "crash": examples["crash"], "late-top-up": examples["late-top-up"],
	})
	export := s.export(t, "api")
	for _, row := range closedRows(t, export) {
		have := fmt.Sprintf("%s %s %s %s; %s",
			row["plan"], row["included"], row["from_balance"], row["overage"], row["closing_balance"])
		if want := examples[row["org"]].want; row["budget"] == "tokens" && have != want {
			t.Errorf("%s has the statement %q, want %q", row["org"], have, want)
		}
	}

	dir := t.TempDir()
	saveFiles(t, dir, released("billing.md"))
	harness.Write(t, dir, "usage.csv", export)
	harness.Write(t, dir, "plan-history.csv", `org,since,plan,included,price
crash,2020-01-01T00:00:00Z,free,10000,0
estimates,2020-01-01T00:00:00Z,pro,100000,0.0002
late-top-up,2020-01-01T00:00:00Z,pro,100000,0.0002
`)
	python := exec.Command("python3", "invoice.py")
	python.Dir = dir
	lines, _, err := harness.Output(python)
	harness.Must(t, err)
	const want = `crash: 0 extra tokens on free, $0.00, carry 0
estimates: 0 extra tokens on pro, $0.00, carry 0
late-top-up: 2000 extra tokens on pro, $0.40, carry 0
`
	if have := regexp.MustCompile(` until \S+Z`).ReplaceAllString(string(lines), ""); have != want {
		t.Errorf("the script prints\n%s\nwant\n%s", have, want)
	}
}
