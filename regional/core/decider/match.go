package decider

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// match is the first stage: it finds the limits that apply to a request. It runs again if the rules were stale.
func (t *task) match(ctx context.Context) stage {
	t.planBy(t.snap)
	t.applyDeniedCosts(ctx)
	switch {
	case t.restarts > 0:
		t.path, t.resumed = slowPath, t.waited > 0
	case t.e.bypassesStore(&t.plan):
		t.err = errNotAsked
		return stageFallBack
	}
	return stageAsk
}

// matcher turns a request into a plan, without calling the store. It finds each descriptor's rule, and makes one claim
// for each rule and key, with one question for each limit of that rule. Descriptors with the same key share a claim:
// user=ann at costs of 2 and 3, under a rule with two limits, gives one claim of 5 with two questions.
type matcher struct {
	*plan
	e     *Enforcer
	snap  *snapshot
	req   *enforce.Request
	now   time.Duration
	wall  quota.Micros     // Config.Wall, 0 before it was read
	byKey map[claimKey]int // index in claims, nil while there are few
	// isAllowlisted says that a descriptor matches an allowlist rule.
	isAllowlisted bool
	// meteredBy has, by a meter's key, the alternative (a descriptor in quota_mode) whose cost it counts.
	meteredBy map[quota.Key]*planned
}

// claimKey identifies a claim. Quota groups can share a key, as with share_threshold, but are charged separately.
type claimKey struct {
	key   quota.Key // of its first question
	group groupNumber
}

// makePlan overwrites p with the plan for a request. It keeps only p's buffers and plannedAt, so that a request that is
// matched again stays in the same fixed window.
func makePlan(e *Enforcer, s *snapshot, now time.Duration, req *enforce.Request, p *plan) {
	clear(p.descriptors)
	clear(p.claims)
	clear(p.questions)
	*p = plan{descriptors: p.descriptors[:0], claims: p.claims[:0], questions: p.questions[:0], name: p.name, plannedAt: p.plannedAt}
	p.set = e.rulesNow(s.Adoption)
	m := matcher{plan: p, e: e, snap: s, req: req, now: now}
	m.findRules()
	for i := range p.descriptors {
		switch d := &p.descriptors[i]; {
		case d.rule == nil || d.replaced:
		case d.limit == nil && d.rule.Unlimited:
			p.noteNeverDenies(d)
		case d.limit != nil || len(d.rule.Limits) > 0:
			m.add(d, i)
		}
	}
	if req.Trust != enforce.Trusted && m.changesBills() {
		p.refusal = enforce.ErrUntrustedCost
	}
	if p.refusal != nil {
		p.refuse(p.refusal)
		return
	}
	m.markDeclaredCosts()
	for c, q := range p.all() {
		m.prepare(c, q)
		m.offsetRefund(c, q)
	}
}

// findRules finds the rule of each descriptor.
func (m *matcher) findRules() {
	replaces := false
	for i := range m.req.Descriptors {
		m.descriptors = append(m.descriptors, planned{claim: -1, stated: statementOf(m.req, &m.req.Descriptors[i])})
		d := &m.descriptors[i]
		if from := &m.req.Descriptors[i]; from.Digests == nil {
			m.findRule(d, from)
		} else {
			m.findConcealedRule(d, from)
		}
		if d.rule != nil {
			replaces = replaces || len(d.rule.Replaces) > 0
			m.hasAlternatives = m.hasAlternatives || m.isQuota(d.rule)
		}
	}
	if replaces {
		m.replace()
	}
	if m.set.HasAllowlist() {
		m.exemptAllowlisted()
	}
	if m.hasAlternatives {
		m.findAlternatives()
	}
}

// findRule sets the entries, the rule and the override of d.
func (m *matcher) findRule(d *planned, from *enforce.Descriptor) {
	set, domain := m.set, m.req.Domain
	if m.req.AnyOrder {
		set.ArrangeFrom(domain, from.Entries, from.Sources)
	}
	d.entries = set.Resolve(domain, from.Entries, from.Sources)
	d.entries = set.Grouped(domain, d.entries, from.Sources, m.e.cfg.IPv6Bits)
	if from.Override != (rules.Override{}) {
		d.rule, d.limit, d.key = set.Overridden(domain, d.entries, from.Override)
	}
	if d.limit == nil {
		d.rule = set.Match(domain, d.entries)
	} else {
		m.keepOtherKinds(d, from.Override)
	}
	d.keyRule = d.rule
	if len(from.Secrets) > 0 {
		m.guardSecrets(d, from.Secrets)
	}
}

// keepOtherKinds finds the rule's limits that still apply beside a request's override. An override replaces only its
// own kind: one of a rate limit leaves the rule's budget in effect. The rule is matched again, because the key may have
// custom values for those limits.
func (m *matcher) keepOtherKinds(d *planned, o rules.Override) {
	matched := m.set.Match(m.req.Domain, d.entries)
	d.kept = o.Kept(matched)
	if len(d.kept) > 0 {
		d.rule = matched
	}
}

// replace marks the rules that another rule of the request replaces. A shadow rule replaces only shadow
// rules: otherwise it would switch off a limit that is enforced.
func (m *matcher) replace() {
	for i := range m.descriptors {
		d := &m.descriptors[i]
		d.replaced = d.rule != nil && d.rule.Name != "" && slices.ContainsFunc(m.descriptors, func(by planned) bool {
			return by.rule != nil && (!by.rule.Shadow || d.rule.Shadow) && slices.Contains(by.rule.Replaces, d.rule.Name)
		})
	}
}

// cost returns the cost of descriptor i, below zero for a refund.
func cost(req *enforce.Request, i int) quota.Tokens {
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

// isBudget reports whether a limit is enforced as a budget. In a cluster without budgets, all limits use leases.
func (m *matcher) isBudget(l *rules.Limit) bool {
	return m.snap.Budgets && m.e.cfg.Reporter != nil && l.IsBudget()
}

// add adds the cost of the descriptor with an index to the claims of its keys.
func (m *matcher) add(d *planned, index int) {
	first, hasMeters := len(m.questions), false
	if d.limit != nil && !m.isExemptFrom(d.limit) {
		m.addQuestion(d, d.limit, -1)
	}
	for i := range d.rule.Limits {
		switch l := &d.rule.Limits[i]; {
		case d.limit != nil && !slices.Contains(d.kept, i), m.isExemptFrom(l):
		case l.NeverDenies():
			hasMeters = true
		default:
			m.addQuestion(d, l, i)
		}
	}
	if len(m.questions) > first {
		d.claim, _ = m.claimOf(d, claimKey{m.questions[first].ask.Key, d.group}, first, cost(m.req, index))
	}
	if hasMeters {
		m.addMeters(d, index)
	}
	if d.claim < 0 && d.servesOverage() || d.claim >= 0 && d.rule.Shadow {
		m.noteNeverDenies(d)
	}
}

// claimOf groups m.questions[first:] into a new claim for a descriptor. If an earlier descriptor has the same rule and
// key, it drops these questions, and adds the cost to that claim instead.
func (m *matcher) claimOf(d *planned, key claimKey, first int, cost quota.Tokens) (index int, isNew bool) {
	if at := m.same(d.rule, key); at >= 0 && m.hasKeysOf(&m.claims[at], m.questions[first:]) {
		m.questions = m.questions[:first]
		m.claims[at].cost = max(-quota.MaxTokens, min(m.claims[at].cost+cost, quota.MaxTokens))
		m.claims[at].stated = max(m.claims[at].stated, d.stated)
		return at, false
	}
	m.claims = append(m.claims, claim{
		rule: d.rule, quota: d.isAlternative, group: key.group, isCheck: m.req.Mode == enforce.CheckOnly,
		cost: cost, stated: d.stated, first: first, n: len(m.questions) - first,
	})
	return len(m.claims) - 1, true
}

// addQuestion adds the question for limit i of a descriptor's rule, or for its override, and returns its key.
func (m *matcher) addQuestion(d *planned, l *rules.Limit, i int) quota.Key {
	keyRule, entries := d.keyRule, d.entries
	switch {
	case !l.Override:
		keyRule, entries = m.set.ForLimit(m.snap.Cluster, keyRule, entries, i)
		l = &keyRule.Limits[i]
	case m.isBudget(l):
		l, d.key = d.rule.AsBudget(l, d.key)
	default:
		d.key = d.rule.ForOverride(m.snap.Cluster, l, d.key)
	}
	m.questions = append(m.questions, question{limit: l, budget: m.isBudget(l)})
	q := &m.questions[len(m.questions)-1]
	if l.InFixedWindows() {
		m.chooseWindow(q)
	}
	switch {
	case l.Override:
		m.name = append(m.name[:0], d.key...)
	case q.budget:
		m.name = keyRule.AppendBudgetKey(m.name[:0], m.req.Domain, entries, i)
	default:
		m.name = keyRule.AppendKey(m.name[:0], m.req.Domain, entries, i, q.window)
	}
	if q.budget {
		q.ask.Key = quota.Key(m.name)
	} else {
		q.ask.Key, q.copies = m.e.cache.Find(m.now, m.name, !l.Shape && (l.Override || l.Window == 0 && !l.InFixedWindows()))
	}
	return q.ask.Key
}

// chooseWindow sets the fixed window in which the request came.
func (m *matcher) chooseWindow(q *question) {
	if m.wall == 0 {
		m.wall = m.e.cfg.Wall()
	}
	m.plannedAt = cmp.Or(m.plannedAt, m.wall)
	q.window = q.limit.WindowAt(m.plannedAt)
	q.left = max(1, q.window.End-m.wall) // 0 would stand for the whole period
}

// linear is the number of claims up to which same uses a linear search. Above it a map avoids quadratic time, because
// an attacker may send hundreds of descriptors.
const linear = 16

// same returns the index of the claim for a rule and key. If it returns -1, the caller must append that claim next,
// because its index may already be in the map.
func (m *matcher) same(rule *rules.Rule, key claimKey) int {
	if len(m.claims) <= linear {
		return slices.IndexFunc(m.claims, func(c claim) bool { return c.rule == rule && m.keyOf(&c) == key })
	}
	if m.byKey == nil {
		m.byKey = make(map[claimKey]int)
		for i := range m.claims {
			m.byKey[m.keyOf(&m.claims[i])] = i
		}
	}
	if i, ok := m.byKey[key]; ok {
		return i
	}
	m.byKey[key] = len(m.claims)
	return -1
}

// hasKeysOf reports whether a claim has the keys of some questions. Two spellings of a path share only rate limits.
func (p *plan) hasKeysOf(c *claim, questions []question) bool {
	isSame := func(a, b question) bool { return a.ask.Key == b.ask.Key }
	return slices.EqualFunc(p.questions[c.first:c.first+c.n], questions, isSame)
}

func (p *plan) keyOf(c *claim) claimKey { return claimKey{p.questions[c.first].ask.Key, c.group} }

// prepare fills in the ask of a question. It also sets c.early if the claim is denied whatever the store holds: the
// limit is 0, the cost exceeds the whole limit, or the coordinators do not know the region.
func (m *matcher) prepare(c *claim, q *question) {
	l, s := q.limit, m.snap
	if c.meter {
		q.ask.Cost = l.Cost(c.cost)
		q.ask.Settle = m.req.Settle
		return
	}
	q.ask.Cost, q.ask.Debt, q.ask.Mode = l.Cost(c.cost), l.MaxDebt, ModeOf(l)
	q.ask.Settle = m.req.Settle || l.Settle && c.cost > 0 && !c.isCheck
	switch {
	case q.onDenial != isSpent && m.countsUnbilled(c, q):
		q.onDenial = countsUnbilled
	case q.onDenial == isSpent && m.req.Mode == enforce.ConsumeOnly:
		q.ask.Settle = true // even a limit of 0 must not keep the others from the store
	}
	spent := m.req.Settle || m.skipsCheck(q)
	if mayOwe(q, m.req) && (spent && c.cost > 0 || c.cost == 0) {
		*q = q.owing(spent)
	}
	m.settles = m.settles || q.ask.Settle
	switch {
	case q.ask.Settle || c.cost < 0: // nothing denies it
	case q.mayBeRaised() && !s.Unknown: // the allowance decides
	case l.Burst <= 0:
		c.early, c.earlyBy = enforce.ZeroLimit, l
	case q.ask.Cost > l.Burst+l.MaxDebt &&
		(c.early == "" || c.early == enforce.BurstExceeded && maxWait(l) > maxWait(c.earlyBy)):
		c.early, c.earlyBy = enforce.BurstExceeded, l
	case s.Unknown && c.early == "":
		c.early, c.earlyBy = enforce.UnknownRegion, l
	}
	switch {
	case q.budget:
	case q.window.IsZero():
		q.ask.Standing = s.Standing(q.ask.Key, l, s.now())
	default:
		q.ask.Standing = s.StandingIn(q.window, q.ask.Key, l, s.now(), m.wall)
	}
}

// ModeOf returns the mode for a limit's on_disconnect: what the store does while the region is disconnected. A region that reaches no
// coordinator loses its session after a few seconds, and its leases with it. From then on, the store decides by the standing share,
// by the last lease, or gives the same answer to all.
func ModeOf(l *rules.Limit) bucket.Mode {
	switch {
	case l.OnDisconnect == rules.OnDisconnectDeny:
		return bucket.ModeDeny
	case l.OnDisconnect == rules.OnDisconnectAllow:
		return bucket.ModeAllow
	case l.IsExpiredRaise() && l.InFixedWindows():
		return bucket.ModeShareOnly
	case l.OnDisconnect == rules.OnDisconnectHold && !l.IsExpiredRaise():
		return bucket.ModeHold
	default:
		return bucket.ModeStanding
	}
}

// AppendKeys appends the keys of the buckets and budgets that a request matches, or none if it is invalid. It charges
// nothing and does not call the store. It is for quorate's own use: load shedding finds a request's shards by them.
func (e *Enforcer) AppendKeys(keys []quota.Key, now time.Duration, req enforce.Request) []quota.Key {
	s, err := e.rules(&req)
	if err != nil {
		return keys
	}
	t := e.newTask(now, s, &req)
	defer e.tasks.Put(t)
	makePlan(e, s, now, &t.req, &t.plan)
	for i := range t.plan.questions {
		keys = append(keys, t.plan.questions[i].ask.Key)
	}
	return keys
}
