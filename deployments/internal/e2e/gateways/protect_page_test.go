//go:build gateways

package gateways

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// The requests of docs/protect-an-api.md get the same statuses behind the page's Envoy and behind its nginx.
func TestGatewaysProtectAnAPI(t *testing.T) {
	path := strings.Replace(gatewaysPage, "gateways.md", "protect-an-api.md", 1)
	blocks := harness.Blocks(path, harness.Read(t, path))
	for i, file := range []string{"site-envoy.yml", "site-nginx.conf"} {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			app := "127.0.0.1:" + harness.FreePort(t)
			var rules, url, functions string
			compared := 0
			for _, b := range blocks {
				switch {
				case b.Language == "yaml":
					rules = b.Text
				case strings.Contains(b.Text, "python3 "):
					here := strings.NewReplacer("9000", portOf(t, app), "python3", "exec python3")
					keepRunning(t, t.TempDir(), "sh -c '"+here.Replace(b.Text)+"'")
					answers(t, "the application", "http://"+app)
				case strings.HasPrefix(b.Text, "# "+file):
					us := cluster(t, rules).Regions[0]
					url = samples[i].ofPage(t, path, file, b.Text).start(t, us.URL, us.GRPCAddr, app)
				case b.Language == "console":
					for _, s := range b.Commands(t) {
						if strings.Contains(s.Command, "() {") {
							functions += s.Command + "\n"
							continue
						}
						script := functions + strings.Replace(s.Command, "localhost:10080", url, 1)
						out, err := exec.CommandContext(t.Context(), "bash", "-c", script).Output()
						if err != nil || !s.Matches(string(out)) {
							t.Errorf("%s:%d: have %s, %v, want %s", path, s.Line, out, err, s.Want)
						}
						compared++
					}
				}
			}
			if compared == 0 {
				t.Error("the page shows no request")
			}
		})
	}
}
