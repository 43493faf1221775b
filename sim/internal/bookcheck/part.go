package bookcheck

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Part checks the Part guarantee for one agent, using the responses it got from the store and the leader. It also
// covers the keys that the Checker ignores. Times are on the clock of the agent's reporter.
type Part struct {
	violate func(promise, format string, args ...any)
	keys    map[quota.Key]*keyView
	tables  [usage.Shards]tableView
	// spending holds the keys of each line that may have spent anything, so that a round need not visit all keys.
	spending [usage.Shards][]*keyView
	// queuedRefunds holds the refunds buffered in the agent. A local-first budget may spend them.
	queuedRefunds map[quota.Key]quota.Tokens
}

// tableView bounds the allowances that an agent may use for a line.
type tableView struct {
	// allowances holds the highest for each key and class, since the agent last replaced its table.
	allowances map[string]quota.Tokens
	// isExact is set if the agent has heard of no other table since.
	isExact bool
}

func (v *tableView) add(t *usage.Table) {
	if v.allowances == nil {
		v.allowances = map[string]quota.Tokens{}
	}
	v.isExact = false
	for _, given := range slices.Concat(t.Defaults, t.Exceptions) {
		v.allowances[given.Name] = max(v.allowances[given.Name], given.Tokens)
	}
}

func (v *tableView) allowance(a *usage.Check) quota.Tokens {
	own, hasOwn := v.allowances[string(a.Key)]
	if hasOwn && v.isExact {
		return own
	}
	return max(own, v.allowances[a.Class])
}

// keyView is an agent's view of a key.
type keyView struct {
	class uint32
	// hints are the marked hints that the agent may use. mustUseHint is set if it has to use one of them.
	hints       []datedHint
	mustUseHint bool
	// spent is the amount admitted from memory since spentFrom. It resets when the line reports.
	spent     quota.Tokens
	spentFrom quota.Micros
}

type datedHint struct {
	usage.Hint
	at quota.Micros
}

// NewPart returns the checker for a new agent process.
func NewPart(violate func(promise, format string, args ...any)) *Part {
	return &Part{
		violate: violate, keys: map[quota.Key]*keyView{}, queuedRefunds: map[quota.Key]quota.Tokens{},
	}
}

// Asked records that the agent decided an ask.
func (p *Part) Asked(a *usage.Check) {
	if p.keys[a.Key] == nil {
		p.keys[a.Key] = new(keyView)
	}
	// A reservation made under former rules settles as a meter, without the budget's class.
	if isMeter := (a.IsMeter() || a.MayDefer) && !a.LocalFirst; !isMeter {
		p.keys[a.Key].class = usage.ClassID(a.Class)
	}
}

// Saw records a verdict from the store.
func (p *Part) Saw(now quota.Micros, a *usage.Check, v *usage.Verdict) {
	p.Asked(a)
	t := p.keys[a.Key]
	t.mustUseHint = v.LocalFirst || t.mustUseHint && v.Unready
	if v.LocalFirst {
		load := v.Allowance - v.Room
		t.hints = []datedHint{{usage.Hint{Used: v.Used + v.AbovePlan - load, Lasts: v.Lasts, Terms: v.Terms}, now}}
	}
}

// Heard records a response from the leader. isLatest is false if a later one may have overtaken it.
func (p *Part) Heard(now quota.Micros, resp *usage.Response, isLatest bool) {
	for _, a := range resp.Answers {
		p.Reported(usage.Only(a.Shard))
	}
	for _, a := range slices.Concat(resp.Answers, resp.Tables, resp.Lookups) {
		p.tables[a.Shard].add(&a.Table)
		for _, h := range a.Hints {
			t := p.keys[h.Key]
			if t == nil || !slices.Contains(a.Mark.Classes, t.class) {
				continue
			}
			if isLatest {
				t.hints = nil
				t.mustUseHint = true
			}
			t.hints = append(t.hints, datedHint{h, now})
		}
	}
}

// Replaced records that the agent has taken whole tables from the leader, so that earlier allowances no longer count.
func (p *Part) Replaced(tables []usage.Answer) {
	for i := range tables {
		v := &p.tables[tables[i].Shard]
		clear(v.allowances)
		v.add(&tables[i].Table)
		v.isExact = true
	}
}

// Reported records that the lines had a batch acknowledged, or have nothing to report.
func (p *Part) Reported(lines usage.Set) {
	for shard := range lines.Each() {
		for _, t := range p.spending[shard] {
			t.spent = 0
		}
		p.spending[shard] = nil
	}
}

// QueueRefund records a refund buffered in the agent. A negative amount withdraws it.
func (p *Part) QueueRefund(k quota.Key, amount quota.Tokens) {
	p.queuedRefunds[k] += amount
}

// GaveBack records that the agent has undone a charge in memory, because another limit denied its request.
func (p *Part) GaveBack(a *usage.Check) {
	if t := p.keys[a.Key]; t != nil {
		t.spent = max(0, t.spent-a.Cost)
	}
}

// Division says how the agents of a region share a key without their store.
type Division struct {
	Agents int
	// Standing is the most that they may divide of a strict budget.
	Standing quota.Tokens
}

// KnowsUsage reports whether the agent has a complete hint of a local-first key, and must decide by it.
func (p *Part) KnowsUsage(k quota.Key) bool { return p.keys[k] != nil && p.keys[k].mustUseHint }

// Took checks an amount that the agent counted in memory.
func (p *Part) Took(now quota.Micros, a *usage.Check, net quota.Tokens, d Division) {
	p.Asked(a)
	t := p.keys[a.Key]
	if t.spent == 0 {
		shard := usage.ShardOf(a.Key)
		p.spending[shard] = append(p.spending[shard], t)
	}
	if t.spent == 0 || a.Expires > 0 && now-t.spentFrom >= a.Expires {
		t.spent = 0
		t.spentFrom = now
	}
	whole := p.tables[usage.ShardOf(a.Key)].allowance(a)
	var part quota.Tokens
	if a.Fallback.LocalFirst {
		whole = t.remainder(now, a, whole)
		part = max(whole/quota.Tokens(d.Agents), min(whole, quota.Token))
		part += min(p.queuedRefunds[a.Key], t.spent)
	} else {
		whole = min(whole, d.Standing)
		part = whole / quota.Tokens(d.Agents)
	}
	if a.Need > 0 && t.spent+a.Need > part {
		p.violate("Part", "one of %d agents admits %v of %s from memory after %v, and its region has %v",
			d.Agents, a.Need, a.Key, t.spent, whole)
	}
	t.spent = max(0, t.spent+net)
}

// remainder returns an upper bound on what the agent may consider left of a local-first budget.
func (t *keyView) remainder(now quota.Micros, a *usage.Check, allowance quota.Tokens) (most quota.Tokens) {
	if !t.mustUseHint {
		most = max(allowance, a.Fallback.Standing)
	}
	for _, h := range t.hints {
		left := h.Terms.Total(a.Limit)
		if now-h.at < h.Lasts || h.Used < 0 { // a verdict counts the refunds to a balance
			left -= h.Used
		}
		most = max(most, left, h.Terms.Balance) // booked usage above the plan takes nothing of a balance
	}
	return most
}
