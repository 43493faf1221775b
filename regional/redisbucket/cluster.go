package redisbucket

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/sony/gobreaker/v2"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// clustered is a store on a Redis Cluster. The package comment explains why it is correct.
type clustered struct {
	s           *Store
	client      *redis.ClusterClient
	applyClient *redis.ClusterClient // with applyTimeout, for assignments
	parts       []part
	record      partitionRecord
	view        atomic.Pointer[view]
	full        atomic.Pointer[fullReading] // behind view; nil once it is in doubt
	reading     chan struct{}               // holds a token while all partitions are read
	primaries   primaries                   // of the last check; guarded by reading
	tidied      atomic.Uint32
	denying     denyingKeys
	stall       stall
}

// part is one partition.
type part struct {
	stateKey  string
	leasedKey string
	bucket    string // the prefix of its bucket keys
	breaker   *gobreaker.CircuitBreaker[struct{}]
	queue     atomic.Int32 // its place in Store.queues: see followSlots
}

// view is the region as this process last read it. Calls to partitions need it.
type view struct {
	incarnation string // of the region
	since, owns quota.Micros
	parts       [maxPartitions]clock // only those of clustered.parts are set
}

// clock is a partition's incarnation, and how far its node's clock is ahead of the region's: at least
// low, at most high.
type clock struct {
	incarnation string
	low, high   quota.Micros
}

// errElsewhere: a partition has changed since the caller's view was read; nothing was done.
var errElsewhere = errors.New("the partition has moved on")

func (s *Store) newClustered() *clustered {
	c := &clustered{s: s, parts: make([]part, s.partitioning.count()), reading: make(chan struct{}, 1)}
	for p := range c.parts {
		head := s.partitioning.head(s.cfg.Prefix, p)
		// Each partition has its own breaker, so that one node that fails does not stop the others.
		c.parts[p] = part{stateKey: head + "state", leasedKey: head + "leased", bucket: head + "b:", breaker: s.newBreaker()}
		c.parts[p].queue.Store(int32(p))
	}
	c.client, c.applyClient = c.dial(0), c.dial(applyTimeout)
	return c
}

// dial returns a client that has no connection yet. Its reads and writes may take least, or longer if the store's do.
func (c *clustered) dial(least time.Duration) *redis.ClusterClient {
	o := c.s.options()
	client := redis.NewClusterClient(&redis.ClusterOptions{
		Addrs: c.s.address.Hosts, CredentialsProvider: o.CredentialsProvider, Dialer: o.Dialer,
		Protocol: o.Protocol, DisableIdentity: true, DisableRoutingPolicies: true,
		MaintNotificationsConfig: o.MaintNotificationsConfig, ClusterStateReloadInterval: 5 * time.Second,
		MaxRetries: o.MaxRetries, DialerRetries: o.DialerRetries, DialTimeout: o.DialTimeout,
		ReadTimeout: max(least, o.ReadTimeout), WriteTimeout: max(least, o.WriteTimeout), PoolTimeout: max(least, o.PoolTimeout),
		ContextTimeoutEnabled: true, PoolSize: o.PoolSize, PoolFIFO: o.PoolFIFO, MaxConcurrentDials: o.MaxConcurrentDials,
		MinIdleConns: o.MinIdleConns, MaxIdleConns: o.MaxIdleConns, MaxActiveConns: o.MaxActiveConns,
		ConnMaxIdleTime: o.ConnMaxIdleTime, ConnMaxLifetime: o.ConnMaxLifetime, ConnMaxLifetimeJitter: o.ConnMaxLifetimeJitter,
		OnConnect: c.connected, NewClient: c.s.newClient,
	})
	client.AddHook(gateHook{&c.s.owner})
	return client
}

// close closes all connections.
func (c *clustered) close() error { return errors.Join(c.client.Close(), c.applyClient.Close()) }

// elsewhere reports whether err says that a partition has changed.
func elsewhere(err error) bool {
	return err != nil && (redis.HasErrorPrefix(err, "ELSEWHERE") || errors.Is(err, errElsewhere))
}

// redirected reports whether err says that the keys are not on this node, or not available now.
func redirected(err error) bool {
	return says(err, "MOVED", "ASK", "TRYAGAIN", "CLUSTERDOWN")
}

// guard is Store.guard for one partition.
func (c *clustered) guard(ctx context.Context, op string, p int, f func() error) error {
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("%s in regional store: %w: %w", op, enforce.ErrStoreDown, err)
	}
	began := time.Now()
	var answer error
	_, err := c.parts[p].breaker.Execute(func() (struct{}, error) {
		err := blameDeadline(ctx, began, f())
		if elsewhere(err) {
			answer, err = errElsewhere, nil // the node has answered
		}
		return struct{}{}, err
	})
	switch {
	case answer != nil:
		return fmt.Errorf("%s in regional store: %w: %w", op, enforce.ErrStale, answer)
	case err == nil:
		c.s.metrics.seconds.WithLabelValues(op).Observe(time.Since(began).Seconds())
		return nil
	}
	if unreachable(err) || redirected(err) {
		c.client.ReloadState(ctx)
	}
	return c.s.failure(op, err)
}

// run sends a script to a partition. The script is refused if the incarnation is not the view's.
func (c *clustered) run(ctx context.Context, sc *script, v *view, p int, keys []string, argv ...any) (reply []int64, err error) {
	err = c.guard(ctx, sc.name, p, func() error {
		reply, err = runInts(ctx, c.client, sc, evalsha(sc, keys, append(argv, v.incarnation)))
		return err
	})
	if err == nil && len(reply) == 0 {
		return nil, fmt.Errorf("%s in regional store: empty reply: %w", sc.name, enforce.ErrStoreDown)
	}
	return reply, err
}

// current returns the last view, if it is of this incarnation of the region.
func (c *clustered) current(incarnation string) (*view, error) {
	v := c.view.Load()
	if v == nil || v.incarnation != incarnation {
		return nil, fmt.Errorf("%w: %w", enforce.ErrStale, bucket.ErrIncarnation)
	}
	return v, nil
}

// each sends one script to the partitions from first on, in one flush, and again to those that did
// not know it. argv returns a partition's arguments.
func (c *clustered) each(ctx context.Context, sc *script, first int, argv func(p int) []any) ([]values, error) {
	began := time.Now()
	cmds := make([]values, len(c.parts))
	send := func(only func(p int) bool, word, what string) {
		var batch []redis.Cmder
		for p := first; p < len(c.parts); p++ {
			if only(p) {
				args := evalsha(sc, []string{c.parts[p].stateKey}, argv(p))
				args[0], args[1] = word, what
				cmds[p] = newValues(ctx, args)
				batch = append(batch, cmds[p])
			}
		}
		if len(batch) > 0 {
			_, _ = c.client.Pipelined(ctx, func(p redis.Pipeliner) error { return p.BatchProcess(ctx, batch...) })
		}
	}
	send(func(int) bool { return true }, "evalsha", sc.sha)
	send(func(p int) bool { return noScript(cmds[p].Err()) }, "eval", sc.source)
	for p := first; p < len(c.parts); p++ {
		if err := cmds[p].Err(); err != nil {
			if elsewhere(err) {
				return nil, fmt.Errorf("%s in regional store: %w: %w", sc.name, enforce.ErrStale, errElsewhere)
			}
			if unreachable(err) || redirected(err) {
				c.client.ReloadState(ctx)
			}
			return nil, c.s.failure(sc.name, fmt.Errorf("partition %d: %w", p, err))
		}
	}
	c.s.metrics.seconds.WithLabelValues(sc.name).Observe(time.Since(began).Seconds())
	return cmds, nil
}

// code is the first number of a reply.
func (c values) code() int64 {
	if reply := c.Val(); len(reply) > 0 {
		n, _ := reply[0].(int64)
		return n
	}
	return 0
}

// composite returns the region's incarnation: a hash of its partitions' incarnations.
func composite(parts []clock) string {
	var b strings.Builder
	for i := range parts {
		b.WriteString(parts[i].incarnation)
		b.WriteByte(' ')
	}
	sum := sha256.Sum256([]byte(b.String()))
	return strings.ToUpper(hex.EncodeToString(sum[:13]))
}
