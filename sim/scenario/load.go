package scenario

import (
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/workload"
)

// group is one item of keys: count keys of the plan, beginning with first.
type group struct {
	name         string
	first, count int
}

func (r *reader) loads(f field, p *plan.Plan, groups []group) (all []plan.Load) {
	if f.IsNull() {
		f.Want("a list of loads")
	}
	for _, item := range f.List() {
		all = append(all, r.load(item, p, groups)...)
	}
	return all
}

// goOn returns the default final load: steady, with the demand at the time of healing.
func goOn(p *plan.Plan) (final []plan.Load) {
	for _, l := range p.Load {
		l.Curve = workload.Steady(l.Curve.At((p.Heal - p.Start).Duration()))
		final = append(final, l)
	}
	return final
}

// demands are the keys that describe the demand of a load. Each load has one.
var demands = []string{"steady", "step", "flash", "burst", "follow_the_sun", "points"}

// load reads one item: a load for each of its regions and keys.
func (r *reader) load(f field, p *plan.Plan, groups []group) (all []plan.Load) {
	regions, asked := names(p), groups
	one := plan.Load{Cost: 1}
	var curve func(regions int) []workload.Curve // one for all, or one for each
	there := r.mapping(f, keys{
		"region": func(f field) { regions = r.some(f, names(p)) },
		"key": func(f field) {
			var known []string
			for _, g := range groups {
				known = append(known, g.name)
			}
			chosen := r.some(f, known)
			asked = slices.DeleteFunc(slices.Clone(groups), func(g group) bool { return !slices.Contains(chosen, g.name) })
		},
		"cost": func(f field) { one.Cost, one.MostCost = r.cost(f) },
		"afterwards": func(f field) {
			one.Afterwards = plan.Afterwards(word(f, []string{string(plan.Refund), string(plan.Settle)}))
		},
		"in_a_row":       func(f field) { one.InARow = int(whole(f, 1, mostDemand)) },
		"pause":          r.micros(&one.Pause),
		"steady":         func(f field) { curve = r.steady(f) },
		"step":           func(f field) { curve = r.step(f) },
		"flash":          func(f field) { curve = r.flash(f) },
		"burst":          func(f field) { curve = r.burst(f) },
		"follow_the_sun": func(f field) { curve = r.sun(f) },
		"points":         func(f field) { curve = r.points(f) },
		"every":          func(field) {},
	})
	said := 0
	for _, name := range demands {
		if _, ok := there[name]; ok {
			said++
		}
	}
	if there != nil && said != 1 {
		f.Problem("a load needs exactly one of steady, step, flash, burst, follow_the_sun and points; got %d", said)
	}
	if pause, ok := there["pause"]; ok && one.InARow < 2 {
		pause.KeyProblem("`pause` is the time between two requests of one caller: set `in_a_row` to 2 or more")
	}
	if curve == nil {
		return nil
	}
	curves := curve(len(regions))
	if every, ok := there["every"]; ok {
		r.every(every, there, curves)
	}
	for i, region := range regions {
		for _, g := range asked {
			l := one
			l.Region, l.Key, l.Curve = region, g.first, curves[i%len(curves)]
			if l.Curve.Requests > 0 { // each key has its own
				for range g.count {
					all = append(all, l)
					l.Key++
				}
				continue
			}
			if g.count > 1 {
				l.Keys = g.count
			}
			all = append(all, l)
		}
	}
	return all
}

// some reads one of the known words, or a list of them.
func (r *reader) some(f field, known []string) (chosen []string) {
	if f.Value.Kind != yaml.SequenceNode {
		return []string{word(f, known)}
	}
	for _, item := range f.List() {
		chosen = append(chosen, word(item, known))
	}
	return chosen
}

func (r *reader) cost(f field) (least, most uint32) {
	const limit = 1 << 30
	if f.Value.Kind != yaml.SequenceNode {
		return uint32(whole(f, 1, limit)), 0
	}
	items := f.List()
	if len(items) != 2 {
		f.Want("one number, or [min, max]")
		return 1, 0
	}
	least = uint32(whole(items[0], 1, limit))
	return least, uint32(whole(items[1], uint64(least), limit))
}

// every sets the period of curves.
func (r *reader) every(f field, there map[string]field, curves []workload.Curve) {
	period := duration(f)
	_, flash := there["flash"]
	_, points := there["points"]
	if !flash && !points {
		f.KeyProblem("`every` repeats flash and points only")
		return
	}
	for i := range curves {
		curves[i].Period = period.Duration()
		if err := curves[i].Validate(); err != nil {
			f.Problem("%v", err)
		}
	}
}

// parts reads a mapping in which all known keys are required.
func (r *reader) parts(f field, known keys) bool {
	there := r.mapping(f, known)
	if there == nil {
		return false
	}
	for _, name := range slices.Sorted(maps.Keys(known)) {
		if _, ok := there[name]; !ok {
			f.Problem("%s needs `%s`", f, name)
		}
	}
	return true
}

func same(c workload.Curve) func(int) []workload.Curve {
	return func(int) []workload.Curve { return []workload.Curve{c} }
}

func (r *reader) steady(f field) func(int) []workload.Curve {
	return same(workload.Steady(perSecond(f)))
}

func (r *reader) rate(to *float64) func(field) { return func(f field) { *to = perSecond(f) } }

func (r *reader) step(f field) func(int) []workload.Curve {
	var from, to float64
	var at quota.Micros
	r.parts(f, keys{"from": r.rate(&from), "to": r.rate(&to), "at": r.micros(&at)})
	return same(workload.Step(from, to, at.Duration()))
}

func (r *reader) flash(f field) func(int) []workload.Curve {
	var base, peak float64
	var at, length quota.Micros
	r.parts(f, keys{"base": r.rate(&base), "peak": r.rate(&peak), "at": r.micros(&at), "for": r.micros(&length)})
	return same(workload.Flash(base, peak, at.Duration(), length.Duration()))
}

func (r *reader) burst(f field) func(int) []workload.Curve {
	requests := int64(1)
	at, length := quota.Micros(0), quota.Second
	r.parts(f, keys{
		"requests": func(f field) { requests = whole(f, 1, mostDemand) },
		"at":       r.micros(&at),
		"for": func(f field) {
			if length = duration(f); length == 0 {
				f.Want("greater than zero")
				length = 1
			}
		},
	})
	return same(workload.Burst(int(requests), at.Duration(), length.Duration()))
}

func (r *reader) sun(f field) func(int) []workload.Curve {
	var night, noon float64
	var day quota.Micros
	there := r.parts(f, keys{"night": r.rate(&night), "noon": r.rate(&noon), "day": r.micros(&day)})
	if there && day == 0 {
		f.Problem("`day` must be greater than zero")
		day = 1
	}
	return func(regions int) []workload.Curve { return workload.FollowTheSun(regions, night, noon, day.Duration()) }
}

func (r *reader) points(f field) func(int) []workload.Curve {
	var c workload.Curve
	for _, item := range r.list(f, "[time, demand]") {
		if item.Value.Kind != yaml.SequenceNode || len(item.Value.Content) != 2 {
			item.Want("[time, demand] like [5s, 50]")
			continue
		}
		pair := item.List()
		c.Points = append(c.Points, workload.Point{At: duration(pair[0]).Duration(), PerSecond: perSecond(pair[1])})
	}
	if err := c.Validate(); err != nil {
		f.Problem("%v", err)
	}
	return same(c)
}
