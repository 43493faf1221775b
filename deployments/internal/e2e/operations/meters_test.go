package operations

import (
	"encoding/csv"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const (
	monthlyPlan = "{name: plan, unit: month, requests_per_unit: 1000, quota: {algorithm: fixed_window, %s}},"
	finalMeter  = "{name: billed, unit: month, quota: {meter: true, counts: final}}"
)

// meteredShop is one coordinator and one agent, with the domain api.
type meteredShop struct {
	*harness.Cluster
	t     *testing.T
	agent *harness.Agent
}

func startMeteredShop(t *testing.T, limits string) meteredShop {
	s := meteredShop{Cluster: harness.StartCoordinators(t, harness.Config{Regions: []string{"us"}}), t: t}
	s.Ctl(t, "cluster", "status", "--wait", "3m")
	s.apply(limits)
	s.agent = s.StartAgent(t, "us-1", redistest.Run(t).URL(), s.Endpoints, harness.PatientRedis)
	harness.AwaitReady(t, s.agent.URL())
	return s
}

// warnings runs quoratectl, and returns its warnings.
func (s meteredShop) warnings(input string, args ...string) string {
	s.t.Helper()
	cmd := s.Command(args...)
	cmd.Stdin = strings.NewReader(input)
	_, stderr, err := harness.Output(cmd)
	harness.Must(s.t, err)
	_, warnings, _ := strings.Cut(string(stderr), "warning: ")
	return warnings
}

func (s meteredShop) apply(limits string) (warnings string) {
	harness.Write(s.t, s.Dir, "api.yaml", "{domain: api, descriptors: [{key: org, rate_limits: ["+limits+"]}]}")
	return s.warnings("", "rules", "apply", "--yes", filepath.Join(s.Dir, "api.yaml"))
}

func (s meteredShop) importRows(rows string) (warnings string) {
	return s.warnings("org,budget,anchor\n"+rows, "customers", "import", "--domain", "api", "-")
}

// anchors counts the records by budget and anchor.
func (s meteredShop) anchors() string {
	rows, err := csv.NewReader(strings.NewReader(s.Ctl(s.t, "customers", "ls", "--domain", "api", "-o", "csv"))).ReadAll()
	harness.Must(s.t, err)
	counts := map[string]int{}
	for _, row := range rows[1:] {
		counts[row[1]+" "+row[3]]++
	}
	return fmt.Sprint(counts)
}

func hasWarning(have, want string) error {
	if !strings.Contains(have, want) || want == "" && have != "" {
		return fmt.Errorf("have the warnings %q, want %q", have, want)
	}
	return nil
}

func TestAChangedRowOfAnImportBeatsAnUnchangedOne(t *testing.T) {
	t.Parallel()
	s := startMeteredShop(t, fmt.Sprintf(monthlyPlan, "")+finalMeter)
	const customers = 1100 // so that some have their two rows in different requests
	rows := func(budget string, day int) string {
		var text strings.Builder
		for i := range customers {
			fmt.Fprintf(&text, "c%d,%s,2026-01-%d\n", i, budget, day)
		}
		return text.String()
	}
	for _, step := range []struct {
		name, rows  string
		plan, meter int
		warning     string
	}{
		{"only the budget has a row", rows("plan", 17), 17, 17, ""},
		{"the budget's row changes", rows("plan", 25) + rows("billed", 17), 25, 25, ""},
		{"the same file again", rows("plan", 25) + rows("billed", 17), 25, 25, "keeps its budget's anchor"},
		{"the meter's row comes first", rows("billed", 25) + rows("plan", 26), 26, 26, ""},
		{"the meter's row changes", rows("billed", 11) + rows("plan", 26), 26, 11, "give both rows the same"},
		{"both change", rows("billed", 12) + rows("plan", 13), 13, 12, "give both rows the same"},
		{"neither changes", rows("billed", 12) + rows("plan", 13), 13, 12, "give both rows the same"},
		{"both change alike", rows("plan", 14) + rows("billed", 14), 14, 14, ""},
	} {
		if err := hasWarning(s.importRows(step.rows), step.warning); err != nil {
			t.Errorf("%s: %v", step.name, err)
		}
		want := fmt.Sprintf("map[billed 2026-01-%d:%d plan 2026-01-%d:%[2]d]", step.meter, customers, step.plan)
		if have := s.anchors(); have != want {
			t.Fatalf("%s: have %s, want %s", step.name, have, want)
		}
	}
}

func TestAMeterIsExactBeyondNineBillion(t *testing.T) {
	t.Parallel()
	s := startMeteredShop(t, finalMeter)
	awaitCharged := func(period string, want int) {
		harness.Await(t, fmt.Sprint("the export has ", want), func() error {
			have := s.Ctl(t, "usage", "--domain", "api", "--period", period, "-o", "json")
			return expect(strings.Contains(have, fmt.Sprintf(`"charged": %d,`, want)), have)
		})
	}
	const cost, requests = 4_000_000_001, 3
	for i := range requests {
		s.agent.Check(t, fmt.Sprint("domain=api&org=acme&hits=", cost))
		awaitCharged("current", (i+1)*cost)
	}
	s.Ctl(t, "customers", "renew", "--domain", "api", "org=acme", "--id", "early")
	awaitCharged("previous", requests*cost)
}
