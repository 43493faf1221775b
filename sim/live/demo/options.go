package demo

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// Options of a demo.
type Options struct {
	// Duration of the load, at least 1 s. With 0 it runs until the context ends, but not longer than longest:
	// the auditor keeps every admission in memory.
	Duration time.Duration
	Seed     uint64
	// Rate is the limit in requests a second, Burst its burst.
	Rate, Burst uint32
	// Store is the kind of all regional stores.
	Store live.Store
	// Keep is a directory for data and logs that is not removed. Default: a temporary one.
	Keep string
	// Console is the address of the web page. If its port is in use, the page gets a free one.
	Console string
	// Out gets a line each second.
	Out io.Writer

	dayEnds time.Time // see firstDay
}

// ErrOptions means that a demo cannot run with these options.
var ErrOptions = errors.New("invalid demo")

// Validate returns all problems of o, joined.
func (o Options) Validate() error {
	var problems []error
	bad := func(format string, args ...any) {
		problems = append(problems, fmt.Errorf("%w: "+format, append([]any{ErrOptions}, args...)...))
	}
	if o.Duration != 0 && (o.Duration < time.Second || o.Duration > longest) {
		bad("duration %v is not between 1s and %v", o.Duration, longest)
	}
	if o.Rate == 0 || o.Rate > 100_000 {
		bad("rate %d is not between 1 and 100000 requests per second", o.Rate)
	}
	if o.Burst == 0 {
		bad("burst 0 admits nothing; use at least 1")
	}
	switch o.Store {
	case live.StoreAny, live.StoreRedis, live.StoreEmbedded:
	default:
		bad("store %q is not one of redis, embedded", o.Store)
	}
	return errors.Join(problems...)
}

func (o Options) limit() quota.Capacity {
	return quota.Capacity{
		Rate:  quota.Rate{Tokens: quota.Whole(uint64(o.Rate)), Per: quota.Second},
		Burst: quota.Whole(uint64(o.Burst)),
	}
}

const (
	// longest is how long a demo runs at most.
	longest = time.Hour
	// story is how long the story takes that the demo plays again and again. In a shorter demo it is faster.
	story = 90 * time.Second
)

// length returns for how long the load runs at most.
func (o Options) length() time.Duration {
	if o.Duration == 0 {
		return longest
	}
	return o.Duration
}

// cycle returns the length of the story in this demo.
func (o Options) cycle() time.Duration { return min(o.length(), story) }

// world returns the options of the demo's World. The TTL is shorter than in production, so that
// within a minute a region loses its lease and gets it back. Raft's timeouts fit network delays of
// up to 80 ms.
func (o Options) world() live.Options {
	timing := quota.DefaultTiming()
	timing.TTL, timing.Guard, timing.Delta = 6*time.Second, 500*time.Millisecond, 200*time.Millisecond
	timing.Answer, timing.Tick = time.Second, 500*time.Millisecond
	line := netproxy.Delay{Min: 20 * time.Millisecond, Max: 80 * time.Millisecond}
	return live.Options{
		Seed: o.Seed, Dir: o.Keep,
		Regions: []live.RegionSpec{
			{Name: frankfurt, Store: o.Store}, {Name: tokyo, Store: o.Store}, {Name: virginia, Agents: 2, Store: o.Store},
		},
		Rules: o.rules(), Timing: timing, Delay: line, RaftDelay: line, ClientToken: clientToken,
		Raft: coordinator.RaftTimeouts{
			Heartbeat: time.Second, Election: time.Second, LeaderLease: 750 * time.Millisecond,
			Commit: 20 * time.Millisecond, Apply: 2 * time.Second,
		},
	}
}
