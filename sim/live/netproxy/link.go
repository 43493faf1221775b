package netproxy

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"time"
)

// Config describes a link.
type Config struct {
	// Listen is the address to listen on; empty is a free port of 127.0.0.1.
	Listen string
	// Target is the address to which connections lead. It is dialed for each connection, so it may
	// be down for a while.
	Target string
	// Delay is the one-way delay of both directions.
	Delay Delay
	// Seed selects the random delays and losses.
	Seed uint64
	// Buffer is the most bytes in flight per connection and direction; 0 is 1 MiB.
	Buffer int
}

// Delay is a one-way delay, uniformly distributed. The zero Delay is none.
type Delay struct{ Min, Max time.Duration }

// Validate returns all problems of the configuration.
func (c Config) Validate() error {
	var problems []error
	if c.Target == "" {
		problems = append(problems, errors.New("target: no address given"))
	}
	if c.Delay.Min < 0 || c.Delay.Max < c.Delay.Min {
		problems = append(problems, fmt.Errorf("delay: %v … %v is not a valid non-negative range", c.Delay.Min, c.Delay.Max))
	}
	if c.Buffer < 0 {
		problems = append(problems, fmt.Errorf("buffer: %d bytes is negative", c.Buffer))
	}
	return errors.Join(problems...)
}

// Link is one connection of the network. All methods are safe for concurrent use.
type Link struct {
	cfg      Config
	listener net.Listener
	gates    [2]*gate
	ctx      context.Context
	cancel   context.CancelFunc
	running  sync.WaitGroup

	mu     sync.Mutex
	target string
	delay  Delay
	losses [2]Loss
	paces  [2]int64 // bytes a second, 0 for no limit
	serial uint64
	conns  map[*conn]struct{}
}

// Listen opens a link and serves it until Close.
func Listen(cfg Config) (*Link, error) {
	if err := cfg.Validate(); err != nil {
		return nil, fmt.Errorf("open link: %w", err)
	}
	if cfg.Listen == "" {
		cfg.Listen = "127.0.0.1:0"
	}
	if cfg.Buffer == 0 {
		cfg.Buffer = 1 << 20
	}
	listener, err := net.Listen("tcp", cfg.Listen)
	if err != nil {
		return nil, fmt.Errorf("open link: %w", err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	l := &Link{
		cfg: cfg, listener: listener, gates: [2]*gate{newGate(), newGate()},
		ctx: ctx, cancel: cancel, target: cfg.Target, delay: cfg.Delay, conns: map[*conn]struct{}{},
	}
	l.running.Go(l.accept)
	return l, nil
}

// Addr returns the address the link listens on.
func (l *Link) Addr() string { return l.listener.Addr().String() }

// Target returns the address to which the link leads.
func (l *Link) Target() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.target
}

// SetTarget changes the target for new connections. Reset breaks the old ones.
func (l *Link) SetTarget(addr string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.target = addr
}

// Cut stops everything in both directions.
func (l *Link) Cut() {
	l.Blackhole(Forward)
	l.Blackhole(Back)
}

// Blackhole stops everything in one direction.
func (l *Link) Blackhole(d Direction) { l.gates[d].set(false) }

// Restore opens one direction. Bytes that were held back arrive now.
func (l *Link) Restore(d Direction) { l.gates[d].set(true) }

// Heal opens both directions.
func (l *Link) Heal() {
	l.Restore(Forward)
	l.Restore(Back)
}

// IsCut reports whether a direction is cut.
func (l *Link) IsCut() bool { return !l.gates[Forward].isOpen() || !l.gates[Back].isOpen() }

// SetDelay changes the delay of everything that is sent from now on, also over open connections.
func (l *Link) SetDelay(d Delay) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.delay = d
}

// SetLoss changes the losses in one direction for everything that is sent from now on.
func (l *Link) SetLoss(d Direction, loss Loss) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.losses[d] = loss
}

// Throttle limits the bytes a second in one direction of each connection; 0 is no limit.
func (l *Link) Throttle(d Direction, bytesPerSecond int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.paces[d] = max(0, bytesPerSecond)
}

// line returns the current delay, losses and bytes a second of a direction.
func (l *Link) line(d Direction) (Delay, Loss, int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.delay, l.losses[d], l.paces[d]
}

func (l *Link) draw(rnd *rand.Rand) time.Duration {
	l.mu.Lock()
	d := l.delay
	l.mu.Unlock()
	return d.draw(rnd)
}

// Reset breaks all connections. Bytes in flight are lost.
func (l *Link) Reset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.conns {
		c.abort()
	}
}

// Connections returns the number of open connections.
func (l *Link) Connections() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.conns)
}

// Close stops listening and breaks all connections. It returns when all goroutines of the link have
// ended.
func (l *Link) Close() {
	l.cancel()
	_ = l.listener.Close() // the link ends even on an error
	l.running.Wait()
}

func (l *Link) accept() {
	for {
		client, err := l.listener.Accept()
		if err != nil {
			if l.ctx.Err() != nil {
				return
			}
			// Probably there are no free file descriptors. Some connections will end.
			if pause(l.ctx, 10*time.Millisecond) != nil {
				return
			}
			continue
		}
		c := l.newConn(client)
		l.running.Go(func() {
			defer l.forget(c)
			c.run()
		})
	}
}

func (l *Link) newConn(client net.Conn) *conn {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.serial++
	ctx, cancel := context.WithCancel(l.ctx)
	c := &conn{link: l, client: client, serial: l.serial, ctx: ctx, cancel: cancel}
	l.conns[c] = struct{}{}
	return c
}

func (l *Link) forget(c *conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.conns, c)
}

// pause waits for d, or returns the error of ctx if that ends earlier.
func pause(ctx context.Context, d time.Duration) error {
	if d <= 0 {
		return ctx.Err()
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
