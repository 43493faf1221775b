package agentbench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// programs says what runs the servers of a benchmark: see JobConfig.
type programs struct{ peer, binaries string }

// startBinary runs the quorate-agent in dir with the settings of agentConfig, and waits until it is ready.
func startBinary(ctx context.Context, dir string, r role) (*process, error) {
	if r.coordinator == "" {
		if err := adopt(ctx, r.redis); err != nil {
			return nil, err
		}
	}
	p := new(process)
	var unanswered string // for an agent without a coordinator, which must be given an address all the same
	for _, addr := range []*string{&p.grpc, &p.http, &p.admin, &unanswered} {
		port, err := redistest.HoldPort()
		if err != nil {
			p.release()
			return nil, fmt.Errorf("start quorate-agent: %w", err)
		}
		p.held = append(p.held, func() { port.Release() })
		*addr = port.Addr()
	}
	cfg := agentConfig(r)
	tokenFile, err := p.writeToken(cfg.ClientToken)
	if err != nil {
		p.release()
		return nil, fmt.Errorf("start quorate-agent: %w", err)
	}
	p.cmd = exec.Command(filepath.Join(dir, "quorate-agent"),
		"--region", cfg.Region, "--agent", cfg.Agent, "--coordinators", cmp.Or(r.coordinator, unanswered),
		"--redis", cfg.Redis, "--redis-timeout", cfg.RedisTimeout.String(), "--client-token-file", tokenFile,
		"--grpc-addr", p.grpc, "--http-addr", p.http, "--admin-addr", p.admin, "--log-level", "error")
	p.cmd.Env = []string{} // variables of this machine would be settings
	p.cmd.Stderr = os.Stderr
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := p.launch(); err != nil {
		return nil, fmt.Errorf("start quorate-agent: %w", err)
	}
	if err := awaitReady(ctx, p.admin); err != nil {
		return nil, errors.Join(fmt.Errorf("start quorate-agent: %w", err), p.stop())
	}
	return p, nil
}

// writeToken returns a file with a token, which is deleted when the process has ended.
func (p *process) writeToken(token string) (path string, err error) {
	dir, err := os.MkdirTemp("", "quorate-bench-")
	if err != nil {
		return "", err
	}
	p.held = append(p.held, func() { _ = os.RemoveAll(dir) })
	path = filepath.Join(dir, "token")
	return path, os.WriteFile(path, []byte(token), 0o600)
}

func awaitReady(ctx context.Context, admin string) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	for {
		_, err := get(ctx, admin, "/readyz")
		if err == nil {
			return nil
		}
		if pause(ctx, 50*time.Millisecond) != nil {
			return fmt.Errorf("it is not ready: %w", err)
		}
	}
}
