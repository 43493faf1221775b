package operations

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestTopMarksTheDenialsOfAgentsInShadowMode(t *testing.T) {
	t.Parallel()
	const rules = `{domain: edge, descriptors: [
		{key: local, rate_limit: {unit: hour, requests_per_unit: 2, quota: {enforcement: local_first}}},
		{key: strict, rate_limit: {unit: hour, requests_per_unit: 2}},
		{key: budget, rate_limit: {unit: month, requests_per_unit: 2, quota: {algorithm: token_bucket}}}]}`
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"us"}, Rules: []string{rules}})
	redis := redistest.Run(t).URL()
	// await sends requests until a command's output matches each pattern.
	await := func(agent *harness.Agent, command string, patterns ...string) {
		t.Helper()
		harness.AwaitReady(t, agent.URL())
		harness.Await(t, command+" has the expected lines", func() error {
			for _, key := range []string{"local", "strict", "budget"} {
				agent.Check(t, "domain=edge&"+key+"=a")
			}
			output := c.Ctl(t, strings.Fields(command)...)
			for _, pattern := range patterns {
				if !regexp.MustCompile(pattern).MatchString(output) {
					return fmt.Errorf("want %q in\n%s", pattern, output)
				}
			}
			return nil
		})
	}

	shadow := c.StartAgent(t, "us-1", redis, c.Endpoints, harness.PatientRedis, "--shadow-mode")
	const all = `=a .* [1-9]\d* \(shadow\)`
	await(shadow, "top --sort denied", "local"+all, "strict"+all, "budget"+all)
	await(shadow, "explain --domain edge local=a", `^Admitted: .* would deny it, but shadow mode is on`)

	enforcing := c.StartAgent(t, "us-2", redis, c.Endpoints, harness.PatientRedis)
	const some = `=a .* \d+ \(\d+ shadow\)`
	await(enforcing, "top --sort denied", "local"+some, "strict"+some, "budget"+some)
}
