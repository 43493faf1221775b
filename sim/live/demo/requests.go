package demo

import (
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/workload"
)

// The regions.
const frankfurt, tokyo, virginia = "Frankfurt", "Tokyo", "Virginia"

const domain = "demo"

// rules is the rule document of the demo. The first limit is the one that is audited.
func (o Options) rules() string { return o.rulesWith(monthly) }

// rulesWith is rules with another monthly budget.
func (o Options) rulesWith(budget int) string {
	return fmt.Sprintf(`domain: %s
descriptors:
  - key: api
    value: public
    rate_limit: {name: Public API, unit: second, requests_per_unit: %d, quota: {burst: %d}}
  - key: key_name
    rate_limit: {name: Per API key, unit: second, requests_per_unit: 20}
  - key: address
    rate_limit: {name: Logins, unit: minute, requests_per_unit: 5}
  - key: email
    hash_value: true
    rate_limit: {name: Password resets, unit: hour, requests_per_unit: 10}
  - key: team
    rate_limit: {name: Exports, unit: day, requests_per_unit: 200, quota: {algorithm: token_bucket}}
  - key: customer
    rate_limit: {name: Monthly plan, unit: month, requests_per_unit: %d, quota: {algorithm: fixed_window}}
  - key: project
    rate_limit: {name: Daily plan, unit: day, requests_per_unit: 1000, quota: {algorithm: fixed_window, starts: %q}}
`, domain, o.Rate, o.Burst, budget, o.dayEnds.UTC().Format(time.TimeOnly)) + visitorRule + twinRules + plans
}

// public is what the audited limit counts.
var public = live.Identity{Domain: domain, Entries: []rules.Entry{{Key: "api", Value: "public"}}}

// others are the requests for other limits, so that the lists are not empty.
var others = []struct {
	region, key, value string
	perSecond          float64
}{
	{virginia, "key_name", "acme", 18}, {frankfurt, "key_name", "acme", 7}, {tokyo, "key_name", "acme", 2},
	{frankfurt, "key_name", "northwind", 9}, {virginia, "key_name", "northwind", 5},
	{tokyo, "key_name", "lumen", 7}, {virginia, "key_name", "globex", 2},
	{tokyo, "address", "203.0.113.7", 0.6}, {frankfurt, "address", "198.51.100.24", 0.02},
	{virginia, "email", "mira@example.com", 0.05}, {frankfurt, "team", "search", 1}, {virginia, "team", "support", 0.2},
	{virginia, "customer", "contoso", 4}, {frankfurt, "customer", "contoso", 2}, {virginia, "customer", "fabrikam", 3},
	{tokyo, "customer", "tailspin", 0.2}, {frankfurt, "project", "atlas", 1}, {virginia, "project", "atlas", 2},
}

// The seconds of the story between which the crowd is in Tokyo.
const crowdComes, crowdIsGone = 67, 84

// crowded reports whether the crowd is there at a time since the load began.
func crowded(o Options, at time.Duration) bool {
	second := float64(at%o.cycle()) / float64(o.cycle()) * story.Seconds()
	return crowdComes <= second && second < crowdIsGone
}

// point is the demand at a second of the story, as a part of the limit.
type point struct{ at, demand float64 }

// demand returns the demand for the audited limit in each region. It moves from Frankfurt to Virginia, and later a
// crowd comes to Tokyo. Together it is below the limit, except for the crowd.
func demand(o Options) map[string]workload.Curve {
	curve := func(points ...point) workload.Curve {
		c := workload.Curve{Period: o.cycle()}
		for _, p := range points {
			c.Points = append(c.Points, workload.Point{
				At: time.Duration(p.at / 90 * float64(o.cycle())), PerSecond: p.demand * float64(o.Rate),
			})
		}
		return c
	}
	return map[string]workload.Curve{
		frankfurt: curve(point{0, .41}, point{6, .41}, point{20, .19}, point{62, .20}, point{82, .36}, point{90, .41}),
		virginia:  curve(point{0, .24}, point{6, .24}, point{20, .54}, point{58, .54}, point{66, .33}, point{90, .24}),
		tokyo:     curve(point{0, .13}, point{crowdComes, .13}, point{71, .92}, point{79, .88}, point{crowdIsGone, .16}, point{90, .13}),
	}
}

// load starts all requests.
func load(world *live.World, o Options, track *live.Track) (all []*live.Load, err error) {
	start := func(spec live.LoadSpec) {
		l, failed := world.Load(spec)
		if failed != nil {
			err = failed
			return
		}
		all = append(all, l)
	}
	curves := demand(o)
	for _, r := range world.Regions() {
		start(live.LoadSpec{Region: r.Name, Track: track, Demand: curves[r.Name]})
	}
	tracks := map[string]*live.Track{}
	for _, r := range others {
		id := live.Identity{Domain: domain, Entries: []rules.Entry{{Key: r.key, Value: r.value}}}
		if tracks[r.value] == nil {
			tracks[r.value] = world.Track(id, quota.Capacity{Rate: quota.Rate{Per: quota.Second}})
		}
		start(live.LoadSpec{Region: r.region, Track: tracks[r.value], Demand: workload.Steady(r.perSecond)})
	}
	return all, err
}
