package operations

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

func TestAChangeThatWaitsNamesItsKey(t *testing.T) {
	t.Parallel()
	const rules = `{domain: shop, descriptors: [{key: partner, rate_limit:
  {unit: minute, unit_multiplier: 30, requests_per_unit: 100, quota: {algorithm: sliding_window_log}}}]}`
	d := harness.Start(t, rules, harness.PatientRedis)
	for range 94 { // all but the standing shares of eu and ap
		harness.Await(t, "us admits a request", func() error {
			if have := d.US.Check(t, "domain=shop&partner=acme"); have.Status != http.StatusOK {
				return fmt.Errorf("have %d", have.Status)
			}
			return nil
		})
	}
	d.Ctl(t, "regions", "add", "eu", "--weight", "100")

	for command, want := range map[string]string{
		"regions ls": "(waiting for shop|partner=acme)",
		"doctor":     "eu has old rules until other regions free its share of shop|partner=acme",
	} {
		harness.Await(t, command+" names the key", func() error {
			have, _, _ := harness.Output(d.Command(strings.Fields(command)...)) // doctor fails meanwhile
			if !strings.Contains(string(have), want) {
				return fmt.Errorf("have %s", have)
			}
			return nil
		})
	}
}
