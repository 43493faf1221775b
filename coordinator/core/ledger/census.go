package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// maxCensusKeys bounds the keys of all censuses together. They take 8 MB.
const maxCensusKeys = 2_000_000

// censusState ends the caution after an edit for all keys that have no recent usage. The package comment says why that
// is safe.
//
//	edit ──▶ shortfall ──▶ each region adopts ──▶ each store is scanned ──▶ census
//
// census_shortfall.go says which edits need a census, census_stores.go which stores must be scanned for it, and
// census_record.go has the stored form. It is empty before quota.CommandsVersion.
type censusState struct {
	shortfalls []shortfall // sorted by rule
	stores     []*store
	taken      []*census // oldest first
}

// census says that all keys but some had full buckets after a step of the journal. It never changes.
//
// The agents and the replay of the journal must know the same censuses: a replay that misses one would give the pool an
// overflow for buckets which the regions have filled. So a census is kept for as long as a step before it is.
type census struct {
	step uint64
	used quota.KeyFilter
	// scans are those of the regions that had standing shares.
	scans []scanTime
	// id is the digest of the census's record.
	id uint64
}

type scanTime struct {
	region, incarnation string
	since               quota.Micros
}

// Scanned reports which keys have a record in a region's store. The scan must have begun after the region had adopted
// Config, which Ledger.ScanDue has named. It needs quota.CommandsVersion.
type Scanned struct {
	Region  string
	Session quota.SessionID
	Config  uint64
	// Used and Since are those of quota.ScanResult.
	Used  quota.KeyFilter
	Since quota.Micros
}

func (op Scanned) apply(l *Ledger) error {
	if err := l.Allows(censusVersion); err != nil {
		return err
	}
	r, err := l.live(op.Region, op.Session)
	if err != nil {
		return err
	}
	if !op.Used.IsValid() || op.Used.Len() > quota.MaxScannedKeys {
		return ErrInvalid
	}
	c := &l.accounts.census
	s := c.storeOf(r)
	if s == nil || !c.isNeeded(l.clock) {
		return ErrNotInFlight
	}
	if op.Config < c.config() || op.Config > r.Confirmed {
		return ErrVersion
	}
	s.scan = newScan(op.Config, op.Used, r.Session.Incarnation, op.Since)
	return nil
}

// ScanDue reports whether a region should scan its store now, and the configuration that it has adopted for that. A
// drained region does so even if no census can follow yet, because its agents are about to stop.
func (l *Ledger) ScanDue(r *Region) (config uint64, isDue bool) {
	c := &l.accounts.census
	s := c.storeOf(r)
	if s == nil || !c.isNeeded(l.clock) {
		return 0, false
	}
	config = c.config()
	if s.isScanned(config) || r.Confirmed < config {
		return 0, false
	}
	_, isLost := l.LostRecords()
	return config, s.isRetired() || !isLost
}

// Unscanned returns the regions whose scans the next census waits for.
func (l *Ledger) Unscanned() (regions []*Region) {
	c := &l.accounts.census
	config := c.config()
	for _, s := range c.stores {
		if r := l.Region(s.region); r != nil && !s.isScanned(config) {
			regions = append(regions, r)
		}
	}
	return regions
}

// CensusIsFull reports whether the next census has to wait, because there is no room for its keys.
func (l *Ledger) CensusIsFull() bool {
	c := &l.accounts.census
	keys := l.Len()
	for _, s := range c.stores {
		keys += s.scan.used.Len()
	}
	for _, taken := range c.taken {
		keys += taken.used.Len()
	}
	return keys > maxCensusKeys
}

// followCensus runs after each batch. It drops what has expired, and takes a census if all scans are there.
func (l *Ledger) followCensus() {
	c := &l.accounts.census
	j := &l.accounts.journal
	c.stores = slices.DeleteFunc(c.stores, func(s *store) bool { return s.isRetired() && l.clock >= s.until })
	c.shortfalls = slices.DeleteFunc(c.shortfalls, func(s shortfall) bool {
		return l.clock >= s.until && j.isAdopted(s.config)
	})
	for len(c.taken) > 0 && c.taken[0].step <= j.steps[0].number {
		c.taken = withoutFirst(c.taken, c.taken[0])
	}
	if !c.isNeeded(l.clock) {
		return
	}
	config := c.config()
	lacksScan := func(s *store) bool { return !s.isScanned(config) }
	if !slices.ContainsFunc(c.stores, lacksScan) && !l.CensusIsFull() {
		l.takeCensus()
	}
}

// takeCensus combines the scans. A key with an account counts as used too, because a pool may have paid for it.
func (l *Ledger) takeCensus() {
	c := &l.accounts.census
	next := &census{step: l.accounts.journal.last().number}
	var used []quota.Fingerprint
	for k := range l.accounts.byKey {
		used = append(used, quota.FingerprintOf(k))
	}
	for _, s := range c.stores {
		used = s.scan.used.AppendTo(used)
		if !s.isRetired() {
			next.scans = append(next.scans, scanTime{s.region, s.scan.incarnation, s.scan.since})
			s.scan = scan{}
		}
	}
	next.used = quota.NewKeyFilter(used)
	next.id = digestOfRecord(next.encode())
	c.taken = append(c.taken, next)
	c.shortfalls = nil
}

// unusedAt returns the latest step of the journal after which a census has found a key unused, or 0 if none has.
func (c *censusState) unusedAt(k quota.Key, s *split) uint64 {
	if len(c.taken) == 0 || s.algorithm == (slidingPool{}) {
		return 0
	}
	fingerprint := quota.FingerprintOf(k)
	for _, taken := range slices.Backward(c.taken) {
		if !taken.used.Has(fingerprint) {
			return taken.step
		}
	}
	return 0
}

// LatestCensus returns the ID of the latest census that still matters, or 0.
func (l *Ledger) LatestCensus() uint64 {
	taken := l.accounts.census.taken
	if len(taken) == 0 {
		return 0
	}
	return taken[len(taken)-1].id
}

// CensusAfter returns the next census for an agent of a region, whose last one has the given ID. It returns nil if the
// agent is up to date. If the ID is unknown, the agent starts over with the oldest census.
func (l *Ledger) CensusAfter(id uint64, region string) *quota.Census {
	taken := l.accounts.census.taken
	if id == l.LatestCensus() {
		return nil
	}
	if len(taken) == 0 {
		return &quota.Census{}
	}
	i := slices.IndexFunc(taken, func(c *census) bool { return c.id == id }) + 1
	next := &quota.Census{ID: taken[i].id, Keep: i + 1}
	for _, s := range taken[i].scans {
		if s.region == region {
			next.Used = taken[i].used
			next.Incarnation = s.incarnation
			next.Since = s.since
		}
	}
	return next
}
