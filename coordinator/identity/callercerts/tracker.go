// Package callercerts remembers the client certificates that a coordinator or an agent has verified. Their files are on
// other people's machines, so this is the only way to warn before one expires, or when a revocation narrowly misses it.
//
// Nothing here decides who has access, and nothing survives a restart.
package callercerts

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"slices"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/identity"
)

const (
	// maxCertificates bounds a tracker, and so its report and its metrics. Those that expire first are kept.
	maxCertificates = 512
	// keepExpired lets the warning about a locked-out caller outlast a weekend.
	keepExpired = 3 * 24 * time.Hour
	// maxMeshLifetime is above the lifetime of the certificates that a service mesh renews by itself.
	maxMeshLifetime = 48 * time.Hour
)

// Tracker holds the certificates of one process's callers. It is a prometheus.Collector, and safe for concurrent use.
type Tracker struct {
	revoked *identity.Revocations

	mu          sync.RWMutex
	bySignature map[string]*record
	// sorted has the same records, by expiry.
	sorted []*record
}

// record is one certificate. Only lastSeen changes.
type record struct {
	chain       []*x509.Certificate
	name, scope string
	// isWatched is false for coordinators and agents, which watch their own files, and for a service mesh.
	isWatched bool
	firstSeen time.Time
	lastSeen  atomic.Int64 // Unix microseconds
}

func (r *record) expires() time.Time { return r.chain[0].NotAfter }

func newRecord(chain []*x509.Certificate) *record {
	leaf := chain[0]
	r := &record{chain: chain, firstSeen: time.Now()}
	if id, err := identity.Of(leaf); err == nil {
		r.name = id.Path()
		r.scope = id.Scope
		r.isWatched = id.Role != identity.Coordinator && id.Role != identity.Agent
		return r
	}
	r.name = printable(foreignName(leaf))
	isOfMesh := strings.HasPrefix(r.name, "spiffe://") && leaf.NotAfter.Sub(leaf.NotBefore) <= maxMeshLifetime
	r.isWatched = !isOfMesh
	return r
}

// foreignName prefers the names that tell callers apart, and that a renewal keeps.
func foreignName(c *x509.Certificate) string {
	switch {
	case len(c.URIs) > 0:
		return c.URIs[0].String()
	case c.Subject.CommonName == "" && len(c.DNSNames) > 0:
		return c.DNSNames[0]
	}
	return cmp.Or(c.Subject.String(), fmt.Sprintf("serial=%X", c.SerialNumber))
}

// NewTracker returns an empty tracker. revoked is the process's list, and may be nil.
func NewTracker(revoked *identity.Revocations) *Tracker {
	return &Tracker{revoked: revoked, bySignature: map[string]*record{}}
}

// Observe records a call with a verified certificate chain, which may be empty.
func (t *Tracker) Observe(chain []*x509.Certificate) {
	if len(chain) == 0 {
		return
	}
	t.mu.RLock()
	r := t.bySignature[string(chain[0].Signature)]
	t.mu.RUnlock()
	if r == nil {
		r = newRecord(chain)
		t.add(r)
	}
	r.lastSeen.Store(time.Now().UnixMicro())
}

// add replaces the caller's older certificates. One that is still in use comes back with its next call.
func (t *Tracker) add(r *record) {
	signature := string(r.chain[0].Signature)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.bySignature[signature] != nil {
		return
	}
	t.forgetExpired()
	for i := len(t.sorted) - 1; i >= 0; i-- {
		if old := t.sorted[i]; old.name == r.name && old.expires().Before(r.expires()) {
			t.remove(i)
		}
	}
	i := sort.Search(len(t.sorted), func(i int) bool { return t.sorted[i].expires().After(r.expires()) })
	t.sorted = slices.Insert(t.sorted, i, r)
	t.bySignature[signature] = r
	if len(t.sorted) > maxCertificates {
		t.remove(maxCertificates)
	}
}

func (t *Tracker) remove(i int) {
	delete(t.bySignature, string(t.sorted[i].chain[0].Signature))
	t.sorted = slices.Delete(t.sorted, i, i+1)
}

func (t *Tracker) forgetExpired() {
	for len(t.sorted) > 0 && time.Since(t.sorted[0].expires()) > keepExpired {
		t.remove(0)
	}
}

func (t *Tracker) records() []*record {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.forgetExpired()
	return slices.Clone(t.sorted)
}
