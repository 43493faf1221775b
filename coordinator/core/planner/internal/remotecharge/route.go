package remotecharge

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Pool is the Bucket.Region of a key's pool.
const Pool = ""

// View is the planner's estimate of one key.
type View struct {
	Limit quota.Capacity
	Mode  Mode
	// Buckets are those that may pay.
	Buckets []Bucket
	// Rationed are the regions whose charges would take the fair shares of others.
	Rationed []string
	// Moving says that capacity is on its way between buckets, so that some tokens may be in none of them.
	Moving bool
	// Stranded has an agent of each region whose store is down, if the others may need what these hold of the key.
	Stranded []Sender
}

// Bucket is a part of a limit.
type Bucket struct {
	Region  string
	Session quota.SessionID
	quota.Capacity
	Level quota.Tokens
	// Reserve is the level below which the region pays for no other.
	Reserve quota.Tokens
	// Credited says that a lease with tokens is on its way to the region.
	Credited bool
}

const (
	// grace is how long a charge is held if the limit's refill will cover it by then.
	grace = 160 * millisecond
	// sameLatency is the difference up to which two buckets count as equally near.
	sameLatency = 25 * millisecond
)

// Route looks at each charge of a key for which no bucket is asked. It asks one, answers the charge, or holds it.
func (r *Router) Route(now quota.Micros, keys Keys, k quota.Key) {
	var waiting []*charge
	for _, c := range r.open[k] {
		r.expireAttempt(now, c)
		if c.attempt == nil {
			waiting = append(waiting, c)
		}
	}
	if len(waiting) == 0 {
		return
	}
	pass := routing{Router: r, View: keys.View(k), keys: keys, now: now}
	pass.project(r.open[k])
	for _, c := range waiting {
		if c.ID.Session == 0 || pass.needsStranded(c) {
			pass.routeWithTallies(c)
		} else {
			pass.route(c)
		}
	}
}

// expireAttempt gives up on a silent region. It may still pay, so a second bucket is asked only if the loss is small.
func (r *Router) expireAttempt(now quota.Micros, c *charge) {
	a := c.attempt
	if a == nil || !r.isOverdue(now, a) {
		return
	}
	r.payer(a.region).pausedUntil = now + payerPause
	if refillsSoon(c.Limit, 0, c.ID.Cost) || now > c.deadline {
		c.attempt = nil
	}
}

// refillsSoon reports whether a bucket holds a cost within about a second, the shortest Retry-After.
func refillsSoon(c quota.Capacity, level, cost quota.Tokens) bool {
	wait, ok := c.TimeTo(level, cost)
	return ok && wait <= quota.Second+millisecond
}

// routing is one call of Route.
type routing struct {
	*Router
	View
	keys Keys
	now  quota.Micros
	held quota.Tokens // the costs of older charges that are held
}

// project sets each level to what the next charge would find. A region's level is half a round trip old when it is
// reported, and a charge takes the other half.
func (p *routing) project(open []*charge) {
	for i := range p.Buckets {
		b := &p.Buckets[i]
		if b.Region != Pool {
			b.Level, _ = b.Refill(b.Level, p.latency(b))
		}
		for _, c := range open {
			if c.attempt != nil && c.attempt.region == b.Region {
				b.Level -= c.ID.Cost
			}
		}
	}
}

func (p *routing) route(c *charge) {
	cost := c.ID.Cost
	own := p.bucketOf(c.from.Region)
	ownHasCost := own.Level-p.held >= cost
	needsLease := p.Mode == LeasesOnly || slices.Contains(p.Rationed, c.from.Region)
	if needsLease || c.Limit != p.Limit || own.Credited && ownHasCost {
		p.reply(c, quota.ChargeDeclined)
		return
	}
	if p.isMisled(c) {
		p.keys.MoveLeases(c.ID.Key)
	}
	left := p.left()
	refilled, _ := p.Limit.Refill(left, c.arrivedAt+grace-p.now)
	switch payer := p.choose(c, c.mayBePaidBy); {
	case payer != nil:
		p.ask(p.now, c, payer)
	case !p.Mode.IsShared() && (left >= cost || p.Moving), left >= cost && !p.Moving && p.isScattered(c):
		p.keys.MoveLeases(c.ID.Key)
		p.reply(c, quota.ChargeDeclined)
	case ownHasCost, p.now+p.pool.commitTime >= c.deadline, refilled < cost && !p.Moving:
		p.reply(c, quota.ChargeDenied) // the agent then asks its own bucket once more
	default:
		p.held += cost
	}
}

// needsStranded reports whether a charge in a session may need tokens that no lease can bring. Its agent has no
// quota.AdviseTally yet.
func (p *routing) needsStranded(c *charge) bool {
	isOther := func(holder Sender) bool { return holder.Region != c.from.Region }
	return c.Limit == p.Limit && slices.ContainsFunc(p.Stranded, isOther)
}

// routeWithTallies is route while a store is down. No lease could help, so the key's mode does not matter. Real tokens
// pay first, and then the tallies of what is stranded. A repayment is never held, because the agent tries again later,
// and requests come first.
func (p *routing) routeWithTallies(c *charge) {
	cost := c.ID.Cost
	c.Limit = p.Limit
	if payer := p.choose(c, c.isPromising); payer != nil {
		p.ask(p.now, c, payer)
		return
	}
	left := p.left() - max(0, p.bucketOf(c.from.Region).Level)
	for _, holder := range p.tallyHolders(c) {
		tally := p.keys.Tally(holder.Region, c.ID)
		if tally == nil {
			continue
		}
		if tally.Approve(p.now, cost) {
			p.approve(c, holder)
			return
		}
		left += tally.Level(p.now)
	}
	refilled, _ := p.Limit.Refill(left, c.arrivedAt+grace-p.now)
	isLate := p.now >= min(c.arrivedAt+grace, c.deadline-p.pool.commitTime)
	switch payer := p.choose(c, c.mayBePaidBy); {
	case p.Limit.IsZero(): // the key has no limit any more
		p.reply(c, quota.ChargeDeclined)
	case payer != nil:
		p.ask(p.now, c, payer)
	case isLate, refilled < cost, c.Purpose != quota.ForRequest:
		p.reply(c, quota.ChargeDenied)
	default:
		p.held += cost
	}
}

// tallyHolders returns an agent of each region whose tally may approve a charge, beginning with its sender.
func (p *routing) tallyHolders(c *charge) (holders []Sender) {
	if c.StoreFailed {
		holders = append(holders, c.from)
	}
	for _, holder := range p.Stranded {
		if holder.Region != c.from.Region {
			holders = append(holders, holder)
		}
	}
	return holders
}

// approve answers a charge that a tally has covered. The holder's store still has these tokens, and must be charged.
func (p *routing) approve(c *charge, holder Sender) {
	if holder == c.from {
		p.reply(c, quota.ChargeApproved)
		return
	}
	p.replies = append(p.replies, Reply{holder, quota.ChargeResult{ID: c.ID, Outcome: quota.ChargeDebited}})
	p.reply(c, quota.ChargePaid)
}

// isMisled reports whether the estimates of a slow limit are wrong, as after an election. To ask one empty bucket after
// the other could then take longer than a recall from all.
func (p *routing) isMisled(c *charge) bool {
	tolerated := 0
	if p.Mode.IsShared() {
		tolerated = 1
	}
	return len(c.denials) > tolerated && !refillsSoon(p.Limit, 0, p.Limit.Burst)
}

// isScattered reports whether no single bucket will be able to pay soon.
func (p *routing) isScattered(c *charge) bool {
	return !slices.ContainsFunc(p.Buckets, func(b Bucket) bool {
		if b.Region == c.from.Region {
			b.Reserve = 0
		}
		return refillsSoon(b.Capacity, max(0, b.Level), b.Reserve+c.ID.Cost)
	})
}

// bucketOf returns a region's bucket, or an empty one.
func (p *routing) bucketOf(region string) Bucket {
	for _, b := range p.Buckets {
		if b.Region == region {
			return b
		}
	}
	return Bucket{}
}

// left returns the tokens that no older charge claims.
func (p *routing) left() quota.Tokens {
	sum := -p.held
	for _, b := range p.Buckets {
		sum += max(0, b.Level)
	}
	return sum
}

// choose returns the best bucket of some regions that can pay in time, nil if there is none.
func (p *routing) choose(c *charge, among func(region string) bool) (best *Bucket) {
	for i := range p.Buckets {
		b := &p.Buckets[i]
		if !among(b.Region) || b.Level-b.Reserve < c.ID.Cost {
			continue
		}
		if denial := c.lastDenial(b.Region); denial != nil && p.now-denial.sentAt < RouteEvery {
			continue // its estimate can stay too high, as while a lease is on its way
		}
		isInTime := p.now+p.latency(b) <= c.deadline && p.now >= p.payer(b.Region).pausedUntil
		if isInTime && (best == nil || p.isBetter(c, b, best)) {
			best = b
		}
	}
	return best
}

// isBetter prefers a bucket that has not denied the charge, then the nearer one, and then the fuller one, which would
// be the first to waste its refill.
func (p *routing) isBetter(c *charge, a, b *Bucket) bool {
	if hasDenied := c.lastDenial(b.Region) != nil; hasDenied != (c.lastDenial(a.Region) != nil) {
		return hasDenied
	}
	if d := p.latency(a) - p.latency(b); max(d, -d) > sameLatency {
		return d < 0
	}
	return float64(a.Level)/float64(a.Burst) > float64(b.Level)/float64(b.Burst)
}
