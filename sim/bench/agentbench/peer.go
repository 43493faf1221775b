package agentbench

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

var errPeerSilent = errors.New("start peer: nothing is listening")

// startPeer runs the shell command of another RLS server, with these variables:
//
//	REDIS       host:port of its Redis, or those of all primaries with commas between them
//	REDIS_TYPE  single or cluster
//	PORT        the gRPC port, which it must open within ten seconds
//	HTTP_PORT   a free port, in case it must serve HTTP too
//	PEER_RULES  a directory whose ratelimit/config has the benchmark's rules, as envoyproxy/ratelimit reads them
func startPeer(command string, redis nodes) (*process, error) {
	grpcPort, err := redistest.HoldPort()
	if err != nil {
		return nil, fmt.Errorf("start peer: %w", err)
	}
	defer grpcPort.Release()
	httpPort, err := redistest.HoldPort()
	if err != nil {
		return nil, fmt.Errorf("start peer: %w", err)
	}
	defer httpPort.Release()
	var addrs []string
	for _, s := range redis {
		addrs = append(addrs, s.Addr())
	}
	kind := "single"
	if len(redis) > 1 {
		kind = "cluster"
	}
	rules, err := writePeerRules()
	if err != nil {
		return nil, fmt.Errorf("start peer: %w", err)
	}
	// With exec the server replaces the shell, so that its CPU time can be read.
	cmd := exec.Command("sh", "-c", "exec "+command)
	cmd.Env = append(os.Environ(), "REDIS="+strings.Join(addrs, ","), "REDIS_TYPE="+kind,
		"PORT="+strconv.Itoa(grpcPort.Number), "HTTP_PORT="+strconv.Itoa(httpPort.Number), "PEER_RULES="+rules)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	p := &process{cmd: cmd, ports: ports{grpc: grpcPort.Addr()}}
	p.held = append(p.held, func() { _ = os.RemoveAll(rules) })
	if err := p.launch(); err != nil {
		return nil, fmt.Errorf("start peer: %w", err)
	}
	if !opens(p.grpc, 10*time.Second) {
		return nil, errors.Join(fmt.Errorf("%w at %s: does %q listen on $PORT?", errPeerSilent, p.grpc, command), p.stop())
	}
	return p, nil
}

// writePeerRules returns a new directory for $PEER_RULES.
func writePeerRules() (string, error) {
	root, err := os.MkdirTemp("", "quorate-peer-")
	if err != nil {
		return "", err
	}
	dir := filepath.Join(root, "ratelimit", "config")
	err = os.MkdirAll(dir, 0o755)
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "bench.yaml"), []byte(peerRules+steadyRules(strict)), 0o644)
	}
	if err != nil {
		return "", errors.Join(err, os.RemoveAll(root))
	}
	return root, nil
}

// opens reports whether something listens at addr within patience.
func opens(addr string, patience time.Duration) bool {
	const pause = 50 * time.Millisecond
	for range patience / pause {
		if c, err := net.DialTimeout("tcp", addr, time.Second); err == nil {
			_ = c.Close()
			return true
		}
		time.Sleep(pause)
	}
	return false
}
