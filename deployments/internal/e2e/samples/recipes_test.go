package samples

import (
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

const directoryRules = `domain: shop
enforcement: local_first
descriptors:
  - {key: path, value: /search/*, share_threshold: true, rate_limit: {unit: hour, requests_per_unit: 3}}
`

// The rules of docs/reference/rule-keys.md for an allowlist and for a directory, judged by the requests of a gateway.
func TestRecipesTakeEffect(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	// Lower the limits by address, so that a few requests exhaust them.
	lower := strings.NewReplacer("unit: minute", "unit: hour", ": 100\n", ": 2\n", ": 100}", ": 2}", "3000", "4")
	harness.Write(t, dir, "api.yaml", lower.Replace(harness.Read(t, "rules/api.yaml")))
	harness.Write(t, dir, "site.yaml", lower.Replace(harness.Read(t, "rules/allowlist.yaml")))
	harness.Write(t, dir, "shop.yaml", directoryRules)
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"us"}})
	c.Ctl(t, "cluster", "status", "--wait", "1m")
	c.Ctl(t, "rules", "apply", filepath.Join(dir, "site.yaml"), filepath.Join(dir, "shop.yaml"),
		filepath.Join(dir, "api.yaml"))
	applyCrawlerLists(t, c, dir)
	agent := c.StartAgent(t, "us-1", redistest.Run(t).URL(), c.Endpoints, harness.PatientRedis)
	harness.AwaitReady(t, agent.URL())

	const gateway = "&user=header:X-User,else:anonymous=true,remote_address=client:ip" +
		"&descriptor=remote_address%3Dclient:ip"
	for _, c := range []struct {
		query, header, value string
		want                 int // of 10
	}{
		{"domain=api" + gateway, "X-Forwarded-For", "198.18.0.31", 10},
		{"domain=api" + gateway, "X-Forwarded-For", "2001:db8:0:99::1", 10},
		{"domain=api" + gateway, "X-Forwarded-For", "203.0.113.7", 10},
		{"domain=api" + gateway, "X-Forwarded-For", "203.0.113.8", 10},
		{"domain=api" + gateway, "X-Forwarded-For", "203.0.113.99", 2},
		{"domain=api" + gateway, "X-Forwarded-For", "198.18.0.32", 2},
		{"domain=site" + gateway, "X-Forwarded-For", "192.0.2.31", 10},
		{"domain=site" + gateway, "X-Forwarded-For", "198.51.100.7", 10},
		{"domain=site" + gateway, "X-Forwarded-For", "2001:db8:4801:7::1", 10},
		{"domain=site" + gateway, "X-Forwarded-For", "198.51.100.8", 2},
		{"domain=shop&path=request:path", "X-Forwarded-Uri", "/search/?q=shoes", 3},
		{"domain=shop&path=request:path", "X-Forwarded-Uri", "/search?q=shoes", 0},
		{"domain=shop&path=request:path", "X-Forwarded-Uri", "/searches/", 10},
	} {
		have := 0
		for range 10 {
			if harness.Get(t, agent.URL()+"/v1/check?"+c.query, c.header, c.value).Status == http.StatusOK {
				have++
			}
		}
		if have != c.want {
			t.Errorf("%.11s, %s: %d of 10 requests were admitted, want %d", c.query, c.value, have, c.want)
		}
	}
}

// applyCrawlerLists runs the manual's script on a list of one address, and then on one of 316 other networks, with a
// byte order mark, comments, an indent, a duplicate and CRLF. The lists after that must fail, and change nothing.
func applyCrawlerLists(t *testing.T, c *harness.Cluster, dir string) {
	t.Helper()
	if out, err := runCrawlerScript(t, c, dir, "203.0.113.99\n"); err != nil || strings.Contains(out, "warning") {
		t.Fatalf("%v: %s", err, out)
	}
	list := []string{"\ufeff203.0.113.8", "# a crawler", "", "  203.0.113.7 # its monitor", "\t203.0.113.7"}
	for i := range 157 {
		list = append(list, fmt.Sprintf("198.18.%d.0/27", i), fmt.Sprintf("2001:db8:0:%x::/64", i))
	}
	out, err := runCrawlerScript(t, c, dir, strings.Join(list, "\r\n"))
	if err != nil || strings.Contains(out, "no rule of this domain") {
		t.Fatalf("%v: %s", err, out)
	}
	for text, want := range map[string]string{
		"203.0.113.99\n192.0.2.1-192.0.2.30\n":      "192.0.2.1-192.0.2.30",
		"203.0.113.99\n192.0.2.0 255.255.255.224\n": "192.0.2.0 255.255.255.224",
		"203.0.113.99\ncrawler.example\n":           "crawler.example",
		"# the download has failed\n":               "has no addresses",
	} {
		if out, err := runCrawlerScript(t, c, dir, text); err == nil || !strings.Contains(out, want) {
			t.Errorf("%q: have %v and %s, want an error with %q", text, err, out, want)
		}
	}
}

func runCrawlerScript(t *testing.T, c *harness.Cluster, dir, list string) (output string, err error) {
	t.Helper()
	harness.Write(t, dir, "crawler.txt", list)
	const page = "../docs/reference/rule-keys.md"
	for _, b := range harness.Blocks(page, harness.Read(t, page)) {
		if !strings.Contains(b.Text, "crawler.txt") {
			continue
		}
		ctl := fmt.Sprintf("%s --endpoints %s --timeout 1m", harness.Binary(t, "quoratectl"), c.Endpoints)
		script := exec.CommandContext(t.Context(), "sh", "-c", strings.Replace(b.Text, "quoratectl", ctl, 1))
		script.Dir = dir
		out, err := script.CombinedOutput()
		return string(out), err
	}
	t.Fatalf("%s has no script for an allowlist", page)
	return "", nil
}
