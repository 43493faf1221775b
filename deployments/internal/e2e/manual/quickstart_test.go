package manual

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// The quick starts do what they say. Their commands run as they are written, but for
// this: the binaries are there already, so `make build` has nothing to do; ports are free
// ones; a command that would keep the terminal runs in the background; and waits are
// long enough for a busy machine.
//
//	yaml block "# NAME.yaml"   is written to that file
//	sh block                   runs
//	console block              runs, and its output must be what the page shows; if that is an
//	                           error of quoratectl, the command may fail
func TestQuickStartsDoWhatTheyShow(t *testing.T) {
	t.Run(frontPage, func(t *testing.T) {
		t.Parallel()
		dir := t.TempDir()
		harness.Must(t, os.Symlink(harness.Binaries(t), filepath.Join(dir, "bin")))
		harness.Write(t, dir, "Makefile", "build: ;@true\n")
		play(t, dir, readPage(t, frontPage), 300)
	})
}

// development is how quorate-dev runs here.
const development = `web=localhost:8080
bin/quorate-dev --port ${web#*:} --coordinator-port ${QUORATE_ENDPOINTS#*:} --ready-file ready shop.yaml &
until test -e ready; do sleep 0.05; done
`

// patient lets the first request of a key wait for longer.
var patient = strings.NewReplacer(
	": 100}", ": 100, quota: {cold_start_wait: 3s}}",
	": 5, quota: {enforcement: strict}", ": 5, quota: {enforcement: strict, cold_start_wait: 3s}",
)

// play runs the blocks of a tutorial in one shell. No other page uses the same ports.
func play(t *testing.T, dir string, p page, ports int) {
	const prelude = "trap 'kill $(jobs -p); wait' EXIT\n" +
		"export QUORATE_ENDPOINTS=localhost:7600 QUORATE_REDIS_TIMEOUT=3s\n"
	script, shown := scriptOf(t, dir, p.blocks())
	runScript(t, dir, freePorts(prelude+script, ports))
	checkOutputs(t, dir, shown)
}

// scriptOf saves the rule files among the blocks, and returns a script of their commands. The script writes the output
// of all[i] to the file i.out.
func scriptOf(t *testing.T, dir string, blocks []harness.Block) (script string, all []harness.Shown) {
	for _, b := range blocks {
		script += fmt.Sprintf("echo \"after $SECONDS s: %s:%d\"\n", b.Path, b.Line)
		file := regexp.MustCompile(`^# (\S+\.yaml)\n`).FindStringSubmatch(b.Text)
		switch {
		case b.Language == "yaml" && file != nil:
			text := patient.Replace(b.Text)
			if err := os.WriteFile(filepath.Join(dir, file[1]), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		case b.Language == "sh":
			script += strings.Replace(b.Text, "bin/quorate-dev shop.yaml\n", development, 1)
		case b.Language == "console":
			for _, s := range b.Commands(t) {
				if strings.HasPrefix(s.Want, "quoratectl: ") { // the page shows an error
					s.Command += " 2>&1 || true"
				}
				script += fmt.Sprintf("{ %s\n} >%d.out\n", s.Command, len(all))
				all = append(all, s)
			}
		}
	}
	if len(all) == 0 {
		t.Fatal("the page shows no output")
	}
	return script, all
}

// runScript runs a script, which must succeed, and ends all processes that it has started.
func runScript(t *testing.T, dir, script string) {
	timeout := 5 * time.Minute
	if deadline, ok := t.Deadline(); ok {
		timeout = min(timeout, time.Until(deadline)-15*time.Second) // a test that times out cleans nothing up
	}
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	shell := exec.CommandContext(ctx, "bash", "-ec", script)
	shell.Dir = dir
	shell.Cancel = func() error { return shell.Process.Signal(os.Interrupt) } // so that it ends what it has started
	shell.WaitDelay = 10 * time.Second
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out, err := shell.CombinedOutput()
	if shell.Process != nil {
		_ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) // what it did not end in time
	}
	t.Logf("%s", out)
	harness.Must(t, err)
}

// checkOutputs compares what the commands of [scriptOf] have printed with what their pages show.
func checkOutputs(t *testing.T, dir string, all []harness.Shown) {
	for i, s := range all {
		have, err := os.ReadFile(filepath.Join(dir, fmt.Sprintf("%d.out", i)))
		if err != nil {
			t.Fatal(err)
		}
		if !s.Matches(string(have)) {
			t.Errorf("%s:%d: %s\nhave:\n%s\nwant:\n%s", s.Path, s.Line, s.Command, have, s.Want)
		}
	}
}

// local is a port of this machine, behind its address or in a list of ports, without its
// last digit, which a script may compute.
var local = regexp.MustCompile(`(localhost:|127\.0\.0\.1:| )([6-9]\d{2})`)

// freePorts adds ten times some number from least on to all ports of a script, so that nobody uses them.
func freePorts(script string, least int) string {
	for {
		// Up to port 32,000: from there on the system gives ports to others.
		more, free := least+rand.IntN(500), true
		moved := local.ReplaceAllStringFunc(script, func(text string) string {
			m := local.FindStringSubmatch(text)
			ten, _ := strconv.Atoi(m[2]) // the pattern has digits only
			free = free && unused(10*(ten+more))
			return m[1] + strconv.Itoa(ten+more)
		})
		if free {
			return moved
		}
	}
}

// unused reports whether nobody listens on ten ports.
func unused(first int) bool {
	for port := first; port < first+10; port++ {
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			return false
		}
		_ = l.Close() // nobody has used it
	}
	return true
}
