package bookcheck

import (
	"slices"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// Part checks the promise Part for one agent, from what the store and the leader have told it. It also audits the keys
// that the Checker ignores. Its times are those of the agent's clerk.
type Part struct {
	violate func(promise, format string, args ...any)
	keys    map[quota.Key]*told
	// allowances has the highest one that the leader has named, for each key and class.
	allowances map[string]quota.Tokens
	// credits has the refunds that wait at the agent for the store. A local-first budget may spend them.
	credits map[quota.Key]quota.Tokens
}

// told is what an agent knows of a key.
type told struct {
	class uint32
	// hints are those with a mark that the agent may go by. isSure says that it must go by one of them.
	hints  []datedHint
	isSure bool
	// spent is what it has admitted from memory since spentFrom, while its line has reported nothing.
	spent     quota.Tokens
	spentFrom quota.Micros
}

type datedHint struct {
	budget.Hint
	at quota.Micros
}

// NewPart returns the checker of an agent that starts.
func NewPart(violate func(promise, format string, args ...any)) *Part {
	return &Part{
		violate: violate, keys: map[quota.Key]*told{}, allowances: map[string]quota.Tokens{},
		credits: map[quota.Key]quota.Tokens{},
	}
}

// Asked tells that the agent has decided an ask.
func (p *Part) Asked(a *budget.Ask) {
	if p.keys[a.Key] == nil {
		p.keys[a.Key] = new(told)
	}
	// The settlement of a reservation under former rules is a meter's, and does not have the budget's class.
	if isMeter := a.Meter && !a.LocalFirst; !isMeter {
		p.keys[a.Key].class = budget.ClassID(a.Class)
	}
}

// Saw tells a verdict of the store.
func (p *Part) Saw(now quota.Micros, a *budget.Ask, v *budget.Verdict) {
	p.Asked(a)
	t := p.keys[a.Key]
	t.isSure = v.LocalFirst || t.isSure && v.Unready
	if v.LocalFirst {
		load := v.Allowance - v.Room
		t.hints = []datedHint{{budget.Hint{Used: v.Used - load, Lasts: v.Lasts, Terms: v.Terms}, now}}
	}
}

// Heard tells a response of the leader. isLatest is false if a later one may have overtaken it.
func (p *Part) Heard(now quota.Micros, resp *budget.Response, isLatest bool) {
	for _, a := range resp.Answers {
		p.Reported(budget.Only(a.Shard))
	}
	for _, a := range slices.Concat(resp.Answers, resp.Tables, resp.Lookups) {
		for _, given := range slices.Concat(a.Table.Defaults, a.Table.Exceptions) {
			p.allowances[given.Name] = max(p.allowances[given.Name], given.Tokens)
		}
		for _, h := range a.Hints {
			t := p.keys[h.Key]
			if t == nil || !slices.Contains(a.Mark.Classes, t.class) {
				continue
			}
			if isLatest {
				t.hints = nil
				t.isSure = true
			}
			t.hints = append(t.hints, datedHint{h, now})
		}
	}
}

// Reported tells that some lines have had a batch answered, or have nothing to report.
func (p *Part) Reported(lines budget.Set) {
	for k, t := range p.keys {
		if lines.Has(budget.ShardOf(k)) {
			t.spent = 0
		}
	}
}

// Credit tells that a refund waits at the agent. A negative amount withdraws it.
func (p *Part) Credit(k quota.Key, amount quota.Tokens) {
	p.credits[k] += amount
}

// Took checks an amount that one of some agents has counted in its memory.
func (p *Part) Took(now quota.Micros, a *budget.Ask, net quota.Tokens, agents int) {
	p.Asked(a)
	t := p.keys[a.Key]
	if t.spent == 0 || a.Expires > 0 && now-t.spentFrom >= a.Expires {
		t.spent = 0
		t.spentFrom = now
	}
	whole := max(p.allowances[string(a.Key)], p.allowances[a.Class])
	part := whole / quota.Tokens(agents)
	if a.Fallback.LocalFirst {
		whole = t.remainder(now, a, whole)
		part = max(whole/quota.Tokens(agents), min(whole, quota.Token))
		part += min(p.credits[a.Key], t.spent)
	}
	if a.Need > 0 && t.spent+a.Need > part {
		p.violate("Part", "one of %d agents admits %v of %s from memory after %v, and its region has %v",
			agents, a.Need, a.Key, t.spent, whole)
	}
	t.spent = max(0, t.spent+net)
}

// remainder returns the most that the agent may think is left of a local-first budget.
func (t *told) remainder(now quota.Micros, a *budget.Ask, allowance quota.Tokens) (most quota.Tokens) {
	if !t.isSure {
		most = max(allowance, a.Fallback.Standing)
	}
	for _, h := range t.hints {
		left := h.Terms.Total(a.Limit)
		if now-h.at < h.Lasts || h.Used < 0 { // a verdict counts the refunds to a balance
			left -= h.Used
		}
		most = max(most, left)
	}
	return most
}
