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

// The rules of docs/reference/rules.md for an allowlist and for a directory, judged by the requests of a gateway.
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
	c.Ctl(t, "rules", "apply", filepath.Join(dir, "site.yaml"), filepath.Join(dir, "shop.yaml"))
	applyCrawlerList(t, c, dir)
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

// applyCrawlerList runs the manual's script on a list of 315 networks, with comments, a duplicate and CRLF.
func applyCrawlerList(t *testing.T, c *harness.Cluster, dir string) {
	t.Helper()
	list := []string{"# a crawler", "", "203.0.113.7 # its monitor", "203.0.113.7"}
	for i := range 157 {
		list = append(list, fmt.Sprintf("198.18.%d.0/27", i), fmt.Sprintf("2001:db8:0:%x::/64", i))
	}
	harness.Write(t, dir, "crawler.txt", strings.Join(list, "\r\n"))
	const page = "../docs/reference/rules.md"
	for _, b := range harness.Blocks(page, harness.Read(t, page)) {
		if !strings.Contains(b.Text, "crawler.txt") {
			continue
		}
		ctl := fmt.Sprintf("%s --endpoints %s --timeout 1m", harness.Binary(t, "quoratectl"), c.Endpoints)
		script := exec.CommandContext(t.Context(), "sh", "-ec", strings.Replace(b.Text, "quoratectl", ctl, 1))
		script.Dir = dir
		if out, err := script.CombinedOutput(); err != nil || strings.Contains(string(out), "warning") {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}
	t.Fatalf("%s has no script for an allowlist", page)
}
