package demo

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/live"
)

// frame is the data of one line.
type frame struct {
	elapsed  time.Duration
	limit    quota.Capacity
	sight    live.Sight
	rows     []row // one per region
	total    row
	visitors VisitorSummary
	failover FailoverSummary
	events   []Event
}

// row is one region's figures, per second over the last second.
type row struct {
	name                            string
	demand, lease, admitted, denied float64
	failed                          float64
	cut                             bool
	movedTo                         string // the region that has its traffic while it is down
}

// fault says what is wrong with a region that is cut.
func (r row) fault() string {
	if r.movedTo != "" {
		return "down, moved to " + r.movedTo
	}
	return "cut off"
}

// camera takes frames. It keeps the tallies of the last second, so that rates are always measured
// over a second.
type camera struct {
	options  Options
	world    *live.World
	track    *live.Track
	watch    *live.Watch
	script   *script
	visitors *visitors
	twins    *twins
	page     string
	past     []live.Tally
}

// span is the time over which rates are measured.
const span = quota.Second

func (c *camera) take() frame {
	now := c.track.Tally()
	for len(c.past) > 1 && now.At-c.past[1].At >= span {
		c.past = c.past[1:]
	}
	before := live.Tally{At: now.At - span}
	if len(c.past) > 0 {
		before = c.past[0]
	}
	c.past = append(c.past, now)
	f := frame{
		elapsed: min(time.Since(c.script.start), c.options.length()),
		limit:   c.options.limit(), sight: c.watch.Sight(), events: c.script.history(),
		visitors: c.visitors.summary(), failover: c.twins.summary(),
	}
	seconds := max((now.At - before.At).Duration().Seconds(), 0.001)
	for _, r := range c.world.Regions() {
		one := rates(r.Name, before.Regions[r.Name], now.Regions[r.Name], seconds)
		lease := f.sight.Leases[r.Name]
		one.lease, one.cut = lease.Capacity.Rate.PerSecond(), r.IsCut()
		if to := r.Destination(); to != r {
			one.movedTo = to.Name
		}
		f.rows = append(f.rows, one)
	}
	f.total = rates("all", before.Counts, now.Counts, seconds)
	return f
}

func rates(name string, before, now live.Counts, seconds float64) row {
	per := func(before, now quota.Tokens) float64 {
		return float64(now-before) / float64(quota.Token) / seconds
	}
	r := row{
		name: name, admitted: per(before.Admitted, now.Admitted),
		denied: per(before.Denied, now.Denied), failed: per(before.Failed+before.Dropped, now.Failed+now.Dropped),
	}
	r.demand = r.admitted + r.denied + r.failed // counted when it is answered, like its parts
	return r
}
