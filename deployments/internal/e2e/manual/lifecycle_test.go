package manual

import (
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// The test's log counts the operator's commands. None of them restarts a process.
func TestAClusterIsRunFromOneDirectory(t *testing.T) {
	harness.SkipUnlessLinux(t, "loopback aliases, bash 4 and GNU sed")
	redistest.SkipIfMissing(t)
	t.Parallel()
	runScript(t, t.TempDir(), machinesPrelude(t, 7)+harness.Read(t, harness.Testdata("procedures/lifecycle.sh")))
}
