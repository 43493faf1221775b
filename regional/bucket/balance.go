package bucket

import (
	"cmp"

	"github.com/quorate/quorate/coordinator/quota"
)

// Balance is one bucket at one moment, refilled and not yet charged.
type Balance struct {
	Holding Holding
	Level   quota.Tokens
	// Unspent is the part of the elapsed time that has not become tokens yet.
	Unspent  quota.Micros
	Capacity quota.Capacity
	Epoch    quota.Epoch
	// Held is the part of the burst that prefetched tokens take up. The level cannot rise above the
	// rest.
	Held quota.Tokens
	// Spent is what the region has spent of a fixed window. So much can be given back.
	Spent quota.Tokens
	// withheld is what ModeShareOnly hides of a fixed window's level. It stays in the record.
	withheld quota.Tokens
	// For a sliding window only. Reset is the time until all slots are free. Fresh is the same if
	// something is admitted now, and is never 0. Wait is how long a denied request has to wait, 0
	// if none was denied.
	Reset, Fresh, Wait quota.Micros
	// Missing says that there is no record.
	Missing bool
	changed bool // the level differs from the stored one, or did in between
}

// live reports whether the region's session can be relied on at t.
func (r Region) live(t quota.Micros) bool { return r.Session != 0 && t < r.Deadline }

// leased reports whether the record's lease belongs to the region's session. The lease is in force
// only before the deadline.
func (r Region) leased(rec Record) bool {
	return rec.Epoch > 0 && !rec.Released && r.Session != 0 && rec.Session == r.Session
}

// wakes returns when the record's standing share wakes, 0 without a lease. Until then the region
// has at most the size of its lease. This also holds for a lease that covers the share, because the
// share may grow.
func (r Region) wakes(rec Record) quota.Micros {
	switch {
	case rec.Epoch == 0 || rec.Released:
		return 0
	case r.Session != 0 && rec.Session == r.Session:
		return r.Wake
	}
	return r.Woke
}

// balance refills a bucket to time. found says that there is a record of the region's incarnation.
// high is time, or the region's high-water mark if that is later. at is the time of the balance.
func (r Region) balance(time, high quota.Micros, rec Record, found bool, st Standing, mode Mode) (b Balance, at quota.Micros) {
	if st.Lasts > 0 {
		return r.fixedBalance(time, high, rec, found, st, mode)
	}
	live := r.live(high)
	if found && r.leased(rec) && (live || mode == ModeHold && rec.Lease.In(st.Rate.Per).Covers(st.Capacity)) {
		at = max(time, rec.At)
		b = Balance{Holding: OnLease, Capacity: rec.Lease, Epoch: rec.Epoch}
		if !live {
			b.Holding = OnHold
		}
		b.Level, b.Unspent = rec.refill(b.Capacity, rec.Level, rec.At, at)
		b.Held = rec.prefetched(at)
		return b, at
	}

	b = Balance{Holding: OnStanding, Capacity: st.Capacity}
	wake, asleep := r.wakes(rec), rec.Lease.Min(st.Capacity)
	if found && high < wake {
		b.Capacity = asleep
	}
	switch {
	case !live && mode == ModeDeny:
		b.Holding = Denied
	case !live && mode == ModeAllow:
		b.Holding = Allowed
	case b.Capacity.Burst <= 0:
		b.Holding = OnNothing
		b.Capacity.Rate.Tokens, b.Capacity.Burst = 0, 0
	}
	if !found {
		// There is no record to store a fraction in, so it is dropped.
		b.Level, _ = st.Refill(st.Base, time-st.Began())
		b.Missing = true
		return b, time
	}
	at = max(time, rec.At)
	level, from := rec.Level, rec.At
	if from < st.Since {
		// The share may have been smaller for a while, and nobody wrote the record then. Refill it at
		// the rate that is certain, and cut it to Base, like a bucket without a record.
		earlier := quota.Capacity{Rate: st.Earlier, Burst: st.Base}
		level, _ = rec.refill(earlier, level, max(from, wake, st.Start), st.Since)
		from = st.Since
	}
	if from < wake {
		// The share slept for a part of the time, or still does. Until it wakes, it has the size of
		// the lease.
		until := max(from, min(at, wake))
		level, _ = rec.refill(asleep, min(level, asleep.Burst), from, until)
		from = until
	}
	// Cut first: a level above the burst must not survive as "full".
	b.Level, b.Unspent = rec.refill(b.Capacity, min(level, b.Capacity.Burst), from, at)
	b.Held = rec.prefetched(at)
	return b, at
}

// Judge returns the verdict on an ask. charged says that the take was admitted. The verdict then
// shows the level after the charge.
func Judge(a *Ask, b Balance, charged bool) Verdict {
	v := Verdict{Holding: b.Holding, Capacity: b.Capacity, Epoch: b.Epoch, Fresh: b.Fresh}
	switch least := a.least(a.Cost); {
	case least == 0 || b.Holding == Allowed:
		v.Admitted = true
	case b.Holding == Denied:
		v.Retry = Forever
	case b.Level >= least:
		v.Admitted = true
	default:
		v.Never = least > b.Capacity.Burst
		v.Retry = wait(b, b.Level, least)
	}
	if charged {
		was := b.Level
		a.charge(&b, a.Cost, 1)
		if a.Settle && a.Cost > 0 && b.Holding != Allowed {
			v.Uncharged = a.Cost - (was - b.Level)
		}
	}
	v.Level, v.Unspent = b.Level, b.Unspent
	v.Full = wait(b, v.Level, b.Capacity.Burst)
	if b.Fresh > 0 && v.Full > 0 {
		v.Full = b.Reset
	}
	return v
}

// wait returns how long a bucket at level needs, from the time of b, to have want tokens.
func wait(b Balance, level, want quota.Tokens) quota.Micros {
	switch {
	case level >= want:
		return 0
	case b.Fresh > 0 && want <= b.Capacity.Burst:
		return max(1, cmp.Or(b.Wait, b.Reset))
	}
	w, ok := b.Capacity.TimeTo(level, want)
	if !ok {
		return Forever
	}
	return max(1, w-b.Unspent)
}

const (
	slack     = quota.Second                // added to the time until full: for rounding in the scripts, and for prefetched tokens
	leaseLife = 3600 * quota.Second         // added for a record with a lease
	maxLife   = 7300 * 86400 * quota.Second // longer than MaxPeriod, because an expired record counts as refilled
)

// Lifetime returns how long to keep a record. A missing record counts as refilled. So the record is
// kept until the bucket is full, both at the capacity in force and at the standing share. asleep is
// how long the share still sleeps; it gains nothing until then. The result is between 1 second and
// 20 years.
func Lifetime(level quota.Tokens, inForce, standing quota.Capacity, leased bool, asleep quota.Micros) quota.Micros {
	life := max(asleep, 0) + toFull(min(level, standing.Burst), standing)
	if asleep <= 0 {
		life = max(life, toFull(level, inForce))
	}
	life += slack
	if leased {
		life += leaseLife
	}
	return min(life, maxLife)
}

// life is Lifetime, or the time for which a fixed window is needed.
func (st Standing) life(level quota.Tokens, inForce quota.Capacity, leased bool, asleep quota.Micros) quota.Micros {
	if st.Lasts > 0 {
		return min(st.Lasts+slack, maxLife)
	}
	return min(Lifetime(level, inForce, st.Capacity, leased, asleep)+st.Linger, maxLife)
}

func toFull(level quota.Tokens, c quota.Capacity) quota.Micros {
	if w, ok := c.TimeTo(level, c.Burst); ok {
		return min(w, maxLife)
	}
	return maxLife
}

// Merge returns asks with at most one ask for each key. Asks for the same key add up their costs,
// and the largest Prefetch counts. The other fields are those of the first ask. index[i] is the
// position of asks[i] in merged. index is nil if nothing was merged.
func Merge(asks []Ask) (merged []Ask, index []int) {
	for i := range asks {
		for j := range i {
			if asks[i].Key == asks[j].Key {
				return merge(asks)
			}
		}
	}
	return asks, nil
}

func merge(asks []Ask) (merged []Ask, index []int) {
	at := make(map[quota.Key]int, len(asks))
	index = make([]int, len(asks))
	for i, a := range asks {
		j, ok := at[a.Key]
		if !ok {
			j = len(merged)
			at[a.Key] = j
			merged = append(merged, a)
		} else {
			merged[j].Cost = max(-quota.MaxTokens, min(merged[j].Cost+a.Cost, quota.MaxTokens))
			merged[j].Prefetch = max(merged[j].Prefetch, a.Prefetch)
		}
		index[i] = j
	}
	return merged, index
}

// Spread undoes Merge on the verdicts. The first ask for a key gets its prefetched tokens.
func Spread(verdicts []Verdict, index []int) []Verdict {
	if index == nil {
		return verdicts
	}
	out := make([]Verdict, len(index))
	for i, j := range index {
		out[i] = verdicts[j]
		verdicts[j].Prefetched = Prefetched{}
	}
	return out
}
