package harness

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
)

// Process is a program that runs in the background. It can be stopped and started again.
type Process struct {
	// Args are the arguments of each run.
	Args []string

	program string
	dir     string
	env     []string
	log     string // the file that all runs append to
	cmd     *exec.Cmd
}

// Launch runs a command in a directory until the test ends. It gets only the variables in env, because those of this
// machine could be settings.
func Launch(t testing.TB, dir string, env []string, command ...string) *Process {
	t.Helper()
	p := &Process{
		Args: command[1:], program: command[0], dir: dir,
		env: append([]string{"HOME=" + dir}, env...),
		log: filepath.Join(t.TempDir(), "log"),
	}
	p.Start(t)
	t.Cleanup(func() {
		if p.Running() {
			p.Kill(t)
		}
		if t.Failed() {
			log := p.Log(t)
			t.Logf("the log of %.150s ends with:\n%s", strings.Join(command, " "), log[max(0, len(log)-4000):])
		}
	})
	return p
}

// Background launches one of quorate's binaries in the working directory.
func Background(t testing.TB, env []string, name string, args ...string) *Process {
	t.Helper()
	return Launch(t, "", env, append([]string{Binary(t, name)}, args...)...)
}

// Start starts a process that has ended. The flags are for this run only.
func (p *Process) Start(t testing.TB, flags ...string) {
	t.Helper()
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	Must(t, err)
	defer log.Close()
	cmd := exec.Command(p.program, slices.Concat(flags, p.Args)...)
	cmd.Dir = p.dir
	cmd.Env = p.env
	cmd.Stdout = log
	cmd.Stderr = log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that Kill reaches its workers
	Must(t, cmd.Start())
	p.cmd = cmd
}

// Signal sends a signal, and does not wait for its effect.
func (p *Process) Signal(t testing.TB, signal os.Signal) {
	t.Helper()
	Must(t, p.cmd.Process.Signal(signal))
}

// Stop ends the process as a service manager does. It must exit without an error.
func (p *Process) Stop(t testing.TB) {
	t.Helper()
	p.Signal(t, syscall.SIGTERM)
	Must(t, p.cmd.Wait())
}

// Kill ends the process and its children like a crash.
func (p *Process) Kill(t testing.TB) {
	t.Helper()
	if !p.Running() {
		t.Fatalf("%s was already stopped", p.program)
	}
	_ = syscall.Kill(-p.PID(), syscall.SIGKILL) // it may have exited by itself
	_ = p.cmd.Wait()                            // it reports the signal
}

// Running reports whether neither Stop nor Kill has ended the last run.
func (p *Process) Running() bool { return p.cmd.ProcessState == nil }

// PID returns the process id of the last run.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Log returns what all runs have printed.
func (p *Process) Log(t testing.TB) string {
	t.Helper()
	return Read(t, p.log)
}

// Output runs a command to its end. The error has all that it has printed.
func Output(cmd *exec.Cmd) (stdout, stderr []byte, err error) {
	var problems bytes.Buffer
	cmd.Stderr = &problems
	stdout, err = cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s%s", strings.Join(cmd.Args, " "), err, stdout, &problems)
	}
	return stdout, problems.Bytes(), err
}

// Run runs a command in a directory to its end. It must succeed.
func Run(t testing.TB, dir string, command ...string) {
	t.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir = dir
	_, _, err := Output(cmd)
	Must(t, err)
}
