package enforce

import (
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/demand"
)

// plan has what one request asks for, and the answers.
type plan struct {
	descriptors []planned // in the order of the request
	counts      []count
	items       []item
	byKey       map[quota.Key]int // count by key of its first item, nil while there are few

	// Of the current take: the counts that are asked for, and for each of their items the ask, the
	// copies of its bucket, and memory for a verdict.
	asking   []int
	asks     []bucket.Ask
	copied   []copied
	verdicts []bucket.Verdict
	strict   bool // without the store, an ask may be denied

	// unlimitedQuota: an unlimited quota rule matched, so the quota rules are
	// never all over.
	unlimitedQuota bool
	quotas         int  // how many counts of quota rules there are, without shadow rules
	settle         bool // Request.Settle
	settles        bool // a cost is already spent
	shadows        bool // a count has a shadow rule
	shaped         bool // a limit delays requests: see delay.go
	notAsked       bool // the store was not asked at all
	outOfTime      bool // the caller's deadline has ended the call to the store
	degraded       bool // the fallback answered
	waited         bool
	paused         bool                   // nothing is charged yet, because a quota rule may get a lease
	blocked        time.Duration          // how long the store was waited for at most, without an answer
	maxDelay       time.Duration          // Request.MaxDelay
	retained       bool                   // the store may still be reading the asks
	late           bool                   // time has passed since the request came: do not pay from prefetched tokens
	prefetched     bool                   // prefetched tokens have paid for something
	now            time.Duration          // when the request came
	copies         *copies                // the enforcer's
	budgets        Budgets                // the enforcer's, nil if the rules come from a cluster without budgets
	accounts       map[quota.Key]*account // of the items that are budgets
	name           []byte                 // memory for the key that is looked up

	clock     func() quota.Micros // Config.Wall; wall is its time, 0 before it was read
	wall      quota.Micros
	plannedAt quota.Micros // wall when the request was first planned
}

// planned is one descriptor of the request.
type planned struct {
	rule     *rules.Rule
	entries  []rules.Entry // as the rule spells them
	count    int           // index in counts, -1 when nothing is counted
	replaced bool
	// limit is the request's override, nil for none, and key is its key.
	limit *rules.Limit
	key   quota.Key
}

// count has one key of one rule, with the costs of all its descriptors together. Its limits admit
// all or none.
type count struct {
	rule     *rules.Rule
	quota    bool         // a quota rule
	cost     quota.Tokens // a token for each hit, see Limit.Cost
	first, n int          // its items
	// early is the reason if it is denied without asking the store: ZeroLimit, BurstExceeded or UnknownRegion.
	// earlyAt is the item that denies.
	early   Reason
	earlyAt int
	over    bool
	charged bool
	spent   bool // its cost is already spent: see afterwards.go
}

// item is one limit of a count.
type item struct {
	limit          *rules.Limit
	window         rules.Window // the fixed window, if the limit has one; left is the rest of its time
	left           quota.Micros
	ask            bucket.Ask
	wholeCost      quota.Tokens // not 0 if ask has only the rest of the cost: see denied_costs.go
	account        *account     // nil for a rate
	copied         copied       // the copies of its bucket
	asked          bool
	over           bool
	waited         bool          // it was over when the request began to wait
	connected      bool          // the region had a session when it was asked
	local          bool          // answered by the fallback; v is then from a local bucket
	lateBy         time.Duration // by how much its delay is too long; if it is not 0, the item is over
	coming         bool          // it is over, and more tokens may be on their way
	firstLease     bool          // these tokens are its first lease, or the rest of it
	patience       time.Duration // how long to wait for these tokens
	advanced       bool          // an advance was asked for
	elsewhere      quota.Tokens  // the tokens of the key outside of this region
	elsewhereKnown bool          // elsewhere is from the coordinator, and not assumed
	nextFree       time.Duration // how long until a slot of its sliding window is free in any region, 0 if unknown
	v              bucket.Verdict
	answeredAt     quota.Micros // the store's clock for v, 0 if a copy has answered
}

// plan matches a request and prepares what to ask. plannedAt is that of the request's earlier plan,
// 0 for the first one.
func (e *Enforcer) plan(s *snapshot, now time.Duration, req *Request, plannedAt quota.Micros) *plan {
	p := e.plans.Get().(*plan)
	p.reset()
	p.maxDelay, p.settle = req.MaxDelay, req.Settle
	p.clock, p.plannedAt = e.cfg.Wall, plannedAt
	p.now, p.copies = now, e.copies
	if s.Budgets {
		p.budgets = e.cfg.Budgets
	}
	replaces := false
	for i := range req.Descriptors {
		d := planned{count: -1}
		entries, sources := req.Descriptors[i].Entries, req.Descriptors[i].Sources
		if req.AnyOrder {
			s.Set.ArrangeFrom(req.Domain, entries, sources)
		}
		entries = s.Set.Resolve(req.Domain, entries, sources)
		d.entries = entries
		if o := req.Descriptors[i].Override; o != (rules.Override{}) {
			d.rule, d.limit, d.key = s.Set.Overridden(req.Domain, entries, o)
		}
		if d.limit == nil {
			d.rule = s.Set.Match(req.Domain, entries)
		}
		p.descriptors = append(p.descriptors, d)
		replaces = replaces || d.rule != nil && len(d.rule.Replaces) > 0
	}
	if replaces {
		p.replace()
	}
	for i := range p.descriptors {
		d := &p.descriptors[i]
		switch {
		case d.rule == nil || d.replaced:
		case d.limit != nil:
			d.count = p.addOverride(d, cost(req, i))
		case d.rule.Unlimited:
			p.unlimitedQuota = p.unlimitedQuota || (d.rule.QuotaMode || e.cfg.QuotaMode) && !d.rule.Shadow
		case len(d.rule.Limits) > 0:
			d.count = p.add(req.Domain, d.entries, d.rule, cost(req, i))
		}
	}
	if req.LooksFirst {
		p.markSpent(&e.looks, req)
	}
	for i := range p.counts {
		c := &p.counts[i]
		if c.quota = c.rule.QuotaMode || e.cfg.QuotaMode; c.quota && !c.rule.Shadow {
			p.quotas++
		}
	}
	for i := range p.counts {
		p.prepare(&p.counts[i], s)
	}
	return p
}

func (p *plan) reset() {
	clear(p.descriptors)
	clear(p.counts)
	clear(p.items)
	clear(p.copied)
	clear(p.accounts)
	*p = plan{
		accounts:    p.accounts,
		descriptors: p.descriptors[:0], counts: p.counts[:0], items: p.items[:0],
		asking: p.asking[:0], asks: p.asks[:0], copied: p.copied[:0], verdicts: p.verdicts[:0], name: p.name[:0],
	}
}

// replace marks the rules that another rule of the request replaces. A shadow rule replaces only shadow
// rules: otherwise it would switch off a limit that is in force.
func (p *plan) replace() {
	for i := range p.descriptors {
		d := &p.descriptors[i]
		d.replaced = d.rule != nil && d.rule.Name != "" && slices.ContainsFunc(p.descriptors, func(by planned) bool {
			return by.rule != nil && (!by.rule.Shadow || d.rule.Shadow) && slices.Contains(by.rule.Replaces, d.rule.Name)
		})
	}
}

// cost returns the cost of descriptor i, below zero for a refund. Too many hits count as MaxTokens,
// which is more than any limit has.
func cost(req *Request, i int) quota.Tokens {
	d := &req.Descriptors[i]
	hits := uint64(max(1, req.Hits))
	if d.Hits != nil {
		hits = *d.Hits
	}
	if d.Refund {
		return -quota.Whole(hits)
	}
	return quota.Whole(hits)
}

// add adds the cost of a descriptor to the count of its key, and returns the index of the count.
func (p *plan) add(domain string, entries []rules.Entry, rule *rules.Rule, cost quota.Tokens) int {
	c := count{rule: rule, cost: cost, first: len(p.items), n: len(rule.Limits)}
	for i := range rule.Limits {
		l := &rule.Limits[i]
		p.items = append(p.items, item{limit: l})
		it := &p.items[c.first+i]
		if l.Algorithm == rules.FixedWindow {
			p.chooseWindow(it)
		}
		if p.isBudget(l) {
			p.name = rule.AppendBudgetKey(p.name[:0], domain, entries, i)
			p.useBudget(it)
		} else {
			p.name = rule.AppendKey(p.name[:0], domain, entries, i, it.window)
			it.ask.Key, it.copied = p.copies.find(p.now, p.name, !l.Shape && l.Window == 0 && l.Algorithm != rules.FixedWindow)
		}
		if i == 0 && len(p.counts) > 0 {
			if same := p.merge(&c); same >= 0 {
				return same
			}
		}
	}
	p.counts = append(p.counts, c)
	return len(p.counts) - 1
}

// addOverride adds the cost of a descriptor to the count of its own limit.
func (p *plan) addOverride(d *planned, cost quota.Tokens) int {
	c := count{rule: d.rule, cost: cost, first: len(p.items), n: 1}
	if p.isBudget(d.limit) {
		d.limit, d.key = d.rule.AsBudget(d.limit, d.key)
	}
	p.name = append(p.name[:0], d.key...)
	it := item{limit: d.limit}
	if d.limit.InFixedWindows() {
		p.chooseWindow(&it)
	}
	if p.isBudget(d.limit) {
		p.useBudget(&it)
	} else {
		it.ask.Key, it.copied = p.copies.find(p.now, p.name, !d.limit.Shape)
	}
	p.items = append(p.items, it)
	if same := p.merge(&c); same >= 0 {
		return same
	}
	p.counts = append(p.counts, c)
	return len(p.counts) - 1
}

// linear is the largest number of counts that same compares one by one. An attacker may send hundreds.
const linear = 16

// same returns the count that has the key of c, -1 for none. Then c must be added next.
func (p *plan) same(c *count) int {
	key := p.items[c.first].ask.Key
	if len(p.counts) <= linear {
		return slices.IndexFunc(p.counts, func(o count) bool { return o.rule == c.rule && p.items[o.first].ask.Key == key })
	}
	if p.byKey == nil {
		p.byKey = make(map[quota.Key]int)
		for i := range p.counts {
			p.byKey[p.items[p.counts[i].first].ask.Key] = i
		}
	}
	if i, ok := p.byKey[key]; ok {
		return i
	}
	p.byKey[key] = len(p.counts)
	return -1
}

// merge adds the cost of c to the count that has the same key, and drops the item of c. It returns
// the index of that count, -1 if there is none.
func (p *plan) merge(c *count) int {
	i := p.same(c)
	if i >= 0 {
		p.items = p.items[:c.first]
		p.counts[i].cost = max(-quota.MaxTokens, min(p.counts[i].cost+c.cost, quota.MaxTokens))
	}
	return i
}

// prepare decides what can be decided without the store, and prepares what to ask.
func (p *plan) prepare(c *count, s *snapshot) {
	now := s.now()
	p.shadows = p.shadows || c.rule.Shadow
	for i := range c.n {
		it := &p.items[c.first+i]
		it.ask.Cost, it.ask.Debt = it.limit.Cost(c.cost), it.limit.MaxDebt
		p.shaped = p.shaped || it.limit.Shape
		it.ask.Settle = p.settle || it.limit.Settle && c.cost > 0
		if spent := p.settle || c.spent && !it.limit.AsksFirst; (it.limit.Burst > 0 || it.mayBeRaised()) && (spent && c.cost > 0 || c.cost == 0) {
			it.owe(spent)
		}
		p.settles = p.settles || it.ask.Settle
		switch {
		case it.ask.Settle || c.cost < 0: // nothing denies it
		case it.mayBeRaised() && !s.Unknown: // the allowance decides
		case it.limit.Burst <= 0:
			c.early, c.earlyAt, c.over = ZeroLimit, i, true
		case it.ask.Cost > it.limit.Burst+it.limit.MaxDebt &&
			(c.early == "" || c.early == BurstExceeded && maxWait(it.limit) > maxWait(p.items[c.first+c.earlyAt].limit)):
			c.early, c.earlyAt, c.over = BurstExceeded, i, true
		case s.Unknown && c.early == "":
			c.early, c.earlyAt, c.over = UnknownRegion, i, true
		}
		if it.limit.OnDisconnect != rules.OnDisconnectStanding {
			it.ask.Mode = ModeOf(it.limit.OnDisconnect)
		}
		switch {
		case it.account != nil:
		case it.window == (rules.Window{}):
			it.ask.Standing = s.Standing(it.ask.Key, it.limit, now)
		default:
			it.ask.Standing = s.StandingIn(it.window, it.ask.Key, it.limit, now, p.wall)
		}
	}
}

// over reports whether the request is denied, as far as is known. A normal rule that is over denies
// it. Quota rules deny it only if all of them are over. Source: envoyproxy/ratelimit, quota_mode.
func (p *plan) over() bool {
	for i := range p.counts {
		if c := &p.counts[i]; c.over && !c.quota && !c.rule.Shadow {
			return true
		}
	}
	return p.quotasDeny()
}

// quotasDeny reports whether there are quota rules, and all of them are over.
func (p *plan) quotasDeny() bool {
	for i := range p.counts {
		if c := &p.counts[i]; c.quota && !c.rule.Shadow && !c.over {
			return false
		}
	}
	return p.quotas > 0 && !p.unlimitedQuota
}

// gather collects the asks of the shadow rules or of the others that are still to be answered. It
// reports whether there are any.
func (p *plan) gather(shadow bool) bool {
	p.asking, p.asks, p.copied, p.strict = p.asking[:0], p.asks[:0], p.copied[:0], false
	for i := range p.counts {
		c := &p.counts[i]
		if c.rule.Shadow != shadow || c.over || c.charged {
			continue
		}
		p.asking = append(p.asking, i)
		for j := c.first; j < c.first+c.n; j++ {
			it := &p.items[j]
			if p.late {
				it.copied.prefetch = nil
			}
			p.asks, p.copied = append(p.asks, it.ask), append(p.copied, it.copied)
			p.strict = p.strict || it.ask.Cost > 0 && !it.ask.Settle && it.limit.OnStoreFailure != rules.OnStoreFailureAllow
		}
	}
	p.verdicts = slices.Grow(p.verdicts[:0], len(p.asks))[:len(p.asks)]
	return len(p.asks) > 0
}

// record stores the answers to the asks.
func (p *plan) record(res *TakeResult, connected bool) {
	at, denied := 0, false
	for _, i := range p.asking {
		c := &p.counts[i]
		c.charged = res.Admitted
		for j := c.first; j < c.first+c.n; j++ {
			it, v := &p.items[j], &res.Verdicts[at]
			at++
			if res.Copied && v.Holding == 0 {
				continue // the copy of another bucket has denied
			}
			it.asked, it.over, it.v, it.answeredAt, it.connected = true, !v.Admitted, *v, res.Now, connected
			c.over = c.over || it.over
		}
		denied = denied || c.over
	}
	if res.Admitted || denied {
		return
	}
	// A store that denies must say which bucket did. This one did not: deny all.
	for _, i := range p.asking {
		c := &p.counts[i]
		c.over = true
		for j := c.first; j < c.first+c.n; j++ {
			p.items[j].over = true
		}
	}
}

// askAgain makes the plan ask the store again for the shadow rules, or for the others.
func (p *plan) askAgain(shadow bool) {
	p.late, p.paused = true, false
	for i := range p.counts {
		c := &p.counts[i]
		if c.early != "" || c.rule.Shadow != shadow {
			continue
		}
		c.over = false
		for j := c.first; j < c.first+c.n; j++ {
			it := &p.items[j]
			it.over, it.lateBy, it.coming, it.firstLease, it.patience, it.copied = false, 0, false, false, 0, copied{}
		}
	}
}

// demand returns the store's answer to an item as demand. wanted is false for a request that has only
// looked. A denied look counts as one token, because its real cost is unknown. The
// bucket need not have the tokens of a settlement, nor the debt.
func (it *item) demand(charged bool) (o demand.Observation, wanted bool) {
	a := &it.ask
	o = demand.Observation{
		Key: a.Key, Admitted: charged, Cost: a.Cost, Owed: min(a.Debt, a.Cost),
		Level: it.v.Level, Burst: it.v.Capacity.Burst, Epoch: it.v.Epoch, At: it.answeredAt,
	}
	switch {
	case it.account != nil:
		return o, false
	case a.Cost < 0:
		o.Owed = a.Cost
	case a.Cost == 0:
		o.Cost, o.Owed = quota.Token, quota.Token
		return o, !charged && a.Debt > 0
	case a.Settle:
		o.Owed = a.Cost
	}
	return o, true
}
