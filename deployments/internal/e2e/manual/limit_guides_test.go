package manual

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// devServer is the line by which a guide starts quorate-dev.
var devServer = regexp.MustCompile(`(?m)^bin/quorate-dev (\S+)$`)

// devServerInBackground replaces that line. It names the default ports, so that [freePorts] can move them.
const devServerInBackground = `bin/quorate-dev --port 8080 --coordinator-port 7600 --console-port 7680 \
  --ready-file ready $1 &
until test -e ready; do kill -0 $$!; sleep 0.05; done`

// The guides that need only quorate-dev print what they show. Their hidden steps wait for reports between the regions.
func TestLimitGuidesDoWhatTheyShow(t *testing.T) {
	t.Parallel()
	for i, name := range []string{"how-it-works", "rules"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			harness.Must(t, os.Symlink(harness.Binaries(t), filepath.Join(dir, "bin")))
			harness.Must(t, os.Mkdir(filepath.Join(dir, "rules"), 0o700))
			harness.Write(t, dir, "Makefile", "build: ;@true\n")

			blocks := withHiddenSteps(t, name)
			for j, b := range blocks {
				// On a busy machine, a request under a strict limit must be able to wait for longer.
				text := strings.ReplaceAll(b.Text, "{enforcement: strict}", "{cold_start_wait: 3s, enforcement: strict}")
				blocks[j].Text = devServer.ReplaceAllString(text, devServerInBackground)
			}
			const prelude = "trap 'kill $(jobs -p); wait' EXIT\nexport QUORATE_ENDPOINTS=localhost:7600\n"
			script, shown := scriptOf(t, dir, blocks)
			runScript(t, dir, freePorts(prelude+script, 900+500*i))
			checkOutputs(t, dir, shown)
		})
	}
}
