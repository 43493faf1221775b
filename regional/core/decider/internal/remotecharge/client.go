// Package remotecharge is an agent's side of remote charges, by which one other bucket of a strict limit pays for a
// request that this region's bucket denies. Client has the charges of this agent's requests, Inbox those that other
// regions ask it to pay, and Reserves what it keeps from them. Risks keeps lost payments rare. UnpaidHits has the hits
// that were admitted before their payment.
//
// Invariant: a payment admits only the request that has asked for it, in the same session and under the same limit,
// within quota.PaymentLife. It never enters a bucket, so one that is not used is lost. Without a session, the leader
// chooses the limit.
package remotecharge

import (
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Requests beyond these numbers of open charges wait for a lease instead.
const (
	maxOpenPerKey  = 64
	maxOpenPerRule = 256
	maxOpen        = 1024
)

// Without a session there is no lease to wait for, so such requests get more room. At a round trip of 250 ms, it is
// enough for 1,000 a second of one key.
const (
	maxSessionlessPerKey  = 256
	maxSessionlessPerRule = 768
)

// Client has an agent's open charges. It is safe for concurrent use.
type Client struct {
	process uint64

	mu         sync.Mutex
	lastNumber uint64
	open       map[quota.ChargeID]*Charge
	byKey      map[quota.Key]keyLoad
	byRule     map[string]int
	unsent     []*Charge
	leader     leaderState
	// results counts the results that have come.
	results uint64
}

// leaderState is what an agent expects of a charge. The next sync or result makes it leaderUp again.
type leaderState uint8

const (
	// leaderDown follows a broken stream, a refused sync, or a sessionless charge during which no result has come.
	leaderDown leaderState = iota
	// leaderSlow follows any other unanswered charge, if leases arrive. Only requests that can get none make charges.
	leaderSlow
	leaderUp
)

// keyLoad is the sum of a key's open charges.
type keyLoad struct {
	charges int
	tokens  quota.Tokens
}

// Charge is a request's remote charge for one limit. Its methods other than Signal may be called once it is closed.
type Charge struct {
	quota.RemoteCharge
	rule    string
	askedAt time.Duration
	// resultsBefore is Client.results when it was opened.
	resultsBefore uint64
	answered      bool
	outcome       quota.ChargeOutcome
}

// NewClient returns a client that is not up. process must differ from that of all other agents, past and present.
func NewClient(process uint64) *Client {
	return &Client{
		process: process, open: map[quota.ChargeID]*Charge{}, byKey: map[quota.Key]keyLoad{}, byRule: map[string]int{},
	}
}

// SetUp says whether the leader answers.
func (c *Client) SetUp(isUp bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.leader = leaderDown
	if isUp {
		c.leader = leaderUp
	}
}

// NoteUnanswered says that a request has stopped waiting for a charge. If leasesArrive, other requests then wait for
// those instead. But the store may fail next, and leave them no such choice. So the leader counts as down only if the
// charge has had enough time, and no other result has come meanwhile. A charge in a session proves nothing, because its
// payment may have waited for the store that has just failed.
func (c *Client) NoteUnanswered(now time.Duration, charge *Charge, enough time.Duration, leasesArrive bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	isSilent := charge.ID.Session == 0 && now-charge.askedAt >= enough && c.results == charge.resultsBefore
	switch {
	case isSilent:
		c.leader = leaderDown
	case leasesArrive:
		c.leader = min(c.leader, leaderSlow)
	}
}

// IsUp reports whether the leader answers.
func (c *Client) IsUp() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.leader != leaderDown
}

// Pending returns the costs of a key's open charges, and whether a further one is faster than a lease.
func (c *Client) Pending(k quota.Key) (tokens quota.Tokens, isFaster bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byKey[k].tokens, c.leader == leaderUp
}

// Order is a charge that a request wants to make.
type Order struct {
	Rule string
	quota.RemoteCharge
}

// Open numbers the charges of a request, and queues them for Unsent. If too many are open, it opens none and returns
// nil. The keys must differ.
func (c *Client) Open(now time.Duration, orders ...Order) []*Charge {
	c.mu.Lock()
	defer c.mu.Unlock()
	if max(len(c.open), len(c.unsent))+len(orders) > maxOpen || slices.ContainsFunc(orders, c.isFull) {
		return nil
	}
	charges := make([]*Charge, len(orders))
	for i, o := range orders {
		c.lastNumber++
		o.ID.Process = c.process
		o.ID.Number = c.lastNumber
		charges[i] = &Charge{RemoteCharge: o.RemoteCharge, rule: o.Rule, askedAt: now, resultsBefore: c.results}
		c.open[o.ID] = charges[i]
		load := c.byKey[o.ID.Key]
		c.byKey[o.ID.Key] = keyLoad{load.charges + 1, load.tokens + o.ID.Cost}
		c.byRule[o.Rule]++
	}
	c.unsent = append(c.unsent, charges...)
	return charges
}

// isFull reports whether the key or the rule of an order has as many open charges as it may.
func (c *Client) isFull(o Order) bool {
	perKey, perRule := maxOpenPerKey, maxOpenPerRule
	if o.ID.Session == 0 {
		perKey, perRule = maxSessionlessPerKey, maxSessionlessPerRule
	}
	return c.byKey[o.ID.Key].charges >= perKey || c.byRule[o.Rule] >= perRule
}

// Unsent returns the charges to send, each once.
func (c *Client) Unsent(now time.Duration) (all []quota.RemoteCharge) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, charge := range c.unsent {
		if c.open[charge.ID] != nil {
			m := charge.RemoteCharge
			m.Within -= now - charge.askedAt
			all = append(all, m)
		}
	}
	c.unsent = nil
	return all
}

// Answer closes the charge that a result names, and returns it. It returns nil if no such charge is open.
func (c *Client) Answer(res quota.ChargeResult) *Charge {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.leader = leaderUp
	c.results++
	charge := c.open[res.ID]
	if charge == nil {
		return nil
	}
	charge.answered = true
	charge.outcome = res.Outcome
	c.remove(charge)
	return charge
}

// IsOpen reports whether a charge awaits its result.
func (c *Client) IsOpen(charge *Charge) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.open[charge.ID] != nil
}

// Close stops waiting for a charge, unless it has its result.
func (c *Client) Close(charge *Charge) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.open[charge.ID] != nil {
		c.remove(charge)
	}
}

func (c *Client) remove(charge *Charge) {
	id := charge.ID
	delete(c.open, id)
	load := c.byKey[id.Key]
	c.byKey[id.Key] = keyLoad{load.charges - 1, load.tokens - id.Cost}
	if load.charges == 1 {
		delete(c.byKey, id.Key)
	}
	c.byRule[charge.rule]--
	if c.byRule[charge.rule] == 0 {
		delete(c.byRule, charge.rule)
	}
}

// Signal returns the key under which the request waits for the result. No limit has such a key.
func (c *Charge) Signal() quota.Key { return quota.Key("\x00" + strconv.FormatUint(c.ID.Number, 10)) }

// Outcome returns the result. ok is false if none has come.
func (c *Charge) Outcome() (outcome quota.ChargeOutcome, ok bool) { return c.outcome, c.answered }

// MayBePaid reports whether a bucket has paid the charge, or may have without saying so.
func (c *Charge) MayBePaid() bool { return !c.answered || c.isPaid() }

// isPaid reports whether a bucket has paid the charge, or the leader has approved it.
func (c *Charge) isPaid() bool {
	return c.outcome == quota.ChargePaid || c.outcome == quota.ChargeApproved
}

// Claim is what a request needs a payment for.
type Claim struct {
	Session quota.SessionID
	Key     quota.Key
	Cost    quota.Tokens
	Limit   quota.Capacity
}

// Covers reports whether the charge was paid, and may still admit its request. One without a session is valid in any,
// and under any limit.
func (c *Charge) Covers(now time.Duration, claim Claim) bool {
	if c.ID.Session == 0 {
		claim.Session = 0
		claim.Limit = c.Limit
	}
	paid := Claim{Session: c.ID.Session, Key: c.ID.Key, Cost: c.ID.Cost, Limit: c.Limit}
	return c.isPaid() && claim == paid && now-c.askedAt < quota.PaymentLife
}
