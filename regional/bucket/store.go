package bucket

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Store is a region's store in memory. It is the reference for the Redis scripts, and the store of
// the simulator. Every method takes the time of the store's own clock, like Redis TIME; it may go
// backward. A Store is not safe for concurrent use.
type Store struct {
	records map[quota.Key]stored
	region  Region
	since   quota.Micros
	first   bool
	config  Adopted
	prev    Adopted
	owns    quota.Micros
	lineage string       // as in State
	wake    quota.Micros // how long after the last renewal the region's sleeping shares wake
	// high is the latest time that a region operation has seen. Deadlines are compared with it, so
	// that a clock that steps back does not revive a lease.
	high quota.Micros
}

type stored struct {
	Record
	counters string // Store.counters when it was written
	log      Log    // of a sliding window
	noExpiry bool
	life     quota.Micros // counted from the last write, or with noExpiry from the end of the session
	expires  quota.Micros // Forever while its lease belongs to the region's session
}

// NewStore returns an empty store without an incarnation. Sleeping shares wake when the region has
// not heard from the coordinator for the time wake, see quota.Timing.
func NewStore(wake quota.Micros) *Store {
	return &Store{records: make(map[quota.Key]stored), wake: wake}
}

// Clone returns a copy that shares nothing, like a replica or a dump.
func (s *Store) Clone() *Store {
	c := *s
	c.records = maps.Clone(s.records)
	return &c
}

// Len returns the number of records.
func (s *Store) Len() int { return len(s.records) }

// Keys returns the keys that have a record, in ascending order.
func (s *Store) Keys() []quota.Key { return slices.Sorted(maps.Keys(s.records)) }

// RecordScan returns the next page of the keys that have a record, and says whether it is the last. All pages together
// have each key whose record exists from the first page to the last. They may have others, and may repeat a key.
type RecordScan func(context.Context) (keys []quota.Key, isDone bool, err error)

// Current reports whether the store has this incarnation and this configuration. Otherwise a take
// that names them is stale.
func (s *Store) Current(incarnation string, config uint64) bool {
	return s.region.Incarnation == incarnation && s.region.Config == config
}

// Read returns the record of key as it is stored.
func (s *Store) Read(key quota.Key) (Record, bool) {
	r, ok := s.records[key]
	return r.Record, ok
}

// Life returns how long the record of key lives, 0 without one. It counts from the last write, or
// from the end of the session if the record is Kept.
func (s *Store) Life(key quota.Key) quota.Micros { return s.records[key].life }

// Kept reports whether the record of key has no expiry time until its session ends.
func (s *Store) Kept(key quota.Key) bool { return s.records[key].noExpiry }

// Sweep drops the expired records and returns their keys.
func (s *Store) Sweep(now quota.Micros) []quota.Key {
	var gone []quota.Key
	for k, r := range s.records {
		if r.expires == Forever && (r.Session != s.region.Session || s.high >= s.region.Wake) {
			// Its session is over. Once the share is awake, a missing record counts as a full one.
			r.expires = max(now, s.region.Wake) + r.life
			s.records[k] = r
		}
		if r.expires <= now {
			gone = append(gone, k)
			delete(s.records, k)
		}
	}
	return gone
}

func (s *Store) find(key quota.Key) (Record, bool) {
	r, ok := s.records[key]
	if !ok || r.counters != s.counters() {
		return Record{}, false
	}
	return r.Record, true
}

// open is find for a bucket that is about to be used.
func (s *Store) open(now quota.Micros, key quota.Key, st Standing) (Record, bool) {
	rec, found := s.find(key)
	if st.isWholeBucket() {
		rec = rec.under(st.Capacity, now)
	}
	return rec, found
}

// write stores a bucket. It clears the lease of an older session only when the shares of that
// session have woken. Until then the lease limits the share, even if it covers the share today: a
// new configuration can raise the share. The lease of a fixed window stays.
//
// A record with a lease of the current session does not expire, because a missing record counts as
// a share that is awake. The record of a fixed window expires, because it is not needed after the
// window.
func (s *Store) write(now quota.Micros, key quota.Key, rec Record, inForce quota.Capacity, standing Standing) {
	high := max(now, s.high)
	wake := s.region.wakes(rec)
	if rec.Session != s.region.Session && high >= s.region.Woke && standing.Lasts == 0 {
		rec = Record{
			Level: rec.Level, At: rec.At, Prefetched: rec.Prefetched, PrefetchedUntil: rec.PrefetchedUntil,
			Limit: rec.Limit, Peak: rec.Peak,
		}
	}
	rec.Incarnation = s.region.Incarnation
	kept := s.region.leased(rec) && standing.Lasts == 0
	if kept {
		wake, inForce = 0, standing.Capacity // when its lifetime begins, the share is awake
	}
	life := standing.life(rec.Level, inForce, rec.Epoch > 0 && rec.Session == s.region.Session, wake-high)
	if !rec.Peak.isFull() && rec.Epoch == 0 {
		life = max(life, min(toFull(rec.Peak.Level, rec.Peak.Limit)+slack, maxLife))
	}
	expires := now + life
	if kept {
		expires = Forever
	}
	s.records[key] = stored{Record: rec, counters: s.counters(), noExpiry: kept, life: life, expires: expires}
}

// Take asks all buckets at once. It charges all of them or none; a cost below 0 gives back, and a
// cost of 0 only looks. The verdicts are in the order of the asks. A bucket that admits because of
// its mode is not charged.
func (s *Store) Take(now quota.Micros, asks []Ask) (admitted bool, verdicts []Verdict) {
	merged, index := Merge(asks)
	run := Run{Count: 1, Costs: make([]quota.Tokens, len(merged))}
	for i := range merged {
		run.Costs[i] = merged[i].Cost
	}
	// Most requests have one limit. Then these are on the stack.
	start, n, waits := slices.Grow(make([]Balance, 0, 1), len(merged))[:len(merged)], make([]int, 1), make([][]quota.Micros, 1)
	prefetched := s.takeRuns(now, merged, []Run{run}, start, n, waits)
	Await(start, waits[0])
	verdicts = Verdicts(merged, start, 0, n[0])
	for i, g := range prefetched {
		verdicts[i].Prefetched = g
	}
	return n[0] == 1, Spread(verdicts, index)
}

// Judge returns the verdicts on a take that something else denies. It charges nothing.
func (s *Store) Judge(now quota.Micros, asks []Ask) []Verdict {
	merged, index := Merge(asks)
	run := Run{Count: 1, Denied: true, Costs: make([]quota.Tokens, len(merged))}
	for i := range merged {
		run.Costs[i] = merged[i].Cost
	}
	start, _, waits, _ := s.TakeRuns(now, merged, []Run{run})
	Await(start, waits[0])
	return Spread(Verdicts(merged, start, 0, 0), index)
}

// TakeRuns serves many requests for the same buckets, as if they came one after another. asks has
// each bucket once, and its costs are ignored. runs has the requests in their order, with their
// costs. It returns
//
//   - start: the buckets before the first request
//   - admitted: how many requests of each run were admitted
//   - waits: for each run, how long its denied requests have to wait for each sliding window
//   - prefetched: how much was prefetched of each bucket, nil if no ask wants that. Tokens are
//     prefetched after all runs, if at least one request was admitted.
func (s *Store) TakeRuns(now quota.Micros, asks []Ask, runs []Run) (start []Balance, admitted []int, waits [][]quota.Micros, prefetched []Prefetched) {
	start, admitted, waits = make([]Balance, len(asks)), make([]int, len(runs)), make([][]quota.Micros, len(runs))
	return start, admitted, waits, s.takeRuns(now, asks, runs, start, admitted, waits)
}

// takeRuns is TakeRuns. It writes start, admitted and waits into memory of the caller.
func (s *Store) takeRuns(now quota.Micros, asks []Ask, runs []Run, start []Balance, admitted []int, waits [][]quota.Micros) (prefetched []Prefetched) {
	high := max(now, s.high)
	ats := make([]quota.Micros, len(asks))
	// Most requests have one limit. Then windows and left are on the stack.
	windows := slices.Grow(make([]slidingWindow, 0, 1), len(asks))[:len(asks)]
	for i, a := range asks {
		rec, found := s.open(now, a.Key, a.Standing)
		if a.Standing.Sliding {
			start[i], windows[i] = s.region.slidingBalance(now, high, rec, found, s.records[a.Key].log, a.Standing, a.Mode, quota.Assignment{})
			continue
		}
		start[i], ats[i] = s.region.balance(now, high, rec, found, a.Standing, a.Mode)
	}
	left := append(make([]Balance, 0, 1), start...)
	for i, r := range runs {
		admitted[i] = r.Admit(asks, left)
		r.Charge(asks, left, admitted[i])
		waits[i] = r.updateWindows(windows, left, admitted[i])
	}
	if slices.ContainsFunc(asks, func(a Ask) bool { return a.Prefetch > 0 }) {
		prefetched = make([]Prefetched, len(asks))
	}
	prefetches := prefetched != nil && slices.ContainsFunc(admitted, func(n int) bool { return n > 0 })
	for i, a := range asks {
		if !prefetches && !left[i].changed {
			continue
		}
		rec, _ := s.open(now, a.Key, a.Standing)
		if prefetches {
			prefetched[i] = s.region.grantPrefetch(&a, &left[i], &rec, high, ats[i])
		}
		if b := left[i]; b.changed {
			if a.Standing.Sliding {
				s.writeWindow(now, a.Key, rec, windows[i])
				continue
			}
			rec.Level, rec.At, rec.Spent = b.Level+b.withheld, ats[i]-b.Unspent, b.Spent
			rec.chargePeak(start[i].Level)
			s.write(now, a.Key, rec, b.Capacity, a.Standing)
		}
	}
	return prefetched
}

// Charge takes tokens that were admitted while the store was away. A level may go below zero, but
// not below Debt. The charges describe the missing records of one incarnation, so another one
// refuses them.
func (s *Store) Charge(now quota.Micros, incarnation string, charges []Charge) error {
	if s.region.Incarnation != incarnation {
		return fmt.Errorf("charge %d keys: %w", len(charges), ErrIncarnation)
	}
	high := max(now, s.high)
	for _, c := range charges {
		if c.Standing.Sliding {
			s.chargeWindow(now, high, c)
			continue
		}
		rec, found := s.open(now, c.Key, c.Standing)
		b, at := s.region.balance(now, high, rec, found, c.Standing, ModeStanding)
		rec.Level, rec.At = max(b.Level-c.Tokens, Debt), at-b.Unspent
		rec.Level = c.Ceiling.lower(rec.Level, b.Capacity, rec.At)
		rec.chargePeak(b.Level)
		if c.Standing.Lasts > 0 {
			rec.Spent = spend(b.Spent, b.Level, rec.Level)
		}
		s.write(now, c.Key, rec, b.Capacity, c.Standing)
	}
	return nil
}

// Apply applies an assignment once. A repeat returns the stored answer.
func (s *Store) Apply(now quota.Micros, incarnation string, ask ApplyAsk) (quota.Applied, error) {
	a, st := ask.Assignment, ask.Standing
	answer := quota.Applied{Key: a.Key, Session: a.Session, Epoch: a.Epoch}
	if s.region.Incarnation != incarnation {
		return answer, fmt.Errorf("apply assignment %d of %q: %w", a.Epoch, a.Key, ErrIncarnation)
	}
	s.high = max(s.high, now)
	rec, found := s.open(now, a.Key, st)
	same := found && rec.Session == a.Session
	var w slidingWindow
	if st.Sliding {
		_, w = s.region.slidingBalance(now, s.high, rec, found, s.records[a.Key].log, st, ModeStanding, a)
	}
	switch {
	case a.Session == 0 || a.Session != s.region.Session:
		return answer, fmt.Errorf("apply assignment %d of %q: %w", a.Epoch, a.Key, ErrOldSession)
	case same && a.Epoch == rec.Epoch && rec.Epoch > 0:
		answer.Surrendered, answer.InUse, answer.NextFree = rec.Surrendered, w.wholeInUse(), w.nextFree()
		if rec.overPrefetched(s.high, a.Lease.Burst) {
			return answer, fmt.Errorf("apply assignment %d of %q: %w", a.Epoch, a.Key, ErrSettling)
		}
		return answer, nil
	case s.high >= s.region.Deadline:
		return answer, fmt.Errorf("apply assignment %d of %q: %w", a.Epoch, a.Key, ErrExpired)
	case a.Epoch == 0 || same && a.Epoch < rec.Epoch:
		return answer, fmt.Errorf("apply assignment %d of %q: %w", a.Epoch, a.Key, ErrStaleEpoch)
	}

	if st.Sliding {
		if st.Config != s.region.Config {
			return answer, fmt.Errorf("apply assignment %d of %q by configuration %d: %w", a.Epoch, a.Key, st.Config, ErrOldConfig)
		}
		s.applyToWindow(now, a, w)
		answer.InUse, answer.NextFree = w.wholeInUse(), w.nextFree()
		return answer, nil
	}
	b, at := s.region.balance(now, s.high, rec, found, st, ModeStanding)
	next := Record{
		At: at, Session: a.Session, Epoch: a.Epoch, Released: a.Release,
		Prefetched: rec.Prefetched, PrefetchedUntil: rec.PrefetchedUntil, Spent: rec.Spent,
		Limit: rec.Limit, Peak: rec.Peak,
	}
	if !a.Release {
		next.Lease = a.Lease
	} else if st.Lasts > 0 {
		next.Lease = quota.Capacity{Rate: quota.Rate{Tokens: st.Burst}, Burst: rec.Spent}
	}
	// Drop the time that has not become tokens yet: at a higher rate it would give too many.
	next.Level, next.Surrendered = deposit(b.Level, a.Credit, room(a.Lease.Burst, next.prefetched(s.high)))
	s.write(now, a.Key, next, st.Capacity, st)
	answer.Surrendered = next.Surrendered
	if next.overPrefetched(s.high, a.Lease.Burst) {
		return answer, fmt.Errorf("apply assignment %d of %q: %w", a.Epoch, a.Key, ErrSettling)
	}
	return answer, nil
}

// deposit adds credit to level and cuts the result to burst. The rest is surrendered. No sum
// exceeds MaxTokens, because a script could not represent it.
func deposit(level, credit, burst quota.Tokens) (kept, surrendered quota.Tokens) {
	if level >= 0 && credit > burst-level {
		return burst, min(credit-(burst-level), quota.MaxTokens)
	}
	level += credit
	return min(level, burst), max(0, level-burst)
}
