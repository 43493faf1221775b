package doctor

import (
	"slices"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// checkOverload reports agents that are shedding load. It never reports success.
func checkOverload(regions []*quoratev1.Region) (all []check) {
	for _, kind := range []struct{ check, bottleneck, cause, advice string }{
		{"agent load", "agent", "agents lack CPU", "Add agents or CPU, or limit floods at the gateway"},
		{"redis load", "redis", "Redis cannot keep up",
			"Give Redis a dedicated core, or use Redis Cluster. More agents will not help"},
	} {
		var problems []string
		for _, r := range regions {
			if agents := sheddingAgents(r, kind.bottleneck); agents != "" {
				problems = append(problems, r.GetName()+" is shedding requests because its "+kind.cause+" ("+agents+")")
			}
		}
		if len(problems) > 0 {
			all = append(all, result(kind.check, "", problems, kind.advice))
		}
	}
	return all
}

func sheddingAgents(r *quoratev1.Region, bottleneck string) string {
	var names []string
	for name, reported := range r.GetOverloads() {
		if reported == bottleneck {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}
