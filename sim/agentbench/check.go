package agentbench

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/sim/agentbench/internal/load"
)

// checkAnswers returns an error unless a system has answered as the rules of a workload demand.
func checkAnswers(system string, w Workload, got load.Answers) error {
	percent := func(a load.Answer) float64 { return 100 * float64(got.Count[a]) / float64(len(got.Took)) }
	switch denied := percent(load.Denied); {
	case system == Empty:
		return nil
	case got.Count[load.Unlimited] > 0:
		return fmt.Errorf("%.1f %% of the requests matched no limit", percent(load.Unlimited))
	case w.Denied && denied < 99, !w.Denied && denied > 0:
		return fmt.Errorf("%.1f %% of the requests were denied", denied)
	}
	return nil
}

// checkUsage returns an error if the peer's work was done by other processes than those that are measured.
func checkUsage(system string, w Workload, used usage) error {
	switch {
	case system != Peer:
	case used.server == 0:
		return errors.New("the peer's process used no CPU: does its script exec the server?")
	case used.redis.commands == 0 && !w.Denied: // it may remember denials
		return errors.New("the peer sent no command to $REDIS")
	}
	return nil
}

// checkDecisions returns an error if the agent with this admin address has ever decided by a
// fallback. Its replies do not show that. Other servers have no such address.
func checkDecisions(ctx context.Context, admin string) error {
	if admin == "" {
		return nil
	}
	text, err := metrics(ctx, admin)
	if err != nil {
		return err
	}
	decided := false
	for line := range strings.Lines(text) {
		decision := strings.HasPrefix(line, "quorate_decisions_total{")
		degraded := decision && strings.Contains(line, `reason="`+string(enforce.StoreDegraded)+`"`)
		unbounded := strings.HasPrefix(line, "quorate_unbounded_admissions_total{")
		if (degraded || unbounded) && !strings.HasSuffix(line, " 0\n") {
			return fmt.Errorf("the agent used a fallback (%s)", strings.TrimSpace(line))
		}
		decided = decided || decision
	}
	if !decided {
		return errors.New("the agent recorded no decisions")
	}
	return nil
}

// checkBooked returns an error unless the coordinators, where systems have one, have booked something.
func checkBooked(ctx context.Context, all systems) error {
	for _, s := range all {
		if s.world == nil {
			continue
		}
		if err := awaitBooking(ctx, s.world.Coordinator(0).AdminAddr()); err != nil {
			return err
		}
	}
	return nil
}

// awaitBooking waits until one of the coordinators at these admin addresses has booked usage. A short run can end
// before the agent's first report is due.
func awaitBooking(ctx context.Context, admins ...string) error {
	waiting, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	for {
		for _, admin := range admins {
			text, err := metrics(ctx, admin)
			if err != nil {
				return err
			}
			if sum(text, "quorate_budget_entries_booked_total", "") > 0 {
				return nil
			}
		}
		if pause(waiting, 50*time.Millisecond) != nil {
			return errors.New("the coordinators have booked nothing, so the budget results are invalid")
		}
	}
}
