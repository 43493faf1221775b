package operations

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// A new cluster has the temporary limits and resets of the one in the backup, and they have an effect.
func TestTemporaryLimitsSurviveARestore(t *testing.T) {
	dir := t.TempDir()
	rules, saved := filepath.Join(dir, "shop.yaml"), filepath.Join(dir, "backup.json")
	if err := os.WriteFile(rules, []byte(`domain: shop
descriptors:
- {key: user, rate_limit: {unit: day, requests_per_unit: 100, quota: {algorithm: token_bucket}}}
- {key: token, hash_value: true, rate_limits: [
   {name: d, unit: day, requests_per_unit: 100, quota: {algorithm: token_bucket}},
   {name: m, unit: minute, requests_per_unit: 10}]}
`), 0o600); err != nil {
		t.Fatal(err)
	}
	// start starts a cluster of one node, and returns what runs quoratectl with it.
	start := func(node int, more ...string) func(...string) string {
		host := fmt.Sprintf("127.%d.%d.%d", 1+os.Getpid()>>8&0x7f, os.Getpid()&0xff, 70+node) // with all ports free
		harness.Background(t, os.Environ(), "quorate-coordinator", append([]string{
			"--node", "n1", "--data-dir", t.TempDir(), "--initial-cluster", "n1=" + host + ":7601", "--raft-heartbeat", "500ms",
			"--raft-addr", host + ":7601", "--grpc-addr", host + ":7600", "--admin-addr", "",
		}, more...)...)
		ctl := func(args ...string) string {
			t.Helper()
			cmd := exec.Command(harness.Binary(t, "quoratectl"), append(args, "--endpoints", host+":7600", "--timeout", "1m")...)
			out, err := cmd.CombinedOutput()
			if err != nil {
				t.Fatalf("quoratectl %s: %v\n%s", strings.Join(args, " "), err, out)
			}
			return string(out)
		}
		ctl("cluster", "status", "--wait", "1m")
		return ctl
	}

	lost := start(1)
	lost("rules", "apply", rules)
	lost("limits", "set", "--domain", "shop", "user=zoë", "500/day", "--for", "3d", "--reason", "big sale")
	lost("limits", "set", "--domain", "shop", "token=s3cret", "0/minute", "--limit", "m", "--for", "1h")
	lost("limits", "reset", "--domain", "shop", "token=other", "--limit", "m") // that of a budget is in its account
	want := lost("limits", "ls")
	lost("cluster", "backup", saved)

	restored := start(2, "--restore", saved)
	if have := restored("limits", "ls"); have != want || strings.Count(have, "\n") != 4 || strings.Contains(have, "no effect") {
		t.Errorf("have\n%s\nwant\n%s", have, want)
	}
	if have := restored("explain", "--domain", "shop", "user=zoë"); !strings.Contains(have, "500") {
		t.Errorf("the limit has no effect:\n%s", have)
	}
}
