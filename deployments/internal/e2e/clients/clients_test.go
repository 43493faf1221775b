//go:build clients

package clients

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// Each rule has a key of its own. Only paced and shaped get anything back during the tests.
const testRules = `domain: tests
descriptors:
  - {key: few, rate_limit: {unit: year, requests_per_unit: 3,
      quota: {algorithm: token_bucket, standing_share: 0, cold_start_wait: 5s}}}
  - {key: tokens, rate_limit: {unit: year, requests_per_unit: 1000,
      quota: {algorithm: token_bucket, standing_share: 0, cold_start_wait: 5s}}}
  - key: sold
    rate_limit: {unit: year, requests_per_unit: 1000, quota: {algorithm: fixed_window, cold_start_wait: 5s}}
  - {key: closed, rate_limit: {unit: minute, requests_per_unit: 0}}
  - {key: open, rate_limit: {unlimited: true}}
  - {key: paced, rate_limit: {unit: second, requests_per_unit: 1, quota: {standing_share: 1}}}
  - key: shaped
    rate_limit:
      unit: second
      requests_per_unit: 10
      quota: {algorithm: leaky_bucket, shape: true, burst: 100, standing_share: 1}
`

// TestClients has all tests, because they share the installations and the regions.
func TestClients(t *testing.T) {
	projects := installAll(t)
	us, eu, api := startRegions(t, testRules, rulesOfTheManual(t), unlimitedPartner)
	nobody := "http://" + harness.Address(t)
	programs := map[string]string{}
	for language, p := range projects {
		programs[language] = p.start(t, "program", "AGENT="+us, "NOBODY="+nobody, "TOKEN="+token,
			"HTTP_PROXY="+nobody, "http_proxy="+nobody)
	}
	each := func(kind string, test func(t *testing.T, url string), routes ...string) {
		for _, route := range routes {
			language, path, _ := strings.Cut(route, "/")
			t.Run(kind+"/"+route, func(t *testing.T) {
				t.Parallel()
				test(t, programs[language]+"/"+path)
			})
		}
	}
	each("calls", func(t *testing.T, url string) { testCalls(t, caller{url, us, nobody}) },
		"python/sync", "python/async", "node/call", "go/call")
	middleware := []string{"python/asgi", "python/fastapi", "node/express", "node/hono", "node/fetch", "go/http"}
	each("middleware", testMiddleware, middleware...)
	each("application", testApplication, middleware...)
	each("websockets", testWebSockets, "python/asgi", "python/fastapi", "node/express", "go/http")
	each("normal", testNormalForms, "python/normal", "node/normal", "go/normal")
	python, node := projects["python"], projects["node"]
	observer := caller{programs["go"] + "/call", us, nobody}
	for name, test := range map[string]func(*testing.T){
		"scenes/python": func(t *testing.T) {
			harness.Run(t, python.dir, "env", "AGENT="+us, "venv/bin/python", "scenes.py")
		},
		"scenes/node":   func(t *testing.T) { harness.Run(t, node.dir, "env", "AGENT="+us, "node", "scenes.cjs") },
		"stream/python": func(t *testing.T) { testStreamOfTheManual(t, python, us, "python", "chat.py", pythonChat) },
		"stream/node":   func(t *testing.T) { testStreamOfTheManual(t, node, us, "js", "chat.js", nodeChat) },
		"sharing/python": func(t *testing.T) {
			harness.Run(t, python.dir, "env", "AGENT="+us, "venv/bin/python", "sharing.py")
		},
		"ending/python": func(t *testing.T) {
			program := []string{"venv/bin/python", "ending.py"}
			observer.testEndings(t, python, program, "is_a_child", "is_a_server", "leaves_its_loop",
				"is_a_server_without_lifespan", "is_a_celery_child")
		},
		"unbilled/python": func(t *testing.T) {
			testUnbilledCallsAreLogged(t, python, 2, "venv/bin/python", "-c", pythonWithoutAgent, nobody)
		},
		"unbilled/node": func(t *testing.T) {
			testUnbilledCallsAreLogged(t, node, 1, "node", "--input-type=module", "-e", nodeWithoutAgent, nobody)
		},
		"ending/node": func(t *testing.T) { observer.testEndings(t, node, []string{"node", "ending.js"}) },
		"connections": func(t *testing.T) { testLostConnections(t, python, node, us) },
		"preloaded":   func(t *testing.T) { testPreloadingServer(t, python, us) },
		"restart":     func(t *testing.T) { testPlannedStop(t, programs) },
		"retry-after": func(t *testing.T) { testWorkersPause(t, python, us) },
		"generated":   func(t *testing.T) { testGeneratedClients(t, us, api) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
	// Not in parallel, because its many processes would starve the other tests.
	t.Run("rolling", func(t *testing.T) { testRollingRestarts(t, programs) })
	t.Run("manual", func(t *testing.T) {
		t.Parallel()
		testServicesOfTheManual(t, projects["python"], projects["node"], us, eu)
	})
}
