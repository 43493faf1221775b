//go:build !race

package main

import (
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// endlessLine is a reader that returns neither a newline nor EOF.
type endlessLine struct{}

func (endlessLine) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = 'x'
	}
	return len(p), nil
}

// Excluded from race builds, because the race detector alone needs more memory than the cap.
func TestALineOfAGigabyteIsRefusedUnderACapOnMemory(t *testing.T) {
	t.Parallel()
	c, err := startCluster()
	if err != nil {
		t.Fatal(err)
	}
	defer c.close()
	for _, start := range []string{"", "user,limit\n", `{"user": "`} {
		// TestMain has put quoratectl on the PATH. The cap is in kilobytes.
		cmd := exec.Command("sh", "-c", "ulimit -d 400000 && exec quoratectl customers import --domain api "+
			"--timeout 1m -")
		cmd.Env = append(os.Environ(), "QUORATE_ENDPOINTS="+strings.Join(c.endpoints(), ","))
		cmd.Stdin = io.MultiReader(strings.NewReader(start), io.LimitReader(endlessLine{}, 1<<30))
		out, _ := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() != cli.Usage || !strings.Contains(string(out), "the row is larger than 1 MiB") {
			t.Errorf("after %q: have %v and\n%.500s", start, cmd.ProcessState, out)
		}
	}
}
