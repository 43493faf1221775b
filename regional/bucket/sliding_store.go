package bucket

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// In a sliding window a token is a slot. An admission uses it for the length of the window. So a
// capacity has no rate, and its period is the length of the window. The level is the burst less the
// slots in use. It is below zero if the capacity has shrunk. The bucket keeps its Log when a lease
// begins or ends, so that frees no slot.

// slidingWindow is the bucket of a sliding window at one moment, before it is charged. It is zero
// for buckets of other kinds.
type slidingWindow struct {
	Log
	at, length quota.Micros
}

// slidingBalance is balance for a sliding window. next is the assignment to apply, if there is one.
//
// Only Base slots of the standing share were free at Since for certain. If the record is older or
// missing, nobody knows what used the others. So they count as admitted at Since.
func (r Region) slidingBalance(time, high quota.Micros, rec Record, found bool, log Log, st Standing, mode Mode, next quota.Assignment) (b Balance, w slidingWindow) {
	live := r.live(high)
	w = slidingWindow{at: time, length: st.Rate.Per}
	if found {
		w.at, w.Log = max(time, rec.At), log
	}
	unknown := !found || rec.At < st.Since
	if unknown {
		w.at = max(w.at, st.Since)
	}
	w.Log = w.Log.prune(w.at, w.length)
	if unknown && st.Since > w.at-w.length {
		held := quota.Tokens(0)
		if found && live && r.leased(rec) {
			held = rec.Lease.Burst
		}
		w.Log = w.Admit(st.Since, w.length, unknownSlots(held, st, next))
	}

	b = Balance{Holding: OnStanding, Capacity: quota.Capacity{Rate: quota.Rate{Per: w.length}, Burst: st.Burst}, Missing: !found}
	switch {
	case found && r.leased(rec) && (live || mode == ModeHold):
		if b.Holding = OnLease; !live {
			b.Holding = OnHold
		}
		b.Capacity.Burst, b.Epoch = rec.Lease.Burst, rec.Epoch
		if rec.Leaving {
			b.Capacity.Burst = min(rec.Lease.Burst, st.Burst)
		}
	case !live && mode == ModeDeny:
		b.Holding = Denied
	case !live && mode == ModeAllow:
		b.Holding = Allowed
	case st.Burst <= 0:
		b.Holding, b.Capacity.Burst = OnNothing, 0
	}
	w.fillBalance(&b)
	return b, w
}

// unknownSlots returns how many slots others may have used: those of the standing share that were not free, and
// those of a new lease that its credit does not cover, because the share was larger before. The region knows what
// uses the slots of the lease that it holds.
func unknownSlots(held quota.Tokens, st Standing, next quota.Assignment) quota.Tokens {
	share := max(st.Burst, st.Configured)
	return max(0, share-max(st.Base, held)) + max(0, next.Lease.Burst-max(share, held)-next.Credit)
}

// fillBalance sets the fields of b that follow from the log.
func (w *slidingWindow) fillBalance(b *Balance) {
	b.Level = b.Capacity.Burst - w.inUse()
	b.Reset = w.untilFree(w.at, w.length)
	b.Fresh = w.untilFreeIfAdmitted(w.at, w.length)
}

// retryAfter returns how long until the bucket has free slots for cost. It is 0 if it has them, and
// also if cost is larger than the burst.
func (w *slidingWindow) retryAfter(b *Balance, cost quota.Tokens) quota.Micros {
	if cost <= b.Level || cost > b.Capacity.Burst {
		return 0
	}
	return w.wait(w.at, w.length, cost-b.Level)
}

// updateLog changes the log by what the level of b has changed.
func (w *slidingWindow) updateLog(b *Balance) {
	switch more := b.Capacity.Burst - b.Level - w.inUse(); {
	case more > 0:
		w.Log = w.Admit(w.at, w.length, more)
	case more < 0:
		w.Log = w.Refund(-more)
	}
}

// updateWindows updates the sliding windows after a run, of which n requests were admitted. left
// has the balances after the run. It returns how long the denied requests have to wait for each
// window.
func (r Run) updateWindows(windows []slidingWindow, left []Balance, n int) []quota.Micros {
	waits := make([]quota.Micros, len(windows))
	for i := range windows {
		w, b, cost := &windows[i], &left[i], max(r.Costs[i], 0)
		if w.length == 0 {
			continue
		}
		w.updateLog(b)
		if n < r.Count {
			waits[i] = w.retryAfter(b, cost)
		}
	}
	return waits
}

// Await sets how long the denied requests of a run have to wait, see TakeRuns.
func Await(buckets []Balance, waits []quota.Micros) {
	for i, w := range waits {
		buckets[i].Wait = w
	}
}

// writeWindow stores the bucket of a sliding window until all its slots are free.
func (s *Store) writeWindow(now quota.Micros, key quota.Key, rec Record, w slidingWindow) {
	if rec.Session != s.region.Session {
		rec = Record{}
	}
	rec.Level, rec.At, rec.Incarnation = 0, w.at, s.region.Incarnation
	life := w.at - now + w.untilFree(w.at, w.length) + slack
	if rec.Epoch > 0 {
		life += leaseLife
	}
	life = min(life, maxLife)
	s.records[key] = stored{Record: rec, counters: s.counters(), log: w.Log, life: life, expires: now + life}
}

// Log returns the stored log of a sliding window. Do not change it.
func (s *Store) Log(key quota.Key) Log { return s.records[key].log }

// chargeWindow is Charge for a sliding window.
func (s *Store) chargeWindow(now, high quota.Micros, c Charge) {
	rec, found := s.find(c.Key)
	_, w := s.region.slidingBalance(now, high, rec, found, s.records[c.Key].log, c.Standing, ModeStanding, quota.Assignment{})
	w.Log = w.admitEarlier(w.at, c.Age, w.length, c.Tokens)
	s.writeWindow(now, c.Key, rec, w)
}

// applyToWindow is Apply for a sliding window. From now on the region admits by the new lease, and
// keeps the slots in use until they are free.
func (s *Store) applyToWindow(now quota.Micros, a quota.Assignment, w slidingWindow) {
	next := Record{Session: a.Session, Epoch: a.Epoch, Lease: a.Lease}
	next.Leaving = a.Release && w.wholeInUse() > a.Lease.Burst
	next.Released = a.Release && !next.Leaving
	s.writeWindow(now, a.Key, next, w)
}

// nextFree returns how long until the first of the slots in use is free, 0 if none is in use.
func (w *slidingWindow) nextFree() time.Duration {
	if len(w.Log) == 0 {
		return 0
	}
	return w.wait(w.at, w.length, 1).Duration()
}

// wholeInUse returns how many slots are in use, in whole tokens.
func (w *slidingWindow) wholeInUse() quota.Tokens {
	used := w.inUse()
	if rest := used % quota.Token; rest > 0 {
		used = min(used, quota.MaxTokens-quota.Token) + quota.Token - rest
	}
	return used
}
