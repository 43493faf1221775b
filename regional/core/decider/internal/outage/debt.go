package outage

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/lease"
)

// debt is one key's in-memory bucket under on_store_failure: local, with the tokens that it has admitted during an
// outage. These are charged to the store when it recovers (BeginCharges, EndCharges), or it would hand them out again.
type debt struct {
	since    quota.Micros // when it began
	owed     quota.Tokens // what was admitted and is due
	level    quota.Tokens // of the local bucket at the time at
	at       quota.Micros
	burst    quota.Tokens // the largest burst the local bucket had
	log      bucket.Log   // of a sliding window, in place of level and at
	window   quota.Micros // the length of a sliding window, otherwise 0
	config   uint64       // the newer rules that counted it, 0 for those that the region has adopted
	charging bool         // it is on its way to the store
	// earlier is this agent's part of how far below zero the store's bucket may have been when the outage began. unused
	// is the refill that has overflowed the local bucket since, up to earlier: it would have repaid that overdraft.
	earlier, unused quota.Tokens
}

// noteUnused adds the overflow since the last update to d.unused. Call it before charging a bucket that is full.
func (d *debt) noteUnused(now quota.Micros, part quota.Capacity) {
	enlarged := quota.Capacity{Rate: part.Rate, Burst: part.Burst + d.earlier - d.unused}
	level, _ := enlarged.Refill(min(d.level, part.Burst), now-d.at)
	d.unused += max(0, level-part.Burst)
}

// setLevel notes the local bucket after a charge or a refund.
func (d *debt) setLevel(now quota.Micros, v *bucket.Verdict, burst quota.Tokens) {
	d.level, d.burst = v.Level, max(d.burst, burst)
	d.at = max(d.at, now-v.Unspent) // a request that has waited for the store can be older than the last one
}

// slidingParts is into how many parts the debt of a sliding window is divided by age. Each costs the store a charge. A
// slot is free late by up to one part, and the leader's tally of the next outage lacks these slots.
const slidingParts = 16

// due returns what the store must be charged. For a sliding window, that is what is still inside the window, the oldest
// first. Each part has the age of its youngest admission.
func (d *debt) due(now quota.Micros, k quota.Key, st bucket.Standing) (charges []bucket.Charge) {
	if d.window == 0 {
		return []bucket.Charge{{Key: k, Tokens: d.owed, Standing: st}}
	}
	partOf := func(age quota.Micros) quota.Micros { return age * slidingParts / d.window }
	for _, e := range d.log {
		age := max(0, minAge(now, e.At))
		if age >= d.window {
			continue
		}
		if len(charges) == 0 || partOf(charges[len(charges)-1].Age) != partOf(age) {
			charges = append(charges, bucket.Charge{Key: k, Standing: st})
		}
		last := &charges[len(charges)-1]
		last.Tokens += e.Cost
		last.Age = age
	}
	return charges
}

// tooEarly reports whether a debt must wait, because its key exists only in rules that the region has not adopted yet.
// The store would have no refill rate for the key, and so would keep its negative level for years.
func (d *debt) tooEarly(k quota.Key, a *lease.Adoption) bool {
	_, l := a.Set.LimitOf(k)
	return d.config > a.Version && l == nil
}

// noteNewDebt notes that a key has got a debt, and updateHasDebts that one has lost it. The caller holds the lock.
func (o *Outage) noteNewDebt() {
	if !o.hasDebts.Swap(true) {
		o.chargeSoon()
	}
}

func (o *Outage) updateHasDebts() { o.hasDebts.Store(len(o.debts)+len(o.optimistic.owing) > 0) }

// HasDebts reports whether the store is still to be charged for any key. It takes no lock.
func (o *Outage) HasDebts() bool { return o.hasDebts.Load() }

// KeyDebt says what kind of debt a key has. It can have both kinds, after an edit of its policy.
type KeyDebt struct {
	// Local is a debt under on_store_failure: local. The store must not decide the key until it is charged.
	Local bool
	// Unsent says that some of a debt under bounded or local_full is not on its way to the store yet, so a refund can
	// still lower it. Such a debt does not keep requests from the store.
	Unsent bool
}

// DebtOf returns what the store is owed for one key. It takes the lock, so a hot path asks HasDebts first.
func (o *Outage) DebtOf(k quota.Key) KeyDebt {
	o.mu.Lock()
	defer o.mu.Unlock()
	owed := KeyDebt{Local: o.debts[k] != nil}
	if f := o.optimistic.owing[k]; f != nil {
		owed.Unsent = f.owed > f.sent
	}
	return owed
}

// Debts returns the number of keys with a debt.
func (o *Outage) Debts() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.debts) + len(o.optimistic.owing)
}

// Reduce forgives the part of each debt that refill has since covered. Call it while the region has no session. renewed
// is the time since a session was last renewed, by the store's clock.
//
// Say an agent admits 600 in a minute's outage, and its bucket ends at 4 of 10. Charging all 600 would lock the client
// out for another minute. Charged in time, all but 6 would have been refilled, so only 6 are due, plus any overdraft
// from before the outage that is not repaid. This holds only if the store's bucket was on its standing share
// throughout, so only for a debt that began after the last renewal. With a lease it may have been large enough to keep
// all the refill, and then everything is due.
//
// This cannot wait for BeginCharges: a store that has lost its data takes no charges before it has the rules, and by
// then the region has a session.
func (o *Outage) Reduce(now time.Duration, renewed quota.Micros) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, d := range o.debts {
		if !d.charging && d.window == 0 && minAge(quota.MicrosOf(now), d.since) <= renewed {
			d.owed = min(d.owed, max(0, d.burst-d.level)+d.earlier-d.unused)
		}
	}
	for k, f := range o.optimistic.owing {
		f.reduce(quota.MicrosOf(now), f.policy.refillTime(o, k, f, quota.MicrosOf(now)), renewed)
	}
}

// minAge returns the time since then, less 2 % for clock drift.
func minAge(now, then quota.Micros) quota.Micros {
	age := now - then
	return age - age/50
}

// Clocks are readings of the agent's monotonic clock, of the store's clock, and of the clock of fixed windows.
type Clocks struct {
	Mono        time.Duration
	Store, Wall quota.Micros
}

// BeginCharges returns the charges of some debts, which do not change until EndCharges. It takes no further debt once
// it has n charges. a is what the region has adopted.
func (o *Outage) BeginCharges(a *lease.Adoption, c Clocks, n int) []bucket.Charge {
	o.mu.Lock()
	defer o.mu.Unlock()
	var charges []bucket.Charge
	for k, d := range o.debts {
		if len(charges) >= n {
			break
		}
		if d.charging || d.tooEarly(k, a) {
			continue
		}
		due := d.due(quota.MicrosOf(c.Mono), k, a.StandingAt(k, c.Store, c.Wall))
		if len(due) == 0 {
			delete(o.debts, k)
			o.updateHasDebts()
			continue
		}
		d.charging = true
		charges = append(charges, due...)
	}
	return o.beginOptimisticCharges(charges, a, c, n)
}

// EndCharges completes BeginCharges. If the store was charged, the debts are cleared. Otherwise they can be sent again.
func (o *Outage) EndCharges(charges []bucket.Charge, charged bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i, c := range charges {
		if i > 0 && charges[i-1].Key == c.Key {
			continue // another part of the same debt
		}
		if d := o.debts[c.Key]; d == nil || !d.charging {
			o.endOptimisticCharge(c.Key, o.optimistic.owing[c.Key], charged)
			continue
		}
		o.debts[c.Key].charging = false
		if charged {
			// Nothing was added meanwhile: refusesDebt prevents it.
			o.keepRepaid(c.Key)
			delete(o.debts, c.Key)
		}
	}
	o.updateHasDebts()
}
