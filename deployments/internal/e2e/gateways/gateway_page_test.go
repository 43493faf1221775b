//go:build gateways

package gateways

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/deployments/quoratetest"
)

// docs/gateways.md shows requests to an Envoy and an nginx with the page's own configurations, and then to a sample.
func TestGatewayOfThePage(t *testing.T) {
	app := "127.0.0.1:" + harness.FreePort(t)
	var agents *quoratetest.Cluster
	gateway := samples[1]
	ran := 0
	for _, b := range harness.Blocks(gatewaysPage, harness.Read(t, gatewaysPage)) {
		switch {
		case b.Language == "yaml":
			agents = cluster(t, b.Text)
		case strings.HasPrefix(b.Text, "python3 "):
			keepRunning(t, t.TempDir(), strings.Replace(b.Text, "9000", portOf(t, app), 1))
			answers(t, "the application", "http://"+app)
		case strings.HasPrefix(b.Text, "# try-envoy.yml"):
			gateway = samples[0].ofPage(t, gatewaysPage, "try-envoy.yml", b.Text)
		case b.Language == "nginx":
			gateway = samples[1].ofPage(t, gatewaysPage, "try-nginx.conf", b.Text)
		case b.Language == "console":
			us := agents.Regions[0]
			url := gateway.start(t, us.URL, us.GRPCAddr, app)
			for _, s := range b.Commands(t) {
				command := strings.Replace(s.Command, "localhost:10080", url, 1)
				out, err := exec.CommandContext(t.Context(), "bash", "-c", command).Output()
				if err != nil || !s.Matches(string(out)) {
					t.Errorf("docs/gateways.md:%d: have %s, %v, want %s", s.Line, out, err, s.Want)
				}
			}
			gateway = samples[1]
			ran++
		}
	}
	if ran != 3 {
		t.Errorf("docs/gateways.md shows requests to %d gateways, want 3", ran)
	}
}

// ofPage returns the gateway with a configuration of a page, and the page's command for that file.
func (s sample) ofPage(t *testing.T, page, file, config string) sample {
	t.Helper()
	command := regexp.MustCompile("`(?:sudo )?(" + s.name + " [^`]*" + regexp.QuoteMeta(file) + "[^`]*)`")
	found := command.FindStringSubmatch(harness.Read(t, page))
	if found == nil {
		t.Fatalf("%s does not say how to start %s with %s", page, s.name, file)
	}
	dir := t.TempDir()
	harness.Write(t, dir, file, config)
	s.files = []string{filepath.Join(dir, file)}
	s.command = found[1]
	return s
}
