package demand

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/quorate/quorate/coordinator/quota"
)

// shard holds a part of the keys under one lock.
type shard struct {
	mu          sync.Mutex
	max         int
	now         quota.Micros // of the last Collect: observations have no clock
	keys        map[quota.Key]*entry
	recent      recency
	dirty       []*entry      // entries with something to report; dropped ones stay until compacted
	lastReports []quota.Usage // last reports of forgotten keys, at most max
	changed     *atomic.Int64
	pressure    *pressure
	// hurriedUntil is ahead of now by hurryEvery for each new key that was urgent lately: see mayHurry.
	hurriedUntil quota.Micros
}

// entry is one key.
type entry struct {
	shard        *shard
	newer, older *entry // its neighbours in shard.recent
	usage        quota.Usage
	since        quota.Micros // start of the window of usage
	touched      quota.Micros
	refusedIn    quota.Epoch  // the lease under which a request last found too few tokens
	roomUntil    quota.Micros // until when a request that another limit holds up is reported
	dirty        bool
	dropped      bool // forgotten; it may still be in the dirty list
	reported     bool // it was reported, so a last empty report is due
	low          bool // below half the burst, until it is back at three quarters
	denying      bool // denied in this window or in the previous one
	denied       bool // denied in this window
	hasty        bool // some request of this window was not patient
	pressed      bool // some observation was not calm, so the leader may be following the key
}

// find returns the entry of k. It makes room for a new one if needed.
func (s *shard) find(k quota.Key) *entry {
	if e, ok := s.keys[k]; ok {
		return e
	}
	if len(s.keys) >= s.max {
		s.evict()
	}
	e := &entry{shard: s, since: s.now}
	e.usage.Key = k
	s.recent.add(e)
	s.keys[k] = e
	return e
}

// roomLife is for how long a costly request keeps its room while only other limits deny it. It passes only if all have
// its tokens at once. But the retries of a customer whose budget is spent must not keep them for ever.
const roomLife = 30 * quota.Second

// keepsRoom reports whether k has admitted or refused a request of several tokens within roomLife.
func (s *shard) keepsRoom(k quota.Key) bool {
	e := s.keys[k]
	return e != nil && s.now < e.roomUntil
}

// touch returns an entry that is about to change, as the most recent one, with something to report.
func (s *shard) touch(e *entry) *entry {
	s.recent.renew(e)
	e.touched = s.now
	if !e.dirty {
		e.dirty = true
		s.dirty = append(s.dirty, e)
		s.countChange()
	}
	return e
}

// countChange counts a key that has something to report.
func (s *shard) countChange() {
	switch p, n := s.pressure, s.changed.Add(1); {
	case n >= p.maxCalm:
		p.press()
	case n == 1 && p.isPressing.Load(): // the last Collect has taken the change that pressed
		p.signal()
	}
}

// evict forgets the key that was idle for longest. If there is room, it keeps a last report of it.
func (s *shard) evict() {
	e := s.recent.oldest
	s.forget(e)
	keep := (e.dirty || e.reported) && len(s.lastReports) < s.max
	if keep {
		u := e.usage
		u.Window, u.GaveBack = (s.now - e.since).Duration(), u.GaveBack || u.Admitted < 0
		s.lastReports = append(s.lastReports, u)
		s.countChange()
	}
	if e.dirty {
		s.changed.Add(-1)
	}
	if len(s.dirty) > 2*s.max {
		s.dirty = slices.DeleteFunc(s.dirty, func(e *entry) bool { return e.dropped })
	}
}

func (s *shard) forget(e *entry) {
	s.recent.remove(e)
	delete(s.keys, e.usage.Key)
	e.dropped = true
}

// collect appends the reports of the shard to out, up to limit in all.
func (s *shard) collect(out []quota.Usage, now, idle quota.Micros, room *quota.Room) []quota.Usage {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.now = max(now, s.now)
	if len(s.keys) == 0 && len(s.dirty) == 0 && len(s.lastReports) == 0 {
		return out // most shards of an agent with few keys
	}
	n := 0
	for n < len(s.lastReports) && room.Take(s.lastReports[n].Key) {
		n++
	}
	out = append(out, s.lastReports[:n]...)
	s.lastReports = slices.Delete(s.lastReports, 0, n)
	s.changed.Add(-int64(n))

	taken := 0
	for _, e := range s.dirty {
		if !e.dropped && !room.Take(e.usage.Key) {
			break
		}
		taken++
		if !e.dropped {
			out = append(out, e.report(s.now))
			s.changed.Add(-1)
		}
	}
	s.dirty = slices.Delete(s.dirty, 0, taken)

	for e := s.recent.oldest; e != nil; e = s.recent.oldest {
		if e.dirty || s.now-e.touched < idle || e.reported && !room.Take(e.usage.Key) {
			break
		}
		if e.reported && e.pressed {
			out = append(out, e.report(s.now))
		}
		s.forget(e)
	}
	return out
}

// observe adds o and reports whether it is urgent.
func (e *entry) observe(o *Observation) (urgent bool) {
	u := &e.usage
	before := u.Admitted
	switch {
	case o.isHeldUp():
	case o.Admitted || o.Waits:
		if !o.Waited {
			u.Admitted = min(u.Admitted+o.Cost, quota.MaxTokens)
		}
	case o.Enough: // it was counted as admitted when it began to wait, and was not denied here
		u.Admitted -= o.Cost
	case o.Waited: // without success: it was counted as admitted when it began to wait
		u.Admitted = max(min(u.Admitted, 0), u.Admitted-o.Cost)
		fallthrough
	default:
		u.Denied = min(u.Denied+max(o.Cost, 0), quota.MaxTokens)
	}
	switch { // what people see changes only with the decision
	case o.Waits:
		u.Undecided += u.Admitted - before
	case o.Waited && o.Admitted:
		u.Undecided -= o.Cost
	case o.Waited:
		u.Undecided -= before - u.Admitted
	}
	if o.PaidElsewhere {
		u.PaidElsewhere = min(u.PaidElsewhere+o.Cost, quota.MaxTokens)
	}
	refused := !o.Admitted && !o.Enough
	if refused {
		// A caller who waits sends nothing else, so each lease that leaves one waiting is news.
		urgent = !e.denying || o.Waits && o.Epoch != e.refusedIn
		e.denying, e.denied, e.refusedIn = true, true, o.Epoch
	}
	e.hasty = e.hasty || !o.Patient
	u.Patient = !e.hasty
	isCalm := e.isCalm(o)
	if !isCalm {
		e.pressed = true
		e.shard.pressure.press()
	}
	if !o.Enough && o.Cost > quota.Token {
		e.roomUntil = e.touched + roomLife
	}
	needs, overtaken := o.Cost-o.Owed, e.overtaken(o)
	u.Largest = max(u.Largest, needs)
	switch {
	case refused && (o.Waits || !overtaken):
		needs = max(needs, 1) // also a request that costs nothing needs a bucket that is not empty
		u.Refused = min(needs, cmp.Or(u.Refused, needs))
	case !overtaken && max(needs, o.Level, 1) >= u.Refused:
		u.Refused = 0
	}
	if overtaken {
		return urgent
	}
	if o.Blind {
		return false // not urgent: a sync needs the store, too
	}
	u.Level, u.Burst, u.Epoch = o.Level, o.Burst, o.Epoch
	if o.At != 0 {
		e.usage.At = o.At
	}
	switch {
	case o.Level < o.Burst/2 && !isCalm:
		if !urgent && !e.low {
			urgent = e.mayHurry(o)
		}
		e.low = true
	case o.Level >= o.Burst/4*3:
		// Not at half: else a level around half would make every observation urgent.
		e.low = false
	}
	return urgent
}

const (
	// In each shard, one new key with few requests is urgent every hurryEvery, or hurryAtOnce of them after a pause.
	hurryEvery, hurryAtOnce = quota.Second, 8
)

// mayHurry reports whether a level that has just become low is urgent, and counts it. The first request empties a small
// share, so a flood of new keys would cause one sync after the other, although nobody waits.
func (e *entry) mayHurry(o *Observation) bool {
	if e.reported || o.Level < 0 || o.Burst-o.Level > fewTokens {
		return true
	}
	s := e.shard
	until := max(s.hurriedUntil, s.now) + hurryEvery
	if until > s.now+hurryAtOnce*hurryEvery {
		return false
	}
	s.hurriedUntil = until
	return true
}

// overtaken reports whether a later decision was observed before o. Concurrent requests come in any order, and with the level of
// an earlier one the coordinator would send no tokens to those that wait.
func (e *entry) overtaken(o *Observation) bool {
	switch {
	case o.At == 0 || o.Blind:
		return false
	case o.At == e.usage.At: // probably one call to the store has decided both, so the earlier one has left more
		return o.Cost > 0 && o.Epoch == e.usage.Epoch && (o.Level > e.usage.Level || o.Admitted && o.Level == e.usage.Level)
	}
	return o.At < e.usage.At && e.usage.At-o.At < quota.Second // else the store's clock has gone back
}

// report returns the usage of this window and starts the next one.
func (e *entry) report(now quota.Micros) quota.Usage {
	u := e.usage
	u.Window = (now - e.since).Duration()
	// If more was given back than admitted, the rest lowers the next report, as far as the bucket can hold it. Waiting
	// requests that another limit has denied must leave Admitted and Undecided in the same report, or the difference of
	// the two would show them as admitted.
	withdrawn := max(0, min(-u.Admitted, -u.Undecided))
	e.usage.Admitted = min(max(u.Admitted, -u.Burst), -withdrawn)
	e.usage.Undecided = -withdrawn
	u.Undecided += withdrawn
	e.usage.Denied = 0
	e.usage.Patient = false
	e.hasty = false
	e.usage.Largest = 0
	e.usage.Refused = 0
	e.usage.PaidElsewhere = 0
	u.Admitted, u.GaveBack, e.usage.GaveBack = max(u.Admitted, 0), u.GaveBack || u.Admitted < 0, false
	e.since, e.touched, e.dirty, e.reported = now, now, false, true
	e.denying, e.denied = e.denied, false
	return u
}

// restore adds a report that was not delivered.
func (e *entry) restore(u quota.Usage, now quota.Micros) {
	if !e.dirty && !e.reported {
		e.usage.Level, e.usage.Burst, e.usage.Epoch = u.Level, u.Burst, u.Epoch
		e.usage.At = u.At
	}
	if u.Refused > 0 && (!e.dirty || max(e.usage.Largest, e.usage.Level) < u.Refused) {
		e.usage.Refused = cmp.Or(e.usage.Refused, u.Refused)
	}
	e.usage.Admitted = min(e.usage.Admitted+u.Admitted, quota.MaxTokens)
	e.usage.Denied = min(e.usage.Denied+u.Denied, quota.MaxTokens)
	e.usage.Largest, e.usage.Undecided = max(e.usage.Largest, u.Largest), e.usage.Undecided+u.Undecided
	e.usage.PaidElsewhere = min(e.usage.PaidElsewhere+u.PaidElsewhere, quota.MaxTokens)
	e.usage.GaveBack = e.usage.GaveBack || u.GaveBack
	e.hasty = e.hasty || isHasty(u)
	e.usage.Patient = !e.hasty && (e.usage.Patient || u.Patient)
	e.since = min(e.since, now-quota.MicrosOf(u.Window))
}
