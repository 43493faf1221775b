package rpc

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// errNoBudget means that a domain or a key has no budget.
var errNoBudget = errors.New("no budget")

// namedBudget is a budget that somebody asks about. It has a limit if the question says which one counts the key.
type namedBudget struct {
	key   quota.Key
	rule  *rules.Rule // see ruleOf
	limit *rules.Limit
	// single is the key of its temporary limit.
	single quota.Key
}

// budgetOfRule returns the budget rule.Limits[i] for the entries of a request.
func budgetOfRule(rule *rules.Rule, domain string, entries []rules.Entry, i int) namedBudget {
	return namedBudget{quota.Key(rule.AppendBudgetKey(nil, domain, entries, i)), rule, &rule.Limits[i], rule.SingleKey(domain, entries, i)}
}

// budgetOfKey returns the budget with a key.
func budgetOfKey(set *rules.Set, k quota.Key) namedBudget {
	return namedBudget{key: k, rule: ruleOf(set, k), single: k}
}

func linesOf(all []namedBudget) (lines budget.Set) {
	for _, b := range all {
		lines |= budget.Only(budget.ShardOf(b.key))
	}
	return lines
}

// usage returns what is booked, with the limit that a request for b would meet: of a counter or an override the books have that of the
// last request. That of a record comes first.
func (b namedBudget) usage(v View) budget.Usage {
	u := v.Ledger.Books().Usage(b.key)
	if b.limit == nil {
		return u
	}
	if !u.HasOwnLimit() {
		u.Limit = b.limit.Burst
	}
	if u.Counted = b.limit; u.Customer.Record != nil {
		u.Counted = b.limit.AnchoredAt(u.Customer.Record.Anchor)
	}
	return u
}

// customerBudgets returns those that can have a record: the budgets of k's rule, and the counters that its entries name.
func (k foundKey) customerBudgets() (all []namedBudget) {
	for i := 0; k.rule != nil && i < len(k.rule.Limits); i++ {
		if k.rule.Limits[i].IsBudget() {
			all = append(all, budgetOfRule(k.rule, k.domain, k.entries, i))
		}
	}
	for _, key := range k.config.Rules().CounterKeys(k.domain, k.entries) {
		all = appendBudgets(all, budgetOfKey(k.config.Rules(), key))
	}
	return all
}

// budgets is customerBudgets with the overrides that k's requests can bring.
func (k foundKey) budgets() []namedBudget {
	all := k.customerBudgets()
	for _, key := range k.overrides(0) {
		all = appendBudgets(all, budgetOfKey(k.config.Rules(), key))
	}
	return all
}

// appendBudgets appends those that the list does not have yet.
func appendBudgets(all []namedBudget, more ...namedBudget) []namedBudget {
	for _, next := range more {
		if !slices.ContainsFunc(all, func(b namedBudget) bool { return b.key == next.key }) {
			all = append(all, next)
		}
	}
	return all
}

// freshness is the outcome of asking the regions for what they have spent.
type freshness struct {
	asOf quota.Micros // Unix time
	late bool         // some region has not answered in time
}

// freshen is flush for those who read the books.
func (s *Server) freshen(ctx context.Context, lines budget.Set) (f freshness, err error) {
	if f.asOf = UnixTime(); lines != 0 {
		err = s.flush(ctx, lines)
	}
	f.late = (UnixTime() - f.asOf).Duration() >= flushWithin
	return f, err
}

// away returns the regions whose use may be missing. One that has just been cut off is not silent yet, but has missed the flush.
func (f freshness) away(v View) (all []*quoratev1.AwayRegion) {
	for _, r := range v.Ledger.Regions() {
		if ago, silent := v.Budgets.Heard(v.Now, r.Name); r.Confirmed > 0 && (silent || f.late && ago > budget.PollFor) {
			all = append(all, &quoratev1.AwayRegion{Region: r.Name, SinceUs: int64(UnixTime() - ago), OrLonger: ago == v.Now})
		}
	}
	return all
}

// ruleOf returns the rule that counts a budget, nil for a counter: its key does not say which of its rules the customer has.
func ruleOf(set *rules.Set, k quota.Key) *rules.Rule {
	if rule, l := set.BudgetOf(k); l != nil && l.Counter == "" {
		return rule
	}
	return nil
}

// budgetUsage returns the message for the present period of a usage. rule may be nil.
func budgetUsage(rule *rules.Rule, u budget.Usage) *quoratev1.BudgetUsage {
	o, period := whose(u.Key), u.Period()
	limit, left := inForce(u)
	m := &quoratev1.BudgetUsage{
		Key: escaped(string(u.Key)), Descriptor_: o.descriptor, Keys: o.keys, Name: o.budget, Period: per(u.Counted),
		LimitMicrotokens: int64(limit), UsedMicrotokens: int64(u.Used), LeftMicrotokens: int64(left),
		WindowStartUs: int64(u.Window.Start), WindowEndUs: int64(u.Window.End),
		BalanceMicrotokens: int64(u.Customer.Balance), ChargedMicrotokens: int64(period.Charged), FromBalanceMicrotokens: int64(period.Paid),
	}
	l := u.Counted
	if l == nil {
		return m
	}
	m.Counter, m.Override, m.Algorithm, m.Prepaid, m.OwnLimit = l.Counter, l.Override, l.Algorithm.String(), l.Prepaid(), u.HasOwnLimit() && !isBan(l)
	if r := u.Customer.Record; r != nil && l.TakesAnchor() {
		m.Anchor = r.Anchor.String()
	}
	if rule != nil {
		m.Rule, m.LimitName = rule.ID, l.Name
	}
	return m
}

// escaped returns a text that clients have chosen, as in a Go string if some of it does not print.
func escaped(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r == unicode.ReplacementChar || !unicode.IsPrint(r) }) {
		return text
	}
	quoted := strconv.Quote(text)
	return quoted[1 : len(quoted)-1]
}
