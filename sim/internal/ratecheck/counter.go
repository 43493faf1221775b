package ratecheck

import (
	"cmp"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/tolerance"
)

// counter is the checker's state for one key.
type counter struct {
	*Checker
	key quota.Key
	// limit is the key's most recent limit. since is the configuration that last changed its capacity.
	limit *rules.Limit
	since uint64
	// debt is the largest debt that any of its limits allowed.
	debt quota.Tokens

	// all measures every unexcused admission against the highest limit.
	all *gauge
	// spent is the total charged in all regions, minus refunds.
	spent quota.Tokens
	// restored is set once a restore has refilled the gauges, discarding earlier usage.
	restored bool
	// lowered measures the regions that know the current limit against it. It is nil while that is the highest limit.
	lowered *gauge
	parts   []part
	// shared is the reference bucket if each region has the whole limit, and nil otherwise.
	shared *gauge
	// memories holds the in-memory fallback buckets, keyed by agent process.
	memories map[string]*memory

	// extra is the overshoot permitted by Allow, under the tolerance extraFor.
	extra      quota.Tokens
	extraFor   *tolerance.Tolerance
	extraUntil quota.Micros
	overshoot  quota.Tokens
}

// part is the per-region state of a counter.
type part struct {
	// own measures the region's admissions against the highest limit.
	own *gauge
	// held measures an excused region against its share or lease. It is nil without an excuse.
	held *gauge
	// unreserved measures the use of a share that the ledger may not reserve. It is created on first use.
	unreserved *gauge
	// lowered is as in counter, for a region that has the whole limit.
	lowered *gauge
	// excuse and heard cache the World's last answers.
	excuse *tolerance.Tolerance
	heard  bool
	// unseen is the largest bucket that the region has had while some gauge did not count it.
	unseen quota.Tokens
	// owed is the region's debt when the gauge of a lowered limit last counted it.
	owed quota.Tokens
	// countedDebt is what is left of the debt that the region had when it was excused.
	countedDebt quota.Tokens
	// isRepaying says that a charge for an outage may have left the region in debt. repaidBy is when it was next seen
	// without one.
	isRepaying bool
	repaidBy   quota.Micros
}

func (c *counter) applyEdit(e edit) {
	_, l := e.rules.LimitOf(c.key)
	if l == nil || e.expired != "" && !c.isRaisedByExpiry(e.expired, l) {
		return
	}
	c.debt = max(c.debt, tolerance.PermittedDebt(l))
	if e.expired != "" && e.version < c.since {
		c.raiseUnheard(l.Capacity)
		return
	}
	was := c.limit
	c.limit = l
	if was != nil && was.Capacity == l.Capacity && was.Whole == l.Whole {
		return
	}
	c.since = e.version
	if l.Whole {
		defer c.beginWhole()
	}
	if was == nil {
		c.all = c.newGauge()
		for i := range c.parts {
			c.parts[i].own = c.newGauge()
		}
		return
	}
	c.raiseHighest(l.Capacity, e.took)
	if l.Whole && Higher(was.Capacity, l.Capacity) != was.Capacity {
		c.raiseWhole()
	}
	c.lowered = nil
	if Higher(l.Capacity, c.all.limit) != l.Capacity {
		c.lowered = c.newGauge()
	}
}

// raiseHighest makes the gauges of the highest limit cover another one. took is as in edit.
func (c *counter) raiseHighest(limit quota.Capacity, took quota.Micros) {
	highest := Higher(c.all.limit, limit)
	if highest == c.all.limit {
		return
	}
	early := c.all.gainBy(highest.Rate, took)
	c.all.raise(c.World.Now(), highest)
	c.all.central.GiveBack(c.World.Now(), early)
	for _, p := range c.parts {
		p.own.raise(c.World.Now(), highest)
	}
}

func (c *counter) newGauge() *gauge { return newGauge(c.limit.Capacity, c.limit.Window, c.DriftPPM) }

// refreshRegion updates a region's state from the World. When its excuse ends, the gauges are credited with its bucket,
// which they were not tracking. When it learns of a lower limit, it keeps only what its bucket holds under that.
func (c *counter) refreshRegion(region int) {
	p := &c.parts[region]
	was := *p
	p.excuse = c.World.Excuse(region, c.key, c.limit)
	p.heard = c.lowered == nil || c.World.Heard(region, c.key, c.limit.Capacity, c.since)
	if p.excuse != nil {
		c.Log.Apply(p.excuse, c.key)
	}
	if !p.heard {
		c.Log.Apply(tolerance.Unheard, c.key)
	}
	c.followHeld(region)
	c.followDebt(region)
	c.followRepayment(region)
	c.followExcusedDebt(region, was.excuse != nil)
	if was.isFullyCounted() && p.isFullyCounted() {
		p.unseen = 0
		return
	}
	p.unseen = max(p.unseen, c.World.Burst(region, c.key))
	returns := was.excuse != nil && p.excuse == nil
	hears := !was.heard && p.heard
	if c.limit.Whole {
		c.rejoinWhole(p, returns, hears)
		return
	}
	switch {
	case returns && beginsEmptyAfter(was.excuse):
	case returns:
		c.regain(p.unseen)
	case hears && c.lowered != nil && c.limit.InFixedWindows():
		c.lowered.central.GiveBack(c.World.Now(), p.unseen) // others can spend what it has surrendered of its old share
	case hears && c.lowered != nil:
		c.lowered.central.GiveBack(c.World.Now(), c.World.Burst(region, c.key))
	}
}

// beginsEmptyAfter reports whether other regions get a region's share during an excuse, so that it must return without
// tokens.
func beginsEmptyAfter(excuse *tolerance.Tolerance) bool {
	return excuse == tolerance.Forgotten || excuse == tolerance.CountedTwice
}

// regain credits the gauges of all regions with tokens that they were not tracking.
func (c *counter) regain(tokens quota.Tokens) {
	now := c.World.Now()
	c.all.central.GiveBack(now, max(0, tokens))
	if c.lowered != nil {
		c.lowered.central.GiveBack(now, max(0, tokens))
	}
}

func (c *counter) isStrictBucket() bool {
	return !c.limit.Whole && c.limit.Window == 0 && !c.limit.InFixedWindows()
}

// followHeld sizes an excused region's gauge to its peak holding during the excuse.
func (c *counter) followHeld(region int) {
	p := &c.parts[region]
	if p.excuse == nil || c.limit.Whole {
		p.held = nil
		return
	}
	held := c.World.Held(region, c.key)
	if p.held == nil {
		p.held = newGauge(held, c.limit.Window, c.DriftPPM)
	}
	if highest := Higher(p.held.limit, held); highest != p.held.limit {
		p.held.raise(c.World.Now(), highest)
	}
}

// followDebt handles a region that goes into debt under a lower limit, and then repays it with a lease from the higher
// limit that is still in effect.
func (c *counter) followDebt(region int) {
	p := &c.parts[region]
	switch {
	case c.lowered == nil || c.limit.Whole:
		p.owed = 0
	case p.heard:
		p.owed = c.World.Owed(region, c.key)
	case p.owed > 0:
		owed := min(p.owed, c.World.Owed(region, c.key))
		c.lowered.central.GiveBack(c.World.Now(), p.owed-owed)
		p.owed = owed
	}
}

// followRepayment notes when a region has repaid an outage, because a pool's payment can date from before.
func (c *counter) followRepayment(region int) {
	p := &c.parts[region]
	if p.isRepaying && c.World.Owed(region, c.key) == 0 {
		p.isRepaying = false
		p.repaidBy = c.World.Now()
	}
}

// followExcusedDebt handles a region that is excused while in debt. Its bucket is exempt from the Bound, and so is the
// refill that repays the debt.
func (c *counter) followExcusedDebt(region int, wasExcused bool) {
	p := &c.parts[region]
	switch {
	case c.limit.Whole:
	case wasExcused && p.countedDebt > 0:
		owed := min(p.countedDebt, c.World.Owed(region, c.key))
		c.all.central.GiveBack(c.World.Now(), p.countedDebt-owed)
		p.countedDebt = owed
	case !wasExcused && p.excuse != nil:
		p.countedDebt = c.World.Owed(region, c.key)
	}
}

// isFullyCounted reports whether all gauges count what the region admits.
func (p part) isFullyCounted() bool { return p.excuse == nil && p.heard }

// refresh updates the state of every region, and logs the active tolerances.
func (c *counter) refresh() {
	for region := range c.parts {
		c.refreshRegion(region)
	}
	if c.DriftPPM > 0 && !c.limit.InFixedWindows() {
		c.Log.Apply(tolerance.Drift, c.key)
	}
	all := cmp.Or(c.shared, c.all)
	if now := c.World.Now(); c.extra > 0 && now >= c.extraUntil && all.headroom(now) >= all.limit.Burst {
		c.extra = c.extraBeyondBurst()
	}
	if c.extra > 0 {
		c.Log.Continue(c.extraFor, c.key)
	}
}

// extraBeyondBurst returns the part of extra that remains once the reference limiter is full. A refund fills capacity
// that the overflow also covers, so it can be spent twice while the overflow lasts.
func (c *counter) extraBeyondBurst() quota.Tokens {
	if c.extraFor != tolerance.Refund {
		return 0
	}
	return min(c.extra, c.World.Overflow(c.key))
}

func (c *counter) fill() {
	cmp.Or(c.shared, c.all).fill()
	if c.lowered != nil {
		c.lowered.fill()
	}
}

func (c *counter) admit(region int, cost quota.Tokens, arrival quota.Micros) {
	c.refresh()
	c.spent += cost
	if c.limit.Whole {
		c.admitWhole(region, cost)
		return
	}
	p := &c.parts[region]
	name := c.Regions[region]
	if p.excuse != nil {
		if over := max(c.charge(p.own, cost, arrival), c.charge(p.held, cost, arrival)); over > 0 {
			c.World.Violate("Worst", c.key, "%s alone admits %v tokens more of %s than its %v, while %s",
				name, over, c.key, p.held.limit, p.excuse.Name)
		}
		return
	}
	if over := c.charge(c.all, cost, arrival); over > 0 {
		c.exceeded(over, "its bound", name, cost)
		return
	}
	if c.lowered == nil || !p.heard {
		return
	}
	if over := c.charge(c.lowered, cost, arrival); over > 0 {
		c.exceeded(over, "its lowered limit of "+c.limit.Capacity.String(), name, cost)
	}
}

func (c *counter) exceeded(over quota.Tokens, bound, by string, cost quota.Tokens) {
	c.overshoot = max(c.overshoot, over)
	c.World.Violate("Bound", c.key, "%v tokens more of %s than %s, after %s has admitted %v", over, c.key, bound, by, cost)
}

// charge adds a cost to a gauge, and returns the overshoot beyond the regions' debt.
func (c *counter) charge(g *gauge, cost quota.Tokens, arrival quota.Micros) (over quota.Tokens) {
	now := c.World.Now()
	if g.window > 0 && arrival < now {
		return c.chargeAt(g, cost, arrival)
	}
	g.central.Admit(now, cost)
	return c.beyondDebts(-g.headroom(now) - c.extra)
}

// beyondDebts returns the part of an overshoot that the regions do not owe.
func (c *counter) beyondDebts(over quota.Tokens) quota.Tokens {
	for region := 0; over > 0 && region < len(c.parts); region++ {
		over -= c.excuseDebt(region)
	}
	for region := 0; over > 0 && region < len(c.parts); region++ {
		over -= c.excuseFault(region)
	}
	return over
}

// excuseDebt returns the debt that a region may have without a fault, and logs its tolerance.
func (c *counter) excuseDebt(region int) quota.Tokens {
	byFault, _ := c.World.OwedByFault(region, c.key)
	owed := max(0, c.World.Owed(region, c.key)-byFault)
	if owed > 0 {
		c.Log.Apply(tolerance.Debt, c.key)
	}
	return owed
}

// excuseFault does the same for the rest of its debt.
func (c *counter) excuseFault(region int) quota.Tokens {
	owed, cause := c.World.OwedByFault(region, c.key)
	if owed > 0 {
		c.Log.Apply(cause, c.key)
	}
	return owed
}

func (c *counter) giveBack(region int, tokens quota.Tokens) {
	p := &c.parts[region]
	refunded := min(tokens, c.spent)
	c.spent -= refunded
	if c.limit.InFixedWindows() {
		c.keepRefund(p, refunded)
	}
	for _, g := range []*gauge{c.all, c.lowered, c.shared, p.own, p.held, p.lowered} {
		if g != nil {
			g.central.GiveBack(c.World.Now(), tokens)
		}
	}
}

// keepRefund credits a fixed window's refund to the gauges that started after part of the window was spent.
func (c *counter) keepRefund(p *part, tokens quota.Tokens) {
	now := c.World.Now()
	if p.held != nil {
		p.held.keepRefund(now, tokens)
	}
	if c.lowered != nil && c.lowered.keepRefund(now, tokens) {
		c.Log.Apply(tolerance.KeptRefund, c.key)
	}
	if c.restored && c.all.keepRefund(now, tokens) {
		c.Log.Apply(tolerance.KeptRefund, c.key)
	}
}
