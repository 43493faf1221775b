package live

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health/grpc_health_v1"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// flagged is the spec of a node that a released binary can run. All releases must know the flags.
type flagged interface{ flags() []string }

func (s coordinatorSpec) flags() []string {
	var regions []string
	for _, name := range slices.Sorted(maps.Keys(s.Regions)) {
		regions = append(regions, fmt.Sprintf("%s=%d", name, s.Regions[name]))
	}
	flags := []string{
		"--node", s.Node, "--data-dir", s.DataDir, "--initial-cluster", s.InitialCluster, "--regions", strings.Join(regions, ","),
		"--raft-addr", s.RaftAddr, "--grpc-addr", s.GRPCAddr, "--admin-addr", s.AdminAddr,
	}
	for name, d := range map[string]time.Duration{"heartbeat": s.Raft.Heartbeat, "apply": s.Raft.Apply, "stall": s.Raft.Stall} {
		if d != 0 {
			flags = append(flags, "--raft-"+name, d.String())
		}
	}
	return flags
}

func (s agentSpec) flags() []string {
	return []string{
		"--region", s.Region, "--agent", s.Agent, "--coordinators", strings.Join(s.Coordinators, ","), "--redis", s.Redis,
		"--grpc-addr", s.GRPCAddr, "--http-addr", s.HTTPAddr, "--admin-addr", s.AdminAddr,
		"--drain-delay", s.DrainDelay.String(), "--redis-timeout", cmp.Or(s.RedisTimeout, defaultRedisTimeout).String(),
	}
}

// binary returns the command that runs the node from the directory p.binaries.
func (p *process) binary(spec flagged) *exec.Cmd {
	cmd := exec.Command(filepath.Join(p.binaries, "quorate-"+p.role), spec.flags()...)
	cmd.Env = []string{} // variables of this machine would be settings
	return cmd
}

// beyondFlags reports whether o asks for something that only this program's own nodes can do.
func (o Options) beyondFlags() bool {
	delayed := o.Delay != (netproxy.Delay{}) || o.RaftDelay != (netproxy.Delay{})
	hasOwnTiming := o.Timing != (quota.Timing{}) && o.Timing != quota.DefaultTiming()
	return delayed || o.DriftPPM != 0 || hasOwnTiming || o.ClientToken != ""
}

// replace stops the process and starts it from the directory binaries.
func (p *process) replace(binaries string) error {
	if err := p.stop(stopGrace); err != nil {
		return err
	}
	p.install(binaries)
	return p.start()
}

func (p *process) install(binaries string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.binaries = binaries
}

// Install makes all coordinators and agents run from other binaries when they restart: see Options.Binaries.
func (w *World) Install(binaries string) {
	for _, c := range w.Coordinators() {
		c.process.install(binaries)
	}
	for _, r := range w.Regions() {
		for _, a := range r.Agents {
			a.process.install(binaries)
		}
	}
}

// ReplaceCoordinator shuts a node down and starts it with its data from other binaries: see
// Options.Binaries. It returns when the node and a leader are ready.
func (w *World) ReplaceCoordinator(ctx context.Context, c *Coordinator, binaries string) error {
	if err := c.process.replace(binaries); err != nil {
		return err
	}
	if err := w.await(ctx, c.Name+" ready", func(ctx context.Context) error {
		status, err := c.Status(ctx)
		if err == nil && !status.GetReady() {
			return fmt.Errorf("%s is a %s, and not ready", c.Name, status.GetRole())
		}
		return err
	}); err != nil {
		return err
	}
	_, err := w.AwaitLeader(ctx)
	return err
}

// ReplaceAgent shuts an agent down and starts it from other binaries: see Options.Binaries. Like a
// load balancer, loads send their requests to the region's other agents until it is ready.
func (w *World) ReplaceAgent(ctx context.Context, a *Agent, binaries string) error {
	a.rotation.Lock()
	defer a.rotation.Unlock()
	if err := a.process.replace(binaries); err != nil {
		return err
	}
	return w.await(ctx, a.Name+" ready", func(ctx context.Context) error {
		if err := a.Ready(ctx); err != nil {
			return err
		}
		// The connection of the loads must be back, too.
		_, err := grpc_health_v1.NewHealthClient(a.conn).Check(ctx, &grpc_health_v1.HealthCheckRequest{}, grpc.WaitForReady(true))
		return err
	})
}
