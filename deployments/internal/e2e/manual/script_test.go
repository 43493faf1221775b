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
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// play runs the blocks of a tutorial in one shell. No other page uses the same ports.
func play(t *testing.T, dir string, p page, ports int) {
	const prelude = "trap 'kill $(jobs -p); wait' EXIT\n" +
		"export QUORATE_ENDPOINTS=localhost:7600 QUORATE_REDIS_TIMEOUT=3s\n"
	script, shown := scriptOf(t, dir, p.blocks())
	runScript(t, dir, freePorts(prelude+script, ports))
	checkOutputs(t, dir, shown)
}

// scriptOf saves the rule files among the blocks, and returns a script of their commands. The script writes what
// all[i] prints to the files i.out and i.err.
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
				script += fmt.Sprintf("{ %s\n} >%[2]q.out 2>%[2]q.err", s.Command, outputFile(dir, len(all)))
				showsError := strings.HasPrefix(s.Want, "quoratectl: ")
				if s.MayFail || showsError {
					script += " || true"
				}
				script += "\n"
				all = append(all, s)
			}
		}
	}
	if len(all) == 0 {
		t.Fatal("the page shows no output")
	}
	return script, all
}

// outputFile is where the output of a script's command goes, without the extension.
func outputFile(dir string, command int) string { return filepath.Join(dir, strconv.Itoa(command)) }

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
	if err != nil {
		t.Errorf("the script has failed: %v", err) // not fatal, so that the outputs so far are compared
	}
}

// checkOutputs compares what the commands of [scriptOf] have printed with what their pages show. A page may show a
// command's standard error before or after its output, or leave it out.
func checkOutputs(t *testing.T, dir string, all []harness.Shown) {
	for i, s := range all {
		file := outputFile(dir, i)
		if _, err := os.Stat(file + ".out"); err != nil {
			t.Fatalf("%s:%d: the script did not get to %s", s.Path, s.Line, s.Command)
		}
		stdout := harness.Read(t, file+".out")
		stderr := harness.Read(t, file+".err")
		if stderr != "" {
			t.Logf("%s:%d: %s\nstandard error:\n%s", s.Path, s.Line, s.Command, stderr)
		}
		if !slices.ContainsFunc([]string{stdout, stdout + stderr, stderr + stdout}, s.Matches) {
			t.Errorf("%s:%d: %s\nhave:\n%s\nwant:\n%s", s.Path, s.Line, s.Command, stdout, s.Want)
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
