package doctor

import (
	"maps"
	"slices"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkSettings warns of agents that would decide the same request differently. It returns nil if all agree.
func checkSettings(agents []*quoratev1.AgentSettings) []check {
	bySetting := map[string]findings{}
	for _, a := range agents {
		for name, value := range a.GetSettings() {
			if bySetting[name] == nil {
				bySetting[name] = findings{}
			}
			bySetting[name].add(agentName(a.GetRegion(), a.GetAgent()), name+" is "+value)
		}
	}
	var names, details []string
	for _, name := range slices.Sorted(maps.Keys(bySetting)) {
		if values := bySetting[name]; len(values) > 1 {
			names = append(names, name)
			details = append(details, values.lines()...)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []check{{
		Check: "settings", OK: true, Details: details,
		Found:  "agents can decide the same request differently, because they differ in " + strings.Join(names, ", "),
		Advice: "Give all agents the same values, and restart those that you have changed",
	}}
}
