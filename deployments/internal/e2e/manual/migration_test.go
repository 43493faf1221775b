//go:build gateways

package manual

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// The migration guide works as written: on the mTLS cluster of `quoratectl init`, and with its cluster and filter in a
// real Envoy. testdata/procedures/envoyproxy.sh has the set-up, the traffic and the checks.
func TestGatewayMigrationDoesWhatItShows(t *testing.T) {
	harness.SkipUnlessLinux(t, "loopback aliases, bash 4 and GNU sed")
	redistest.SkipIfMissing(t)
	if _, err := exec.LookPath("envoy"); err != nil {
		t.Fatalf("run this by `make test-gateways`, which installs Envoy: %v", err)
	}
	dir := t.TempDir()
	harness.Must(t, os.Mkdir(filepath.Join(dir, "rules"), 0o700))

	blocks := withHiddenSteps(t, "envoyproxy")
	var forEnvoy []string
	for _, b := range blocks {
		if b.Language == "yml" {
			forEnvoy = append(forEnvoy, b.Text)
		}
	}
	if len(forEnvoy) != 2 {
		t.Fatalf("the page has %d blocks for Envoy, want the cluster and the filter", len(forEnvoy))
	}
	harness.Write(t, dir, "agents.yml", forEnvoy[0])
	harness.Write(t, dir, "new-filter.yml", forEnvoy[1])

	script, shown := scriptOf(t, dir, blocks)
	prelude := machinesPrelude(t, 11)
	runScript(t, dir, prelude+machinePaths.Replace(script))
	checkOutputs(t, dir, shown)
}
