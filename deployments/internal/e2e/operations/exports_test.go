package operations

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const yearlyPlan = `domain: shop
descriptors:
  - key: customer
    rate_limit: {unit: year, requests_per_unit: 1000, quota: {algorithm: fixed_window, align: calendar}}
`

// startShop returns a cluster without agents.
func startShop(t *testing.T) *harness.Cluster {
	t.Helper()
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"eu"}, Rules: []string{yearlyPlan}})
	harness.Await(t, "the rules are loaded", func() error {
		_, _, err := harness.Output(c.Command("customers", "set", "--domain", "shop", "customer=ann", "--limit", "900"))
		return err
	})
	return c
}

func TestAPeriodWithUsageOutlastsManyRenewals(t *testing.T) {
	t.Parallel()
	c := startShop(t)
	agent := c.StartAgent(t, "eu-1", "embedded", c.Endpoints, harness.PatientRedis)
	harness.AwaitReady(t, agent.URL())
	harness.Await(t, "ann is served", func() error {
		if have := agent.Check(t, "domain=shop&customer=ann&hits=70"); have.Status != http.StatusOK {
			return fmt.Errorf("have %d", have.Status)
		}
		return nil
	})
	harness.Await(t, "her usage is booked", func() error {
		if have := c.Ctl(t, "usage", "--domain", "shop", "-o", "csv"); !strings.Contains(have, ",900,70,") {
			return fmt.Errorf("have %s", have)
		}
		return nil
	})
	for id := range budget.KeptPeriods + 1 {
		c.Ctl(t, "customers", "renew", "--domain", "shop", "customer=ann", "--id", fmt.Sprint(id))
	}
	export := c.Ctl(t, "usage", "--domain", "shop", "--period", "all", "-o", "csv")
	if strings.Count(export, ",true,900,") != budget.KeptPeriods+1 || !strings.Contains(export, ",true,900,70,") {
		t.Errorf("have the export %s", export)
	}
}

func TestKeysWithControlCharactersSurviveExportAndImport(t *testing.T) {
	t.Parallel()
	c := startShop(t)
	keys := []string{
		"a\x00b", "a%00b", "=%\x00", "a\n\\.\nb", "a\r\nb", "a\tb", "a\x1b[31mb", "a\x7fb", "a\u009bb", "a\u202eb",
		"\x00" + strings.Repeat("long", 100),
	}
	for _, key := range keys {
		body, err := json.Marshal(map[string]any{"domain": "shop", "keys": map[string]string{"customer": key}, "limit": 5})
		harness.Must(t, err)
		resp, err := http.Post("http://"+c.Coordinators[0].APIAddr+"/v1/customers/set", "application/json",
			strings.NewReader(string(body)))
		harness.Must(t, err)
		resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			t.Fatalf("set %q: %s", key, resp.Status)
		}
	}
	list := func(format string) string {
		return c.Ctl(t, strings.Fields("customers ls --domain shop -o "+format)...)
	}
	before := list("yaml")
	for _, format := range []string{"csv", "csv --for program", "csv --for spreadsheet"} {
		harness.Write(t, c.Dir, "export.csv", list(format))
		c.Ctl(t, "customers", "import", "--domain", "shop", filepath.Join(c.Dir, "export.csv"))
		if after := list("yaml"); after != before {
			t.Fatalf("the import of -o %s has changed the customers from\n%s\nto\n%s", format, before, after)
		}
	}
}
