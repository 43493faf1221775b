package fasttime

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/memory"
)

// redis is a region's store: that of package memory, on the bubble's clock.
type redis struct {
	// store is the test's own connection, which never fails.
	store *memory.Store
	// fastSince is when its clock began to run 1 % fast, 0 if it has not.
	fastSince atomic.Int64

	mu      sync.Mutex
	down    bool
	clients []*client // of the agents that were not killed
}

func newRedis() *redis {
	r := &redis{}
	r.store = memory.NewWithClock(r.now)
	return r
}

// epoch is some moment of the real clock.
var epoch = time.Now()

// now is the time of all clocks: a bubble's, or the real one, without its steps.
func now() quota.Micros {
	return quota.Micros(epoch.UnixMicro()) + quota.MicrosOf(time.Since(epoch))
}

// now reads the store's clock.
func (r *redis) now() quota.Micros {
	fastSince := quota.Micros(r.fastSince.Load())
	if fastSince == 0 {
		return now()
	}
	return now() + (now()-fastSince)/100
}

// runFast lets the store's clock run 1 % fast from now on.
func (r *redis) runFast() { r.fastSince.Store(int64(now())) }

// restart loses everything: what follows is another incarnation.
func (r *redis) restart() {
	r.store.Empty()
	r.restore()
}

// stop makes it answer nobody until restart or restore, which loses nothing.
func (r *redis) stop() { r.setDown(true) }

func (r *redis) restore() { r.setDown(false) }

func (r *redis) setDown(down bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.down = down
	for _, c := range r.clients {
		c.Stop(down)
	}
}

// lease returns what the region holds of a key, by its own record.
func (r *redis) lease(k quota.Key) quota.Capacity {
	rec, _, _ := r.store.Read(context.Background(), k)
	return rec.Lease
}

// left returns for how long the region's leases may be used by what it knows now.
func (r *redis) left() time.Duration {
	st, _ := r.store.State(context.Background())
	return (st.Deadline - st.Now).Duration()
}

// client is one agent's connection to its region's store. It embeds the store whose contract package memory asserts,
// so it cannot lack a method. As with Redis, it knows only the incarnations that it has seen itself.
type client struct {
	*memory.Store
	redis *redis

	// Guarded by redis.mu.
	seen     string
	held     bool // seen had a session
	replaced string
}

var _ regional.Store = (*client)(nil)

func (r *redis) connect() *client {
	r.mu.Lock()
	defer r.mu.Unlock()
	c := &client{Store: r.store.Connect(), redis: r}
	c.Stop(r.down)
	r.clients = append(r.clients, c)
	return c
}

// kill makes the store refuse an agent that does not exist any more.
func (c *client) kill() {
	c.redis.mu.Lock()
	defer c.redis.mu.Unlock()
	c.Stop(true)
	c.redis.clients = slices.DeleteFunc(c.redis.clients, func(other *client) bool { return other == c })
}

func (c *client) State(ctx context.Context) (bucket.State, error) {
	c.redis.mu.Lock()
	defer c.redis.mu.Unlock()
	st, err := c.Store.State(ctx)
	if err != nil {
		return st, err
	}
	if st.Incarnation != c.seen {
		if c.seen != "" && (c.held || c.replaced == "") {
			c.replaced = c.seen
		}
		c.seen, c.held = st.Incarnation, false
	}
	c.held = c.held || st.Session != 0
	return st, nil
}

// Take notes in a request's arrival whether it asks this store for its token.
func (c *client) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	if a, ok := ctx.Value(arrivalKey{}).(*arrival); ok {
		a.paidRemotely = len(t.Asks) == 1 && t.Asks[0].Cost == 0
	}
	return c.Store.Take(ctx, t)
}

func (c *client) Replaced() string {
	c.redis.mu.Lock()
	defer c.redis.mu.Unlock()
	return c.replaced
}

func TestTheStoreLacksNothing(t *testing.T) {
	var log strings.Builder
	a, err := regional.New(regional.Config{
		Region: "eu", Alone: true, Store: newRedis().connect(),
		Logger: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn})),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()
	if log.Len() > 0 {
		t.Errorf("the agent warns:\n%s", &log)
	}
}
