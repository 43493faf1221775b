// Package dns keeps slow or failing name servers from breaking connections. It is for quorate's own use.
//
// Every dial looks its name up anew, so a changed record takes effect at once. The lookup runs in the background, and
// outlives a dial that gives up. While it is slow, and after a timeout or SERVFAIL, dials use the last answer. A name
// that no longer exists loses its addresses, because they may belong to somebody else by now.
package dns

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"
	"time"
)

const (
	// patience is how long a lookup may take before dials use the last answer.
	patience = 200 * time.Millisecond
	// lookupTimeout bounds a lookup. A silent name server costs 5 s for each search domain.
	lookupTimeout = time.Minute
	// prefetchEvery is how often KeepFresh looks names up.
	prefetchEvery = 30 * time.Second
)

// Cache has the last answer for each name. It is safe for concurrent use.
type Cache struct {
	lookupHost func(ctx context.Context, host string) ([]string, error)

	mu      sync.Mutex
	records map[string]record
}

// record is what is known about a name. It has neither addresses nor an error until its first lookup ends.
type record struct {
	addresses []string
	err       error // of the last lookup that has ended

	running chan struct{} // closed when the lookup ends; nil between lookups
	began   time.Time     // of the running lookup
}

// New returns an empty cache. lookupHost works like that of a [net.Resolver].
func New(lookupHost func(ctx context.Context, host string) ([]string, error)) *Cache {
	return &Cache{lookupHost: lookupHost, records: map[string]record{}}
}

var system = New(lookUpInSystem)

// System returns the cache of the system's resolver. The whole process shares it, so that a part which rarely dials has
// the answers of the others.
func System() *Cache { return system }

// Prefetch begins to look up the names in addresses of the form HOST:PORT, so that a later dial can fall back on them.
func (c *Cache) Prefetch(addresses ...string) {
	for _, address := range addresses {
		if name, ok := nameIn(address); ok {
			c.refresh(name)
		}
	}
}

// KeepFresh prefetches addresses until ctx ends. It is for peers that are dialed only in a failover, which must not
// depend on DNS.
func (c *Cache) KeepFresh(ctx context.Context, addresses func() []string) {
	for {
		c.Prefetch(addresses()...)
		select {
		case <-ctx.Done():
			return
		case <-time.After(prefetchEvery):
		}
	}
}

// Await waits until the first lookup of the name in an address has ended, or ctx has. Call it before a timeout begins
// that DNS must not use up.
func (c *Cache) Await(ctx context.Context, address string) {
	name, ok := nameIn(address)
	if !ok {
		return
	}
	if r := c.record(name); r.addresses == nil && r.err == nil {
		_, _ = c.resolve(ctx, name) // the dial reports the error
	}
}

// Explain adds to the error of a connection that its address may be outdated, if DNS is slow or fails.
func (c *Cache) Explain(address string, err error) error {
	name, _ := nameIn(address)
	r := c.record(name)
	slow := r.running != nil && time.Since(r.began) >= patience
	if r.addresses == nil || r.err == nil && !slow {
		return err
	}
	return fmt.Errorf("%w (at its last known address; %s)", err, r.problem(name).Error())
}

// nameIn returns the host of an address, and whether that needs a lookup.
func nameIn(address string) (string, bool) {
	host, _, err := net.SplitHostPort(address)
	return host, err == nil && isName(host)
}

func isName(host string) bool {
	_, err := netip.ParseAddr(host)
	return err != nil && host != ""
}

// resolve returns the IP addresses of a name. If it has a last answer, it leaves most of the time of ctx for the dial.
func (c *Cache) resolve(ctx context.Context, name string) ([]string, error) {
	r := c.refresh(name)
	if r.addresses != nil {
		wait := min(patience-time.Since(r.began), partOfDeadline(ctx, 4))
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, wait)
		defer cancel()
	}
	select {
	case <-r.running:
	case <-ctx.Done():
	}
	r = c.record(name)
	if r.addresses == nil {
		return nil, r.problem(name)
	}
	return r.addresses, nil
}

// partOfDeadline returns one of so many equal parts of the time that ctx has left.
func partOfDeadline(ctx context.Context, parts int) time.Duration {
	deadline, ok := ctx.Deadline()
	if !ok {
		return lookupTimeout
	}
	return time.Until(deadline) / time.Duration(parts)
}

// problem says why there is no fresh answer.
func (r record) problem(name string) error {
	var pending error = &net.DNSError{Name: name, Err: "no answer yet", IsTimeout: true}
	return fmt.Errorf("DNS: %w", cmp.Or(r.err, pending))
}

func (c *Cache) record(name string) record {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.records[name]
}

// refresh begins a lookup, unless one is running.
func (c *Cache) refresh(name string) record {
	c.mu.Lock()
	defer c.mu.Unlock()
	r := c.records[name]
	if r.running == nil {
		r.running = make(chan struct{})
		r.began = time.Now()
		c.records[name] = r
		go c.lookUp(name) // ends within lookupTimeout
	}
	return r
}

func (c *Cache) lookUp(name string) {
	ctx, cancel := context.WithTimeout(context.Background(), lookupTimeout)
	defer cancel()
	addresses, err := c.lookupHost(ctx, name)

	c.mu.Lock()
	defer c.mu.Unlock()
	last := c.records[name]
	if err != nil && !isNotFound(err) {
		addresses = last.addresses
	}
	c.records[name] = record{addresses: addresses, err: err}
	close(last.running)
}

func isNotFound(err error) bool {
	failure, ok := errors.AsType[*net.DNSError](err)
	return ok && failure.IsNotFound
}
