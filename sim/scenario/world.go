package scenario

import (
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/plan"
)

const (
	// maxDriftPPM keeps any two clocks within the 1 % that the Bound needs.
	maxDriftPPM = 4_950
	maxAgents   = 100
)

func (r *reader) regions(f field, p *plan.Plan) {
	for _, item := range r.list(f, "region") {
		one := plan.Region{Weight: 1, Agents: 1}
		if item.Value.Kind == yaml.ScalarNode {
			one.Name = text(item)
		} else {
			there := r.mapping(item, keys{
				"name":   func(f field) { one.Name = text(f) },
				"weight": func(f field) { one.Weight = whole(f, 0, quota.MaxWeight) },
				"agents": func(f field) { one.Agents = int(whole(f, 1, maxAgents)) },
			})
			if _, ok := there["name"]; !ok && there != nil {
				item.Problem("`name` of the region is missing")
			}
		}
		if one.Name != "" && slices.Contains(names(p), one.Name) {
			item.Problem("there are two regions `%s`", one.Name)
			continue
		}
		p.Regions = append(p.Regions, one)
	}
}

func names(p *plan.Plan) (all []string) {
	for _, r := range p.Regions {
		all = append(all, r.Name)
	}
	return all
}

// region reads the name of an existing region.
func (r *reader) region(f field, p *plan.Plan) string { return word(f, names(p)) }

func (r *reader) faults(f field, p *plan.Plan) {
	all := &p.Faults
	there := r.mapping(f, keys{
		"elections": r.micros(&all.Elections), "loyal": r.part(&all.Loyal), "partitions": r.micros(&all.Partitions), "resets": r.micros(&all.Resets),
		"outages": r.micros(&all.Outages), "frozen": r.part(&all.Frozen), "lost_replies": r.part(&all.LostReplies),
		"kills": r.micros(&all.Kills), "steps": r.micros(&all.Steps), "edits": r.micros(&all.Edits), "limits": r.micros(&all.Limits), "nonsense": r.part(&all.Nonsense),
	})
	if frozen, ok := there["frozen"]; ok && all.Outages == 0 && all.Frozen > 0 {
		frozen.KeyProblem("`frozen` requires `outages`: it is the fraction of them in which the clock stops")
	}
}

// kinds are the events. The value is true if they need a region.
var kinds = map[plan.Kind]bool{
	plan.Elect: false, plan.Edit: false, plan.Raise: false, plan.Expire: false,
	plan.Cut: true, plan.Mend: true, plan.Reset: true, plan.Outage: true, plan.Back: true,
	plan.Kill: true, plan.Join: true,
}

func (r *reader) events(f field, p *plan.Plan) {
	var words []string
	for _, k := range slices.Sorted(maps.Keys(kinds)) {
		words = append(words, string(k))
	}
	for _, item := range f.List() {
		var e plan.Event
		there := r.mapping(item, keys{
			"at":     func(f field) { e.At = p.Start + duration(f) },
			"do":     func(f field) { e.Kind = plan.Kind(word(f, words)) },
			"region": func(f field) { e.Region = r.region(f, p) },
		})
		if there == nil {
			continue
		}
		at, timed := there["at"]
		end := p.Duration
		if p.Heal > 0 {
			end = p.Heal
		}
		region, placed := there["region"]
		switch _, named := there["do"]; {
		case !timed:
			item.Problem("`at` of the event is missing")
		case e.At >= end:
			at.Problem("the event is at %s, but nothing happens after %v", at.Value.Value, (end - p.Start).Duration())
		case !named:
			item.Problem("`do` of the event is missing")
		case e.Kind != "" && kinds[e.Kind] && !placed:
			item.Problem("`region` is missing; it is required for %s", e.Kind)
		case e.Kind != "" && !kinds[e.Kind] && placed:
			region.KeyProblem("`%s` does not take a region", e.Kind)
		}
		p.Events = append(p.Events, e)
	}
}
