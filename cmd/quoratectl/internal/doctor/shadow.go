package doctor

import (
	"fmt"
	"slices"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkShadowMode names the agents in shadow mode. A whole region in it is a normal stage of a rollout, but a mixed
// region gets a warning, because its limits seem to be enforced and are not. It returns nil if no agent reports the
// mode.
func checkShadowMode(regions []*quoratev1.Region) []check {
	c := check{Check: "shadow mode", OK: true}
	var found []string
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
