//go:build budgets

package budgets

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// patience bounds every wait. Nothing takes so long, not on a busy machine either.
const patience = 90 * time.Second

// process is a coordinator or an agent. All its runs append to one log.
type process struct {
	binary, log string
	flags       []string
	cmd         *exec.Cmd
}

// launch starts a process that ends with the test. If that fails, it shows the end of the log.
func (c *cluster) launch(t *testing.T, binary, name string, flags ...string) *process {
	t.Helper()
	p := &process{binary: filepath.Join(c.dir, binary), log: filepath.Join(c.dir, name+".log"), flags: flags}
	p.start(t)
	t.Cleanup(func() {
		_ = p.cmd.Process.Kill() // it fails if the process was stopped
		_ = p.cmd.Wait()
		if text, err := os.ReadFile(p.log); err == nil && t.Failed() {
			t.Logf("the log of %s ends with:\n%s", name, text[max(0, len(text)-3000):])
		}
	})
	return p
}

func (p *process) start(t *testing.T, more ...string) {
	t.Helper()
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	must(t, err)
	p.cmd = exec.Command(p.binary, append(more, p.flags...)...)
	p.cmd.Env, p.cmd.Stderr = []string{}, log // variables of this machine would be settings
	must(t, p.cmd.Start())
	must(t, log.Close())
}

func (p *process) stop(t *testing.T) {
	t.Helper()
	must(t, p.cmd.Process.Signal(syscall.SIGTERM))
	must(t, p.cmd.Wait())
}

// kill ends the process like a crash.
func (p *process) kill(t *testing.T) {
	t.Helper()
	must(t, p.cmd.Process.Kill())
	_ = p.cmd.Wait() // it reports the signal
}

// output runs a command to its end. The error has all that it has printed.
func output(cmd *exec.Cmd) (stdout, stderr []byte, err error) {
	var problems bytes.Buffer
	cmd.Stderr = &problems
	if stdout, err = cmd.Output(); err != nil {
		err = fmt.Errorf("%s: %w\n%s%s", strings.Join(cmd.Args, " "), err, stdout, &problems)
	}
	return stdout, problems.Bytes(), err
}

// address returns a loopback address that is reserved until the test ends.
func address(t *testing.T) string {
	t.Helper()
	port, err := redistest.HoldPort()
	must(t, err)
	t.Cleanup(port.Release)
	return port.Addr()
}

// retry calls try until it succeeds, and returns its last error if patience is over.
func retry(try func() error) error {
	for deadline := time.Now().Add(patience); ; time.Sleep(50 * time.Millisecond) {
		if err := try(); err == nil || time.Now().After(deadline) {
			return err
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
