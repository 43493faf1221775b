package manual

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// scrape runs a coordinator and an agent, and asks them for metrics until they have all names in the
// file want, for at most 90 seconds. The file missing has those that they do not have. Some metrics
// appear only when something has happened, so it also makes requests. ann uses up her limit. All others need
// more than the standing share at once, and have less time than a lease takes, whether the machine is fast or slow.
const scrape = `set -e
trap 'kill $(jobs -p); wait' EXIT
quoratectl certs init >/dev/null
quoratectl certs issue coordinator/n1 agent/us/us-1 >/dev/null
quoratectl certs issue reader/ann --days 1 >/dev/null
quorate-coordinator --node n1 --data-dir n1 --initial-cluster n1=127.0.0.1:7711 --regions us=1,eu=1 --rules rules \
  --tls-cert certs/coordinator-n1.crt --tls-key certs/coordinator-n1.key --tls-ca certs/ca.crt \
  --raft-addr 127.0.0.1:7711 --grpc-addr 127.0.0.1:7701 --admin-addr 127.0.0.1:7781 2>n1.log &
quorate-agent --region us --redis embedded --coordinators 127.0.0.1:7701 \
  --tls-cert certs/agent-us-us-1.crt --tls-key certs/agent-us-us-1.key --tls-ca certs/ca.crt \
  --http-addr 127.0.0.1:8110 --grpc-addr 127.0.0.1:8111 --admin-addr 127.0.0.1:8112 --trust-query 2>us.log &
quoratectl cluster status --wait 1m --endpoints 127.0.0.1:7701 \
  --tls-cert certs/reader-ann.crt --tls-key certs/reader-ann.key --tls-ca certs/ca.crt >/dev/null
touch have
while grep -vxFf have want >missing && [ $SECONDS -lt 90 ]; do
  curl -s -m 5 -o answer "127.0.0.1:8110/v1/check?domain=shop&user=ann&hits=10" || true
  curl -s -m 5 -o answer -H "X-Envoy-Expected-Rq-Timeout-Ms: $((++new % 50))" "127.0.0.1:8110/v1/check?domain=shop&user=$new&hits=60" || true
  for admin in 127.0.0.1:7781 127.0.0.1:8112; do
    curl -s -m 5 $admin/metrics | sed -nE 's/^(# TYPE )?([a-z][a-z0-9_]*).*/\2/p' >>have || true
  done
  sleep 0.1
done
`

const shopRules = `domain: shop
descriptors:
  - key: user
    rate_limit: {unit: minute, requests_per_unit: 100, quota: {on_cold_start: admit}}
`

// A metric has one of these prefixes. In a URL, it is the name of a server.
var metric = regexp.MustCompile(`(?:^|[^/\w])((?:quorate|process|go)_[a-z0-9_]+)`)

// A coordinator and an agent have all metrics that the alerts, the dashboard and the pages name.
func TestNamedMetricsExist(t *testing.T) {
	places := map[string][]string{} // where a metric is named
	generated := readPage(t, referenceDir+"metrics.md").text
	note := func(path, text string) {
		for _, m := range metric.FindAllStringSubmatch(text, -1) {
			// The manual also names metrics that only failures bring. Its generated page shows that they exist.
			isKnown := strings.HasPrefix(path, "../docs/") && strings.Contains(generated, asCode(m[1]))
			if !isKnown {
				places[m[1]] = append(places[m[1]], path)
			}
		}
	}
	for _, p := range pages(t) {
		if p.path != "../CHANGELOG.md" { // which also names those that were removed
			note(p.path, p.text)
		}
	}
	for _, path := range []string{"prometheus/alerts.yaml", "grafana/quorate.json"} {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		note(path, string(text))
	}
	delete(places, "quorate_agent") // the name of the agents' cluster in Envoy's configuration
	want := ""
	for name := range places {
		want += name + "\n"
	}
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "rules"), 0o700); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"want": want, "rules/shop.yaml": shopRules} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	shell := exec.Command("bash", "-c", freePorts(scrape, 300))
	shell.Dir, shell.Env = dir, append(os.Environ(), "PATH="+harness.Binaries(t)+":"+os.Getenv("PATH"))
	if out, err := shell.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	missing, err := os.ReadFile(filepath.Join(dir, "missing"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range strings.Fields(string(missing)) {
		t.Errorf("there is no metric %s, which is named in %s", name, strings.Join(places[name], ", "))
	}
}
