package agentbench

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

// process is a system in a process of its own.
type process struct {
	cmd   *exec.Cmd
	stdin io.Closer
	ports
	ends bool     // the process ends when stdin is closed
	held []func() // each frees something that the process needs until it has ended
}

// ports are the addresses of a server, "" for those that it does not have.
type ports struct{ grpc, http, admin string }

// announce prints the line that start waits for.
func (p ports) announce(out io.Writer) { fmt.Fprintf(out, "%s,%s,%s\n", p.grpc, p.http, p.admin) }

// start runs this program again, as a server.
func start(r role) (*process, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find this program: %w", err)
	}
	cmd := exec.Command(self)
	cmd.Env = append(os.Environ(), r.environment()...)
	cmd.Stderr = os.Stderr
	// It has a process group of its own: an interrupt goes only to this process, which then stops
	// the server.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", r.system, err)
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", r.system, err)
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start %s: %w", r.system, err)
	}
	p := &process{cmd: cmd, stdin: stdin, ends: true}
	line, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start %s: exited before it was ready: %w", r.system, err), p.stop())
	}
	addrs := strings.Split(strings.TrimSuffix(line, "\n"), ",")
	if len(addrs) != 3 {
		return nil, errors.Join(fmt.Errorf("start %s: it printed %q instead of its addresses", r.system, line), p.stop())
	}
	p.ports = ports{grpc: addrs[0], http: addrs[1], admin: addrs[2]}
	return p, nil
}

// launch starts the command. If that fails, nothing is held any more.
func (p *process) launch() (err error) {
	p.stdin, err = p.cmd.StdinPipe()
	if err == nil {
		err = p.cmd.Start()
	}
	if err != nil {
		p.release()
	}
	return err
}

func (p *process) release() {
	for _, free := range p.held {
		free()
	}
}

// stop ends the process.
func (p *process) stop() error {
	defer p.release()
	force := time.AfterFunc(10*time.Second, func() { _ = p.cmd.Process.Kill() })
	defer force.Stop()
	_ = p.stdin.Close()
	if !p.ends {
		_ = p.cmd.Process.Signal(syscall.SIGTERM)
		_ = p.cmd.Wait() // a peer may end with any exit code
		return nil
	}
	if err := p.cmd.Wait(); err != nil {
		return fmt.Errorf("stop a server: %w", err)
	}
	return nil
}
