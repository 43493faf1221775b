package allowance

import (
	"hash/maphash"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// cacheEntry is what an agent last knew of a key's usage. Every verdict updates it, so that in an outage the in-memory
// fallback continues from there, and does not grant the budget afresh. A charge moves from left to right as it reaches
// the store and is booked:
//
//	admitted by the store    inFlight ────────► stored ───┐
//	admitted from memory     outage.lines ────► flushed ──┴──► used
type cacheEntry struct {
	// used (the booked usage) and terms are from the last hint, received at hintAt. used resets at ends, or never if that
	// is 0.
	used         quota.Tokens
	terms        *usage.Terms // nil for none
	hintAt, ends quota.Micros
	// lookedUpAt is when the agent has first wanted a newer hint from the leader, 0 if it has not.
	lookedUpAt quota.Micros

	// inFlight is the cost of the calls that requests still wait for. The store may yet admit them.
	inFlight quota.Tokens
	// stored is the unbooked usage that the store has admitted through this agent. flushed is what the agent has admitted
	// from memory, and since written to the store.
	stored, flushed splitSum
	// seen is the unbooked usage of all the region's agents in the store's last verdict, excluding flushed.
	seen     numbered
	recovery recoveringKey

	class uint32 // its ClassID
	// known says that the hint came with a Mark, so that it tells what is left of a local-first budget.
	known bool
	// usedFallback is set if the fallback has decided the key since the store's last verdict with a Mark.
	usedFallback bool
}

// termsOrZero returns the terms of the last hint.
func (ce *cacheEntry) termsOrZero() usage.Terms {
	if ce.terms == nil {
		return usage.Terms{}
	}
	return *ce.terms
}

// usedUnder returns the booked usage that counts under the plan of a check.
func (ce *cacheEntry) usedUnder(a *usage.Check) quota.Tokens {
	return ce.used - ce.termsOrZero().AbovePlan(a.Limit, ce.used)
}

// consumed grows with each booked charge, whether the limit or the balance has paid it. Only its changes have a
// meaning.
func (ce *cacheEntry) consumed() quota.Tokens { return ce.used - ce.termsOrZero().Balance }

// setHint stores a hint that includes all usage up to the Seal with the number booked. It returns how much was booked
// since the previous hint.
func (ce *cacheEntry) setHint(now quota.Micros, h usage.Hint, booked sealNumber) (growth quota.Tokens) {
	before := ce.consumed()
	ce.used = h.Used
	if h.Terms != ce.termsOrZero() {
		ce.terms = new(h.Terms)
	}
	if h.Lasts > 0 {
		ce.ends = now + h.Lasts
	}
	ce.hintAt = now
	ce.lookedUpAt = 0
	ce.dropBooked(booked)
	return ce.consumed() - before
}

// applyLeaderHint stores a hint that came straight from the leader. One without a mark never replaces one with a mark:
// it may be empty only because an edit has renamed the key.
func (ce *cacheEntry) applyLeaderHint(now quota.Micros, h usage.Hint, marked bool, booked sealNumber) {
	if ce.known && !marked {
		return
	}
	ce.known = marked
	growth := ce.setHint(now, h, booked)
	ce.seen.tokens = max(0, ce.seen.tokens-max(0, growth)) // it may be this usage that was booked
}

// applyVerdict updates the entry from a verdict of the store, whose unbooked usage includes the agent's own part of
// Ask.Unflushed.
func (ce *cacheEntry) applyVerdict(now quota.Micros, a *usage.Check, v *usage.Verdict, at position) {
	ce.known = v.LocalFirst
	ce.usedFallback = ce.usedFallback && !v.LocalFirst
	unbooked := v.Allowance - v.Room
	growth := ce.setHint(now, usage.Hint{Used: v.Used + v.AbovePlan - unbooked, Lasts: v.Lasts, Terms: v.Terms}, at.booked)
	unflushed := a.Unflushed - a.ForOthers
	seen := max(0, unbooked-unflushed-ce.flushed.since(0))
	if growth == 0 && a.Cost >= 0 { // concurrent requests report their verdicts in any order
		seen = max(seen, ce.seen.tokens)
	}
	ce.seen = numbered{seen, at.sealed}
}

// renew begins a new period, if the last one has ended. What is not booked yet counts in the new one.
func (ce *cacheEntry) renew(now quota.Micros, a *usage.Check, booked sealNumber) {
	if a.Expires > 0 && ce.hintAt > 0 && now-ce.hintAt >= a.Expires { // as entries in the store expire
		ce.stored = splitSum{}
		ce.seen = numbered{}
	}
	if ce.ends != 0 && now >= ce.ends {
		ce.used = 0
		ce.ends = 0
		ce.recovery.spent = splitSum{}
		ce.dropBooked(booked)
	}
	if ce.ends == 0 && a.Fallback.LocalFirst && a.Fallback.WindowEnd != 0 && !a.Purpose.IsFollowUp() {
		ce.ends = now + a.Fallback.WindowEnd - a.Made
	}
}

func (ce *cacheEntry) dropBooked(booked sealNumber) {
	ce.stored.drop(booked)
	ce.flushed.drop(booked)
	ce.seen.tokens = ce.seen.since(booked)
}

// maxCacheEntries bounds the keys that an agent remembers. Each needs a few hundred bytes.
const maxCacheEntries = 1 << 16

// usageCache is an LRU cache of the keys that were decided last. It keeps only their hashes, so that long keys cost no
// more.
type usageCache struct {
	seed maphash.Seed
	byID *simplelru.LRU[uint64, *cacheEntry]
}

func NewUsageCache() usageCache {
	byID, _ := simplelru.NewLRU[uint64, *cacheEntry](maxCacheEntries, nil) // fails only without a size
	return usageCache{seed: maphash.MakeSeed(), byID: byID}
}

// find returns the entry of a key, or nil. It does not change the LRU order.
func (uc *usageCache) find(k quota.Key) *cacheEntry {
	ce, _ := uc.byID.Peek(maphash.String(uc.seed, string(k)))
	return ce
}

// touch returns the entry for a check, and marks it as recently used. Creating one may evict the least recently used.
func (uc *usageCache) touch(a *usage.Check) *cacheEntry {
	id := maphash.String(uc.seed, string(a.Key))
	ce, ok := uc.byID.Get(id)
	if !ok {
		ce = uc.allocate()
		uc.byID.Add(id, ce)
	}
	return ce
}

// allocate returns an empty entry. A full cache reuses its oldest, so that a flood of new keys makes less garbage.
func (uc *usageCache) allocate() *cacheEntry {
	if uc.byID.Len() < maxCacheEntries {
		return new(cacheEntry)
	}
	_, oldest, _ := uc.byID.RemoveOldest()
	*oldest = cacheEntry{}
	return oldest
}

// cached returns the cache entry for a check, advanced to the present period, and its line's progress. The caller holds
// the lock.
func (c *Reporter) cached(now quota.Micros, a *usage.Check) (*cacheEntry, position) {
	ce := c.Cache.touch(a)
	at := c.progress.of(a.Key)
	ce.class = usage.ClassID(a.Class)
	ce.renew(now, a, at.booked)
	return ce, at
}

// cacheVerdict records a verdict of the store in the cache. It reports whether the fallback must decide the check
// instead, because the store has lost its table or hints. The caller holds the lock.
func (c *Reporter) cacheVerdict(now quota.Micros, a *usage.Check, v *usage.Verdict, charged bool) (needsMemory bool) {
	if a.IsMeter() {
		c.cacheOverageVerdict(now, a, v)
		return false
	}
	ce, at := c.cached(now, a)
	ce.finishCall(a)
	var cost quota.Tokens
	if charged {
		cost = max(0, v.Net(a))
	}
	if !v.Unready {
		c.progress.hadTable |= usage.Only(usage.ShardOf(a.Key))
	}
	switch {
	case v.Unready && a.MayDefer:
		return charged
	case v.Unready:
		// In a new region the fallback knows no custom limits, so the budget is strict until the leader has answered.
		bridgesLoss := ce.known || c.progress.hadTable.Has(usage.ShardOf(a.Key))
		if bridgesLoss {
			c.recovering.extend(now, usage.Only(usage.ShardOf(a.Key)))
		}
		return !v.Fits && a.Fallback.LocalFirst && bridgesLoss
	case a.Fallback.LocalFirst && !v.LocalFirst && ce.known: // the store has its table again, but not yet its hints
		ce.flushed.add(cost, at.sealed)
		return !v.Fits && ce.usedFallback && mayBeLeft(a, v)
	}
	ce.applyVerdict(now, a, v, at)
	if c.sweeps.delegated {
		// While others sweep, the agent learns of bookings several calls late, so the sum of a busy key would never count as
		// booked. Its unbooked part is also in seen.
		ce.stored = splitSum{}
	}
	ce.stored.add(cost, at.sealed)
	return false
}

// cacheOverageVerdict records the verdict of a local-first plan with overage, which is charged like a meter. The
// customer may change to a plan that denies, and the fallback must then know what is left. The caller holds the lock.
func (c *Reporter) cacheOverageVerdict(now quota.Micros, a *usage.Check, v *usage.Verdict) {
	if !v.LocalFirst || v.Unready {
		return
	}
	ce, at := c.cached(now, a)
	ce.applyVerdict(now, a, v, at)
}

// finishCall removes a check's cost from inFlight, when its call has returned or was abandoned.
func (ce *cacheEntry) finishCall(a *usage.Check) { ce.inFlight = max(0, ce.inFlight-max(0, a.Cost)) }

// cacheFlushed records that usage of a key has moved from the agent's memory to the store. It still counts against the
// agent's part, so a flapping store does not grant a fresh part with each outage. The caller holds the lock.
func (c *Reporter) cacheFlushed(now quota.Micros, k quota.Key, unbooked quota.Tokens) {
	if ce := c.Cache.find(k); ce != nil {
		ce.recovery.noteFlushed(now, unbooked)
		ce.flushed.add(unbooked, c.progress.sealed)
	}
}
