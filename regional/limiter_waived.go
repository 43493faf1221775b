package regional

import (
	"hash/maphash"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// waivers remembers how many hits limiters have admitted of each descriptor without a charge (enforce.Status.Waived). Limiter.Settle
// gets only numbers. It takes an estimate for one of these while there are any, so that it gives back no more than was taken.
//
// A descriptor is forgotten when it has had no waiver in a whole generation.
type waivers struct {
	mu           sync.Mutex
	began        time.Time // when young did
	young, older map[uint64]uint64
}

// A generation lasts for waiverLife, or until it has maxWaivers descriptors.
const (
	waiverLife = 10 * time.Minute
	maxWaivers = 65_536
)

var waiverSeed = maphash.MakeSeed()

// waiverKey names the one descriptor of a limiter's request.
func waiverKey(domain string, d *Descriptor) uint64 {
	var name [128]byte
	return maphash.Bytes(waiverSeed, appendIdentity(name[:0], domain, d.Entries, d.Override))
}

// note remembers what d has waived of a limiter's request.
func (w *waivers) note(req *Request, d *Decision) {
	if len(d.Statuses) == 0 || d.Statuses[0].Waived == 0 {
		return
	}
	key, hits := waiverKey(req.Domain, &req.Descriptors[0]), uint64(d.Statuses[0].Waived/quota.Token)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.age()
	w.young[key] += hits + w.older[key]
	delete(w.older, key)
}

// use takes up to estimate from the waived hits of a descriptor, and returns how many.
func (w *waivers) use(domain string, d *Descriptor, estimate uint64) uint64 {
	key := waiverKey(domain, d)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.age()
	for _, generation := range []map[uint64]uint64{w.young, w.older} {
		if hits, ok := generation[key]; ok {
			generation[key] -= min(hits, estimate)
			return min(hits, estimate)
		}
	}
	return 0
}

// age begins a new generation if that is due.
func (w *waivers) age() {
	age := time.Since(w.began)
	if age < waiverLife && len(w.young) < maxWaivers {
		return
	}
	if w.older = w.young; age >= 2*waiverLife {
		w.older = nil
	}
	w.young, w.began = map[uint64]uint64{}, time.Now()
}
