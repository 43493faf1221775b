package agentbench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/quorate/quorate/sim/live"
)

// startCoordinator starts the cluster of the system onBudgets: one node, whose rules are Rules by the month.
func startCoordinator(ctx context.Context) (*live.World, error) {
	return live.Start(ctx, live.Options{
		Coordinators: 1, Regions: []live.RegionSpec{{Name: "here", Store: live.StoreNone}},
		Rules: strings.ReplaceAll(Rules, "unit: second", "unit: month"),
	})
}

// checkBooked returns an error unless the coordinator, if a system has one, has booked something.
func checkBooked(ctx context.Context, systems []*system) error {
	i := slices.IndexFunc(systems, func(s *system) bool { return s.world != nil })
	if i < 0 {
		return nil
	}
	c := systems[i].world.Coordinator(0)
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+c.AdminAddr()+"/metrics", nil)
	if err != nil {
		return fmt.Errorf("ask the coordinator: %w", err)
	}
	answer, err := http.DefaultClient.Do(req)
	if err != nil {
		return fmt.Errorf("ask the coordinator: %w", err)
	}
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		return fmt.Errorf("ask the coordinator: %w", err)
	}
	if _, booked, _ := strings.Cut(string(text), "\nquorate_budget_entries_booked_total "); booked == "" || booked[0] == '0' {
		return errors.New("the coordinator has booked nothing, so the figures of budgets would mean something else")
	}
	return nil
}
