// Package tally lets the leader approve requests of a region whose store is unavailable. What that region holds of a
// key is then stranded: the ledger keeps it from the others, and nobody can spend it. A tally is a small token bucket
// in the leader's memory that stands in for it. It refills at the stranded rate. All else that comes out of the
// region's holding, such as what its agents admit from memory, is a debt that this refill pays first.
//
//	Invariant: approvals fit the tally's burst, and the refill that the region's other usage leaves.
//
// Say a region holds 10 a second. The tally starts with 20 tokens. If the agents admit 3 a second from memory, it
// approves 7 a second more. If they admit a burst of 180, it approves no more than its 20 for 18 seconds.
//
// Tokens that the region surrenders are a debt too, because a store that flaps could otherwise pass on the refill that
// the tally has approved. That excludes those which it has saved: see Tally.saved.
//
// A tally is not replicated, so a new leader begins anew. Nothing here is safe for concurrent use.
package tally

import (
	"maps"

	"github.com/quorate/quorate/coordinator/quota"
)

const (
	// A tally's burst is the largest of quota.TallyBurstTime of its rate, burstHits, and the largest cost that it was
	// asked for. It is never more than the region holds.
	burstHits = 2 * quota.Token

	// idleLife is how long a full tally stays after its last use. It is longer than the pause between two reports.
	idleLife = 3 * quota.Second
	// longLife replaces idleLife for a tally that has more than a new one would start with.
	longLife = 60 * quota.Second
	// windowsAfterApproval is how long the tally of a sliding window outlives an approval. The returning store is charged
	// with all approvals at once, which lowers its level for one window, and LowLevels remembers that for another. A new
	// tally would start from that level, and run out.
	windowsAfterApproval = 2

	// maxTallies bounds the memory, and so does slotParts for the slots of each.
	maxTallies = 1 << 17
	slotParts  = 64
)

// ID names the tally of one key in one region.
type ID struct {
	Region string
	Key    quota.Key
}

// Holding is what the ledger reserves of a key for a region.
type Holding struct {
	// Capacity of a window is its tokens, and the rate that spreads them evenly over its length.
	quota.Capacity
	// Left is an estimate of the tokens in the region's store.
	Left quota.Tokens
	// Window is the length of a fixed or sliding window, and 0 for a bucket.
	Window    quota.Micros
	IsSliding bool
	// Arriving is the credit of the region's assignment in flight, which has this Epoch.
	Arriving quota.Tokens
	Epoch    quota.Epoch
}

// Tally is the count of one key in one region.
type Tally struct {
	capacity quota.Capacity
	level    quota.Tokens // at the time at
	debt     quota.Tokens // how far the region's other usage is ahead of its rate then
	at       quota.Micros
	began    quota.Micros
	largest  quota.Tokens // the largest cost that it was asked for

	// saved is how many tokens in the region's bucket no approval stands for: what it had when the tally began, its
	// credits, and the refill that has overflowed the tally. The region can surrender these without a debt, which would
	// otherwise deny a client who has never used their burst. It is at most maxSaved less the debt.
	saved quota.Tokens
	// maxSaved is the burst of the holding, and 0 for a window.
	maxSaved quota.Tokens

	// Some of a window's tokens were spent before the tally began. So in its first window, the bucket only sets the pace,
	// and the tally gives no more than the rest, unless the log in used shows that more slots are free by now.
	rest rest
	// used is the key's log in UsedSlots, nil if it has none.
	used *slotLog

	// slots are those of a sliding window that were admitted without the store. They outlive the holding that they were
	// approved from, which shrinks one window after its session has ended.
	slots slotLog
	// returnedAt is when the region has last applied an assignment of a sliding window.
	returnedAt quota.Micros

	keepUntil quota.Micros
	// approvalLife is how long it stays after an approval, even if it is idle and full.
	approvalLife quota.Micros
}

// usualBurst returns the burst of a tally that has seen no large cost.
func usualBurst(h Holding) quota.Tokens {
	return min(h.Burst, max(h.Rate.In(quota.TallyBurstTime).Tokens, burstHits))
}

// newTally starts with quota.TallyBurstTime of the rate. Under a slow limit that is less than burstHits, and a client
// who has spent the limit gets no more.
func newTally(now quota.Micros, h Holding) *Tally {
	t := &Tally{
		level: min(h.Rate.In(quota.TallyBurstTime).Tokens+h.Left, usualBurst(h)),
		saved: h.Left,
		at:    now, began: now, keepUntil: now + h.Window,
		rest: rest{tokens: min(h.Left+usualBurst(h), h.Burst), until: now + h.Window, held: h.Burst, credited: h.Epoch},
	}
	if h.IsSliding {
		t.approvalLife = windowsAfterApproval * h.Window
		t.slots = slotLog{window: h.Window, parts: slotParts}
	}
	return t
}

// Follow sizes the tally for the region's present holding. A new credit pays the debt, because the region spends it on
// top of its rate. That of a sliding window does not, because its slots are the rate.
func (t *Tally) Follow(now quota.Micros, h Holding) {
	credit := t.rest.follow(h)
	if h.IsSliding {
		credit = 0
	}
	if h.Window == 0 {
		t.maxSaved = h.Burst
	}
	repaid := min(credit, t.debt)
	t.debt -= repaid
	t.save(credit - repaid)
	capacity := quota.Capacity{Rate: h.Rate, Burst: min(h.Burst, max(usualBurst(h), t.largest))}
	if capacity != t.capacity {
		t.refill(now)
		t.capacity = capacity
	}
}

// refill pays the debt, then raises the level, and saves what is left. A level above the burst is left of a lease that
// has ended. It stays, to serve the client while the pool begins to refill.
func (t *Tally) refill(now quota.Micros) {
	missing := max(0, t.capacity.Burst-t.level)
	room := min(t.debt+missing+t.maxSaved, quota.MaxTokens)
	gain, unspent := quota.Capacity{Rate: t.capacity.Rate, Burst: room}.Refill(0, now-t.at)
	repaid := min(gain, t.debt)
	raised := min(gain-repaid, missing)
	t.debt -= repaid
	t.level += raised
	t.save(gain - repaid - raised)
	t.at = now - unspent
}

// save adds to the saved tokens, and drops those that the region's bucket cannot have.
func (t *Tally) save(tokens quota.Tokens) {
	t.saved = max(0, min(t.saved+tokens, t.maxSaved-t.debt))
}

// Level returns the tokens that the tally can give now.
func (t *Tally) Level(now quota.Micros) quota.Tokens {
	t.refill(now)
	level := t.level
	if now < t.rest.until {
		level = min(level, t.restOfFirstWindow(now))
	}
	if inUse := t.slots.inUse(now); inUse > 0 {
		level = min(level, t.slotsBeside(inUse))
	}
	return max(0, level)
}

// restOfFirstWindow returns what the tally may give of a window that was partly spent before it began.
func (t *Tally) restOfFirstWindow(now quota.Micros) quota.Tokens {
	if t.used == nil {
		return t.rest.tokens
	}
	return max(t.rest.tokens, t.slotsBeside(t.used.inUse(now)))
}

// slotsBeside returns how many slots of a sliding window the tally may give while so many are in use.
func (t *Tally) slotsBeside(inUse quota.Tokens) quota.Tokens {
	return t.rest.held + t.capacity.Burst - inUse
}

// Occupy takes tokens that the region's agents have admitted from memory within the last span. Only a sliding window
// remembers them. If the span is longer than the window, as after failed syncs, the earlier slots are free again, so
// only the window's part of the tokens counts.
func (t *Tally) Occupy(now quota.Micros, tokens quota.Tokens, span quota.Micros) {
	if span > t.slots.window {
		tokens = tokens.Part(quota.Tokens(t.slots.window), quota.Tokens(span))
	}
	t.slots.add(now, tokens)
}

// Occupied returns how many slots of a sliding window are in use by approvals, or by admissions from memory.
func (t *Tally) Occupied(now quota.Micros) quota.Tokens { return t.slots.inUse(now) }

// Approve takes a cost if the tally has it, and reports whether it has.
func (t *Tally) Approve(now quota.Micros, cost quota.Tokens) bool {
	if t.Level(now) < cost {
		return false
	}
	t.level -= cost
	t.rest.add(-cost)
	t.slots.add(now, cost)
	if t.used != nil {
		t.used.add(now, cost)
	}
	t.keepUntil = max(t.keepUntil, now+t.approvalLife)
	return true
}

// Debit takes tokens that the region has spent within the last span. If that began before the tally did, the refill of
// that time covers a part of them.
func (t *Tally) Debit(now quota.Micros, tokens quota.Tokens, span quota.Micros) {
	earlier := max(0, span-(now-t.began))
	covered := min(tokens, t.capacity.Rate.In(earlier).Tokens)
	t.owe(now, tokens-covered)
	t.rest.add(-tokens)
}

// Applied takes the assignment in flight of a holding, after the region has applied it.
func (t *Tally) Applied(now quota.Micros, h Holding, surrendered quota.Tokens) {
	t.Follow(now, h)
	covered := min(surrendered, t.saved)
	t.saved -= covered
	t.owe(now, surrendered-covered)
	t.rest.surrender(h, surrendered)
	if h.IsSliding {
		t.returnedAt = now
	}
}

// Repay lowers the debt with tokens that nobody else can spend, and returns those that are left over.
func (t *Tally) Repay(now quota.Micros, tokens quota.Tokens) quota.Tokens {
	t.refill(now)
	repaid := min(tokens, t.debt)
	t.debt -= repaid
	return tokens - repaid
}

// HasReturnedSince reports whether the region has given back free slots of a sliding window after some time. Those are
// no debt, so the tally would refill, and add its burst to them.
func (t *Tally) HasReturnedSince(at quota.Micros) bool { return t.returnedAt > at }

// owe adds to the debt before it refills, because a report covers the time of that refill.
func (t *Tally) owe(now quota.Micros, tokens quota.Tokens) {
	t.debt = min(t.debt+tokens, quota.MaxTokens)
	t.refill(now)
}

// Keep lets the tally stay for a minute, even if it is idle and full.
func (t *Tally) Keep(now quota.Micros) { t.keepUntil = max(t.keepUntil, now+longLife) }

// IsSlow reports whether a rate is so low that a new tally depends on what is left in the region.
func IsSlow(r quota.Rate) bool { return r.In(quota.TallyBurstTime).Tokens < burstHits }

// isFull reports whether a new tally would give no more than this one.
func (t *Tally) isFull(now quota.Micros) bool {
	level, _ := t.capacity.Refill(t.level-t.debt, now-t.at)
	return level >= t.capacity.Burst
}

// Table has the tallies of one term that are in use or in debt. The zero value is empty.
type Table struct {
	LowLevels LowLevels
	UsedSlots UsedSlots

	byID   map[ID]*Tally
	tidyAt quota.Micros
}

// Find returns a tally, or nil if there is none.
func (all *Table) Find(id ID) *Tally {
	t := all.byID[id]
	if t != nil {
		t.used = all.UsedSlots.byID[id]
	}
	return t
}

// IsCrowded reports whether the table is half full. The other half should be left to keys that have charges.
func (all *Table) IsCrowded() bool { return len(all.byID) >= maxTallies/2 }

// Open returns a tally that is sized for a holding and a cost, which may be 0. It begins one if there is none, and
// returns nil if the table is full.
func (all *Table) Open(now quota.Micros, id ID, h Holding, cost quota.Tokens) *Tally {
	t := all.byID[id]
	if t == nil {
		if len(all.byID) >= maxTallies {
			return nil
		}
		if all.byID == nil {
			all.byID = map[ID]*Tally{}
		}
		t = newTally(now, h)
		all.byID[id] = t
	}
	t.used = all.UsedSlots.byID[id]
	t.largest = max(t.largest, cost)
	t.Follow(now, h)
	t.keepUntil = max(t.keepUntil, now+idleLife)
	if cost > usualBurst(h) {
		t.Keep(now) // it saves up for the client's retry
	}
	return t
}

// Tidy forgets the tallies that are idle and full. One without a rate never fills, so it stays for as long as its key
// isInUse anywhere. Otherwise each flap of a store would forgive a debt. Call it from time to time.
func (all *Table) Tidy(now quota.Micros, isInUse func(quota.Key) bool) {
	if now < all.tidyAt {
		return
	}
	all.tidyAt = now + idleLife
	all.LowLevels.forgetOld(now)
	all.UsedSlots.forgetFree(now)
	maps.DeleteFunc(all.byID, func(id ID, t *Tally) bool {
		return now >= t.keepUntil && (t.isFull(now) || t.capacity.Rate.Tokens <= 0 && !isInUse(id.Key))
	})
}
