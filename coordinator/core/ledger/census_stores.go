package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// store is a set of records in which a region has counted what keys spend of its standing shares. A census needs a scan
// of every store.
//
// A store is retired when its region is drained or removed, or has lost its data. It then counts for one more refill
// time. If it cannot be scanned, no census is taken meanwhile, because nobody knows which keys it had.
type store struct {
	// region is "" if the store stands for any usage that no scan can find, such as that from before an upgrade.
	region string
	// counters is Session.Counters of the region.
	counters string
	// until is 0 while the region has standing shares and uses the store. Afterwards it is when they have refilled.
	until quota.Micros
	scan  scan
}

// scan is the result of Scanned. The zero value stands for none.
type scan struct {
	config      uint64
	used        quota.KeyFilter
	incarnation string
	since       quota.Micros
	// digest is that of used, which is too large to be hashed for each Ledger.Hash.
	digest uint64
}

func newScan(config uint64, used quota.KeyFilter, incarnation string, since quota.Micros) scan {
	return scan{config, used, incarnation, since, digestOfRecord(string(used))}
}

func (s *store) isRetired() bool { return s.until > 0 }

// isScanned reports whether the store has a scan that counts for a census of a configuration. A retired store gets no
// more usage of standing shares, so its scan counts for all later ones, and its region's agents may stop.
func (s *store) isScanned(config uint64) bool {
	return s.scan.config > 0 && (s.isRetired() || s.scan.config >= config)
}

// storeOf returns the store of a region's session, or nil.
func (c *censusState) storeOf(r *Region) *store {
	for _, s := range c.stores {
		if r.Session != nil && s.region == r.Name && s.counters == r.Session.Counters() {
			return s
		}
	}
	return nil
}

// hasShares reports whether a region has a weight in any configuration that it may be using.
func (ro *roster) hasShares(r *Region) bool {
	return slices.ContainsFunc(ro.configs, func(c *Config) bool {
		mayUse := c.Version == r.Confirmed || slices.Contains(r.Offers(), c.Version)
		return mayUse && weightOf(c.Shares, r.Name) > 0
	})
}

// followStores follows an operation that may have changed regions or sessions. Afterwards, exactly the regions with
// standing shares have a store that is not retired.
func (l *Ledger) followStores() {
	if !takesCensus(l.Version()) {
		return
	}
	c := &l.accounts.census
	inUse := map[string]bool{}
	for _, s := range c.stores {
		r := l.Region(s.region)
		switch {
		case s.isRetired():
		case r == nil, !l.hasShares(r), r.Session != nil && r.Session.Counters() != s.counters:
			s.until = l.refilledAt()
			s.scan = scan{}
		default:
			inUse[s.region] = true
		}
	}
	for _, r := range l.regions {
		if !inUse[r.Name] && l.hasShares(r) {
			c.useStore(r)
		}
	}
}

// useStore adds the store of a region that has standing shares, or takes it back from retirement.
func (c *censusState) useStore(r *Region) {
	s := c.storeOf(r)
	if s == nil {
		s = &store{region: r.Name}
		c.stores = append(c.stores, s)
	}
	if r.Session != nil {
		s.counters = r.Session.Counters()
	}
	s.until = 0
	s.scan = scan{}
}

// distrustRecords allows no census until all that has been spent so far has refilled.
func (l *Ledger) distrustRecords() {
	if takesCensus(l.Version()) && l.inUse() {
		c := &l.accounts.census
		c.stores = append(c.stores, &store{until: l.refilledAt()})
	}
}

// refilledAt returns when all tokens that have been spent until now are back, also those of earlier limits. It is never
// 0.
func (l *Ledger) refilledAt() quota.Micros {
	longest := max(1, longestRefill(l.configs))
	for _, edit := range l.accounts.journal.edits {
		longest = max(longest, edit.keepUntil-l.clock)
	}
	return l.clock + longest
}

// LostRecords reports whether a census has to wait because some records can never be scanned. region is "" if they are
// those from before an upgrade or a recovery of the coordinators. Otherwise it was removed, or has lost its data.
func (l *Ledger) LostRecords() (region string, isLost bool) {
	for _, s := range l.accounts.census.stores {
		if !s.isRetired() || s.scan.config > 0 {
			continue
		}
		r := l.Region(s.region)
		if r == nil || r.Session != nil && r.Session.Counters() != s.counters {
			return s.region, true
		}
	}
	return "", false
}
