package live

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"
)

// process is one node: this program, started again with a role, or the binary of that role. All its
// restarts append to one log file.
type process struct {
	role string
	name string
	spec any // what the role's main needs, as JSON
	log  string
	// group is the process group that it joins, 0 for a new one.
	group int
	// binaries is the directory of its binary, "" for this program. It changes under mu.
	binaries string

	mu    sync.Mutex
	cmd   *exec.Cmd
	stdin io.WriteCloser
	done  chan struct{} // closed when the process has been waited for
	err   error         // how it ended; read after done
	asked bool          // the World has asked the process to end
	may   bool          // it may end by itself, because of a fault
}

// ErrDied means that a node has ended by itself.
var ErrDied = errors.New("node exited unexpectedly")

var (
	errRunning    = errors.New("process is already running")
	errNotRunning = errors.New("process is not running")
)

// start runs the process. Its standard input gets the spec and then stays open. When it closes, the
// child knows that its parent has ended.
func (p *process) start() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.alive() {
		return fmt.Errorf("start %s: %w", p.name, errRunning)
	}
	spec, err := json.Marshal(p.spec)
	if err != nil {
		return fmt.Errorf("start %s: encode its configuration: %w", p.name, err)
	}
	cmd, err := p.command()
	if err != nil {
		return err
	}
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	if err != nil {
		return fmt.Errorf("start %s: open its log: %w", p.name, err)
	}
	defer func() { _ = log.Close() }() // the child has its own descriptor
	cmd.Stdout, cmd.Stderr = log, log
	// Do not join the parent's group: Ctrl-C is only for the parent, which shuts its children down.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: p.group}
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return fmt.Errorf("start %s: %w", p.name, err)
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", p.name, err)
	}
	done := make(chan struct{})
	p.cmd, p.stdin, p.done, p.asked = cmd, stdin, done, false
	go func() {
		p.err = cmd.Wait()
		close(done)
	}()
	if _, err := stdin.Write(append(spec, '\n')); err != nil {
		_ = cmd.Process.Kill() // it has probably ended already
		<-done
		return fmt.Errorf("start %s: hand over its configuration: %w", p.name, err)
	}
	return nil
}

// command returns what runs the node. The caller holds p.mu.
func (p *process) command() (*exec.Cmd, error) {
	if spec, ok := p.spec.(flagged); ok && p.binaries != "" {
		return p.binary(spec), nil
	}
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("start %s: find this program: %w", p.name, err)
	}
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), roleVariable+"="+p.role)
	return cmd, nil
}

// alive reports whether the process runs or is suspended. The caller holds p.mu.
func (p *process) alive() bool {
	if p.cmd == nil {
		return false
	}
	select {
	case <-p.done:
		return false
	default:
		return true
	}
}

// pid returns the id of the running process, 0 if there is none.
func (p *process) pid() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.alive() {
		return 0
	}
	return p.cmd.Process.Pid
}

func (p *process) running() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.alive()
}

// signal sends a signal to a running process.
func (p *process) signal(s os.Signal) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.alive() {
		return fmt.Errorf("signal %s: %w", p.name, errNotRunning)
	}
	p.asked = p.asked || s == syscall.SIGKILL || s == syscall.SIGTERM
	if err := p.cmd.Process.Signal(s); err != nil {
		return fmt.Errorf("signal %s: %w", p.name, err)
	}
	return nil
}

// tell sends a running process a message, as JSON.
func (p *process) tell(message any) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.alive() {
		return fmt.Errorf("tell %s: %w", p.name, errNotRunning)
	}
	if err := json.NewEncoder(p.stdin).Encode(message); err != nil {
		return fmt.Errorf("tell %s: %w", p.name, err)
	}
	return nil
}

// kill ends the process at once and waits for its end. It does nothing if the process does not run.
func (p *process) kill() {
	if p.signal(syscall.SIGKILL) == nil {
		<-p.done
	}
}

// stop sends SIGTERM to the process, and kills it if it still runs after the grace. It returns an
// error if the process failed.
func (p *process) stop(grace time.Duration) error {
	if p.signal(syscall.SIGTERM) != nil {
		return nil
	}
	timer := time.NewTimer(grace)
	defer timer.Stop()
	select {
	case <-p.done:
	case <-timer.C:
		p.kill()
		return fmt.Errorf("stop %s: did not exit within %v, killed", p.name, grace)
	}
	if p.err != nil && !p.terminated() {
		return fmt.Errorf("stop %s: %w\n%s", p.name, p.err, p.tail())
	}
	return nil
}

// terminated reports whether SIGTERM itself has ended the process: one that has just started does
// not handle the signal yet.
func (p *process) terminated() bool {
	var exit *exec.ExitError
	if !errors.As(p.err, &exit) {
		return false
	}
	status, ok := exit.Sys().(syscall.WaitStatus)
	return ok && status.Signaled() && status.Signal() == syscall.SIGTERM
}

// died returns an error if the process has ended by itself.
func (p *process) died() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.cmd == nil || p.alive() || p.asked || p.may {
		return nil
	}
	how := "exit status 0"
	if p.err != nil {
		how = p.err.Error()
	}
	return fmt.Errorf("%w: %s: %s\n%s", ErrDied, p.name, how, p.tail())
}

// mayEnd sets whether the process may end by itself without an error from died.
func (p *process) mayEnd(may bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.may = may
}

// tail returns the end of the log, for error messages.
func (p *process) tail() string {
	const most = 2000
	data, err := os.ReadFile(p.log)
	if err != nil {
		return fmt.Sprintf("(its log cannot be read: %v)", err)
	}
	if len(data) > most {
		data = data[len(data)-most:]
		if _, rest, ok := bytes.Cut(data, []byte("\n")); ok {
			data = rest
		}
	}
	return string(bytes.TrimSpace(data))
}
