package agentbench

import (
	"context"
	"errors"
	"time"
)

// checkUsage returns an error if the peer's work was done by other processes than those that are measured.
func checkUsage(system string, used usage) error {
	switch {
	case system != Peer:
	case used.server == 0:
		return errors.New("the peer's process used no CPU: does its script exec the server?")
	case used.redis.commands == 0:
		return errors.New("the peer sent no command to $REDIS")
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
