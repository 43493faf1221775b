package ledger

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// Holding is one region's lease of a key, with the change of it that is in flight. A lease replaces the region's
// standing share, and is not added to it.
type Holding struct {
	Region string
	// Epoch of the last assignment, confirmed or in flight.
	Epoch quota.Epoch
	// Lease is the confirmed lease, a total. It may be smaller than the standing share,
	// which then sleeps. Leased is false before the first confirmation.
	Lease  quota.Capacity
	Leased bool
	// Flight is the assignment in flight, nil if there is none.
	Flight *Flight
	// Began is only for a fixed window. It is the tokens that came with the standing share which the lease replaces.
	Began quota.Tokens
}

// Flight is an assignment that the region has not confirmed yet.
type Flight struct {
	Lease   quota.Capacity
	Credit  quota.Tokens
	Release bool
}

// Reserve returns the most that the region may be using, which the pool must not give to others (I1). That is its lease
// or, while an assignment is in flight, the larger of the old and the new one: a lease that shrinks from 50 to 20
// counts as 50 until the region confirms. Before its first confirmed lease it may be using its standing share. If
// sleeps is false, the share cannot be lent out, and so may always be in use.
func (h *Holding) Reserve(share quota.Capacity, sleeps bool) quota.Capacity {
	c, f := share, h.Flight
	if h.Leased {
		if c = h.Lease; !sleeps {
			c = c.Max(share)
		}
	}
	if f == nil {
		return c
	}
	c = c.Max(f.Lease)
	if f.Release {
		c = c.Max(share)
	}
	if !h.Leased || !sleeps {
		// The share can be full when the credit arrives.
		c.Burst = max(c.Burst, share.Burst+f.Credit)
	}
	return c
}

// Asleep reports whether the region may have lent out some of its standing share, by accepting a smaller lease.
func (h *Holding) Asleep(share quota.Capacity) bool {
	return h.Leased && !h.Lease.Covers(share) || h.Flight != nil && !h.Flight.Release && !h.Flight.Lease.Covers(share)
}

// Beyond reports whether the region may have more than its standing share.
func (h *Holding) Beyond(share quota.Capacity) bool {
	return h.Leased && !share.Covers(h.Lease) || h.Flight != nil && !share.Covers(h.Flight.Lease)
}

// Holdings returns the regions with a lease, or with one in flight. Read only.
func (a *Account) Holdings() []Holding { return a.held }

// Holding returns the lease of a region; ok is false if it has only its standing share.
func (a *Account) Holding(region string) (h Holding, ok bool) {
	if p := a.holding(region); p != nil {
		return *p, true
	}
	return Holding{}, false
}

// Reserved returns the most that a region may be using (I1).
func (a *Account) Reserved(region string) quota.Capacity {
	share := a.Share(region)
	if h := a.holding(region); h != nil {
		return a.reserve(h, share)
	}
	return share
}

func (a *Account) reserve(h *Holding, share quota.Capacity) quota.Capacity {
	return h.Reserve(share, a.Sleeps())
}

// CountsFor reports whether the account already counts towards the region's half of MaxAccounts. If so, that bound
// never denies the region a lease of it.
func (a *Account) CountsFor(region string) bool {
	h := a.holding(region)
	return a.owner == region || h != nil && h.Beyond(a.Share(region))
}

func (a *Account) holding(region string) *Holding {
	for i := range a.held {
		if a.held[i].Region == region {
			return &a.held[i]
		}
	}
	return nil
}

func (a *Account) hold(h Holding) *Holding {
	i, _ := slices.BinarySearchFunc(a.held, h.Region, func(o Holding, region string) int { return strings.Compare(o.Region, region) })
	a.held = slices.Concat(a.held[:i], []Holding{h}, a.held[i:]) // without room for more: there are many accounts
	return &a.held[i]
}

func (a *Account) release(region string) {
	a.held = slices.DeleteFunc(a.held, func(h Holding) bool { return h.Region == region })
}

// send puts an assignment in flight. Its credit leaves the pool.
func (a *Account) send(op Assign, epoch quota.Epoch) {
	h := a.holding(op.Region)
	if h == nil {
		h = a.hold(Holding{Region: op.Region, Began: a.split.algorithm.inShare(a, op.Region)})
	}
	h.Epoch, h.Flight = epoch, &Flight{Lease: op.Lease, Credit: op.Credit, Release: op.Release}
	a.level -= op.Credit
	if a.owner == "" && h.Beyond(a.Share(op.Region)) {
		a.owner = op.Region
	}
}

// land completes the assignment in flight as f says, and returns the burst that this frees for the pool. That is 30 for
// a lease that shrinks from 50 to 20.
func (a *Account) land(h *Holding, f Flight) quota.Tokens {
	region, before := h.Region, a.Reserved(h.Region).Burst
	if f.Release {
		a.release(region)
	} else {
		h.Lease, h.Leased, h.Flight = f.Lease, true, nil
	}
	return before - a.Reserved(region).Burst
}

// setSplit replaces the split. Leases keep their value, converted to the period of the new limit, and the pool takes
// the difference.
func (a *Account) setSplit(next *split) {
	if per := next.Limit.Rate.Per; per != a.split.Limit.Rate.Per {
		for i := range a.held {
			h := &a.held[i]
			h.Lease = h.Lease.In(per)
			if h.Flight != nil {
				f := *h.Flight
				f.Lease = f.Lease.In(per)
				h.Flight = &f
			}
		}
	}
	a.split = next
}
