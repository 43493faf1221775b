package agentbench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

// profile puts the load of a plan on the deployment. It writes CPU profiles of one agent and of the leader into dir,
// as real-job.agent.pprof and real-job.coordinator.pprof.
func (d *deployment) profile(ctx context.Context, plan load.Plan, dir, job string) error {
	admins := map[string]string{"agent": d.servers[0].server.admin}
	if d.world != nil {
		leader, err := d.world.AwaitLeader(ctx)
		if err != nil {
			return err
		}
		admins["coordinator"] = leader.AdminAddr()
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("write profiles: %w", err)
	}
	if err := d.leadIn(ctx, plan); err != nil {
		return err
	}
	seconds := int(math.Ceil(plan.Time.Seconds())) // the route takes whole ones
	plan.Time = time.Duration(seconds) * time.Second
	written := make(chan error, len(admins))
	for role, admin := range admins {
		file := filepath.Join(dir, strings.ReplaceAll(job, " ", "-")+"."+role+".pprof")
		go func() { written <- saveProfile(ctx, admin, seconds, file) }()
	}
	_, err := load.Run(ctx, d, plan)
	for range admins {
		err = errors.Join(err, <-written)
	}
	return errors.Join(err, d.settle(ctx))
}

func saveProfile(ctx context.Context, admin string, seconds int, file string) error {
	data, err := get(ctx, admin, fmt.Sprintf("/debug/pprof/profile?seconds=%d", seconds))
	if err != nil {
		return err
	}
	if err := os.WriteFile(file, data, 0o644); err != nil {
		return fmt.Errorf("write profile: %w", err)
	}
	return nil
}
