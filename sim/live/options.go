package live

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// Options describe a World. The zero value has three coordinators, the regions ap, eu and us with
// one agent each, no network delays, and the timing of production.
type Options struct {
	// Seed selects the network's delays and the load's arrivals, so that they can be repeated.
	Seed uint64
	// Dir is the directory for the coordinators' data and all logs. Default: a temporary one that
	// Close removes.
	Dir string
	// Binaries is a directory with quorate-coordinator and quorate-agent, which run the nodes in the
	// place of this program. They have the timing of production, of Raft's timeouts only those with
	// a flag, and this machine's clocks. They connect to coordinators directly, so no cut reaches them.
	Binaries string
	// Coordinators is the number of coordinator nodes. Default 3.
	Coordinators int
	// Regions are the regions. Default ap, eu and us.
	Regions []RegionSpec
	// Rules is the first rule document. If it is empty, no agent becomes ready before ApplyRules.
	Rules string
	// Timing is the lease protocol's. Zero means quota.DefaultTiming().
	Timing quota.Timing
	// Raft are the coordinators' timeouts. Zero means the coordinator's own.
	Raft coordinator.RaftTimeouts
	// Delay is the one-way delay between agents and coordinators, RaftDelay the
	// one between coordinators.
	Delay, RaftDelay netproxy.Delay
	// StoreLinks connects agents to their Redis through links, too. These have no delay unless a
	// test sets one. Agents of a region with Sentinels connect directly, because they get the
	// addresses from the Sentinels.
	StoreLinks bool
	// RedisTimeout is how long a request waits for Redis. Default 250 ms: on one machine a slow
	// Redis may only be waiting for a processor.
	RedisTimeout time.Duration
	// DriftPPM is the largest error of the clock speeds of an agent's machine. Seed selects the
	// errors. Stores and coordinators read this machine's clocks.
	DriftPPM int64
	// SmallDisks are the names of coordinators (n1 is the first) with a small disk of their own
	// that can be filled: a tmpfs, which needs root.
	SmallDisks []string
	// DrainDelay is how long a stopping agent continues to serve while it reports that it is not
	// ready, so that clients can leave. Default 0.
	DrainDelay time.Duration
	// ClientToken is the client_token of all agents. Without it, they refuse the costs of budgets.
	ClientToken string
	// Patience is how long one wait may take, for example for a leader. Default 60 s.
	Patience time.Duration
	// Logger logs what happens to the World. Default: no log.
	Logger *slog.Logger
}

// RegionSpec describes a region.
type RegionSpec struct {
	Name string
	// Agents is the number of agents. Default 1.
	Agents int
	// Weight in the share table. Default 1.
	Weight int64
	// Store is the kind of the region's store. Default StoreAny.
	Store Store
	// RedisURL names a Redis that the caller runs, such as a cluster. The world then starts none for the region.
	RedisURL string
}

// Store is a kind of regional store.
type Store string

// The stores.
const (
	// StoreAny is a redis-server if there is one in PATH, else StoreEmbedded.
	StoreAny Store = ""
	// StoreRedis is a redis-server process; Start fails without one.
	StoreRedis Store = "redis"
	// StoreSentinel is a primary and a replica with three Sentinels.
	StoreSentinel Store = "sentinel"
	// StoreEmbedded is a server inside the region's agent, for machines without Redis. Such a
	// region has only one agent, because others could not use the server.
	StoreEmbedded Store = "embedded"
	// StoreNone is for a region without store and agents: the caller of Start plays them.
	StoreNone Store = "none"
)

// ErrOptions means that a World cannot be built as described.
var ErrOptions = errors.New("invalid live cluster options")

// Validate returns all problems of o, joined.
func (o Options) Validate() error {
	var problems []error
	bad := func(format string, args ...any) {
		problems = append(problems, fmt.Errorf("%w: "+format, append([]any{ErrOptions}, args...)...))
	}
	if o.Coordinators < 0 {
		bad("coordinators: %d is negative", o.Coordinators)
	}
	seen := map[string]bool{}
	for i, r := range o.Regions {
		switch {
		case r.Name == "":
			bad("region %d has no name", i)
		case seen[r.Name]:
			bad("region %s is listed twice", r.Name)
		}
		seen[r.Name] = true
		if r.Agents < 0 || r.Weight < 0 {
			bad("region %s: %d agents and weight %d, neither may be negative", r.Name, r.Agents, r.Weight)
		}
		switch r.Store {
		case StoreAny, StoreRedis, StoreSentinel, StoreEmbedded, StoreNone:
		default:
			bad("region %s: store %q is not one of redis, sentinel, embedded, none", r.Name, r.Store)
		}
	}
	if o.DriftPPM < 0 {
		bad("drift: %d ppm is negative", o.DriftPPM)
	}
	if o.Binaries != "" && o.beyondFlags() {
		bad("binaries: external binaries do not support delays, drift, custom timing or a client token")
	}
	for _, name := range o.SmallDisks {
		if !slices.Contains(coordinatorNames(o.withDefaults().Coordinators), name) {
			bad("small disks: there is no coordinator %s", name)
		}
	}
	for name, d := range map[string]netproxy.Delay{"delay": o.Delay, "raft delay": o.RaftDelay} {
		if d.Min < 0 || d.Max < d.Min {
			bad("%s: %v … %v is not a valid non-negative range", name, d.Min, d.Max)
		}
	}
	return errors.Join(problems...)
}

func (o Options) withDefaults() Options {
	if o.Coordinators == 0 {
		o.Coordinators = 3
	}
	if len(o.Regions) == 0 {
		o.Regions = []RegionSpec{{Name: "ap"}, {Name: "eu"}, {Name: "us"}}
	}
	regions := make([]RegionSpec, len(o.Regions))
	for i, r := range o.Regions {
		if r.Agents == 0 {
			r.Agents = 1
		}
		if r.Weight == 0 {
			r.Weight = 1
		}
		regions[i] = r
	}
	o.Regions = regions
	if o.Timing == (quota.Timing{}) {
		o.Timing = quota.DefaultTiming()
	}
	if o.Patience == 0 {
		o.Patience = time.Minute
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	return o
}

// coordinatorNames are the names of n coordinators.
func coordinatorNames(n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprintf("n%d", i+1))
	}
	return names
}
