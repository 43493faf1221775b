package doctor

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/limitview"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkShadowMode names the domains and the agents in shadow mode. That is a normal stage of a rollout. But a region
// in which only some agents have the setting gets a warning, because its limits seem to be enforced and are not. It
// returns nil if nothing is in shadow mode.
func checkShadowMode(regions []*quoratev1.Region, switches ...*quoratev1.ShadowSwitch) []check {
	c := check{Check: "shadow mode", OK: true}
	var found []string
	for _, s := range limitview.ToShadowList(switches).Switches {
		found = append(found, fmt.Sprintf("the limits of %s deny nobody %s", s.Domain, s.Extent()))
	}
	for _, r := range regions {
		shadow := r.GetShadowAgents()
		if len(shadow) == 0 {
			continue
		}
		names := strings.Join(shadow, ", ")
		enforces := func(agent string) bool { return !slices.Contains(shadow, agent) }
		if !slices.ContainsFunc(r.GetAgents(), enforces) {
			found = append(found, fmt.Sprintf("%s denies nothing, because all its agents are in shadow mode (%s)",
				r.GetName(), names))
			continue
		}
		found = append(found, fmt.Sprintf("%s admits requests over its limits, because some of its agents are in "+
			"shadow mode (%s)", r.GetName(), names))
		c.Advice = "To finish the rollout, restart them without shadow_mode"
	}
	if len(found) == 0 {
		return nil
	}
	c.Found = strings.Join(found, "; ")
	return []check{c}
}
