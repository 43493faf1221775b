package billing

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

// ErrNoBudget means that a domain or a key has no budget.
var ErrNoBudget = errors.New("no budget")

// Budget is a budget that somebody asks about. It has a limit if the question says which one counts the key.
type Budget struct {
	Key   quota.Key
	Rule  *rules.Rule // see ruleOf
	Limit *rules.Limit
	// Single is the key of its temporary limit.
	Single quota.Key
}

// BudgetOfRule returns the budget rule.Limits[i] for the entries of a request.
func BudgetOfRule(rule *rules.Rule, domain string, entries []rules.Entry, i int) Budget {
	return Budget{quota.Key(rule.AppendBudgetKey(nil, domain, entries, i)), rule, &rule.Limits[i],
		rule.SingleKey(domain, entries, i)}
}

// BudgetOfKey returns the budget with a key.
func BudgetOfKey(set *rules.Set, k quota.Key) Budget {
	return Budget{Key: k, Rule: ruleOf(set, k), Single: k}
}

// LinesOf returns the shards of some budgets.
func LinesOf(all []Budget) (lines budget.Set) {
	for _, b := range all {
		lines |= budget.Only(budget.ShardOf(b.Key))
	}
	return lines
}

// Usage returns what is booked, with the limit that a request for b would meet: of a counter or an override the books
// have that of the last request. That of a record comes first.
func (b Budget) Usage(v View) budget.Usage {
	u := v.Ledger.Books().Usage(b.Key)
	if b.Limit == nil {
		return u
	}
	if !u.HasOwnLimit() {
		u.Limit = b.Limit.Burst
	}
	u.Counted = b.Limit
	if u.Customer.Record != nil {
		u.Counted = b.Limit.AnchoredAt(u.Customer.Record.Anchor)
	}
	return u
}

// customerBudgets returns those that can have a record:
// the budgets of k's rule, and the counters that its entries name.
func (k Descriptor) customerBudgets() (all []Budget) {
	for i := 0; k.Rule != nil && i < len(k.Rule.Limits); i++ {
		if k.Rule.Limits[i].IsBudget() {
			all = append(all, BudgetOfRule(k.Rule, k.Domain, k.Entries, i))
		}
	}
	for _, key := range k.Config.Rules().CounterKeys(k.Domain, k.Entries) {
		all = appendBudgets(all, BudgetOfKey(k.Config.Rules(), key))
	}
	return all
}

// budgets is customerBudgets with the overrides that k's requests can bring.
func (k Descriptor) budgets() []Budget {
	all := k.customerBudgets()
	for _, key := range k.Overrides(0) {
		all = appendBudgets(all, BudgetOfKey(k.Config.Rules(), key))
	}
	return all
}

// appendBudgets appends those that the list does not have yet.
func appendBudgets(all []Budget, more ...Budget) []Budget {
	for _, next := range more {
		if !slices.ContainsFunc(all, func(b Budget) bool { return b.Key == next.Key }) {
			all = append(all, next)
		}
	}
	return all
}

// Freshness is the outcome of asking the regions for what they have spent.
type Freshness struct {
	asOf quota.Micros // Unix time
	late bool         // some region has not answered in time
}

// Freshen is Leader.Flush for those who read the books.
func (s *Service) Freshen(ctx context.Context, lines budget.Set) (f Freshness, err error) {
	f.asOf = unixTime()
	if lines != 0 {
		err = s.leader.Flush(ctx, lines)
	}
	f.late = (unixTime() - f.asOf).Duration() >= FlushWithin
	return f, err
}

// Away returns the regions whose use may be missing, including those that were removed by force.
// One that has just been cut off is not silent yet, but has missed the flush.
func (f Freshness) Away(v View) (all []*quoratev1.AwayRegion) {
	removed := map[string]bool{}
	for _, x := range v.Ledger.Books().Unreported() {
		removed[x.Region] = true
		all = append(all, &quoratev1.AwayRegion{Region: x.Region, SinceUs: int64(x.At)})
	}
	for _, r := range v.Ledger.Regions() {
		if removed[r.Name] { // it is added again, and has not reported yet
			continue
		}
		if ago, silent := v.Budgets.Heard(v.Now, r.Name); r.Confirmed > 0 && (silent || f.late && ago > budget.PollFor) {
			all = append(all, &quoratev1.AwayRegion{Region: r.Name, SinceUs: int64(unixTime() - ago), OrLonger: ago == v.Now})
		}
	}
	return all
}

// ruleOf returns the rule that counts a budget, nil for a counter:
// its key does not say which of its rules the customer has.
func ruleOf(set *rules.Set, k quota.Key) *rules.Rule {
	if rule, l := set.BudgetOf(k); l != nil && l.Counter == "" {
		return rule
	}
	return nil
}

// BudgetUsage returns the message for the present period of a usage. rule may be nil.
func BudgetUsage(rule *rules.Rule, u budget.Usage) *quoratev1.BudgetUsage {
	o := whose(u.Key)
	m := briefUsage(o, u)
	m.Descriptor_ = o.descriptor()
	m.Period = per(u.Counted)
	l := u.Counted
	if l == nil {
		return m
	}
	m.Counter = l.Counter
	m.Override = l.Override
	m.Algorithm = l.Algorithm.String()
	m.OwnLimit = u.HasOwnLimit() && !IsBan(l)
	if r := u.Customer.Record; r != nil && l.TakesAnchor() {
		m.Anchor = r.Anchored().String()
	}
	if rule != nil {
		m.Rule, m.LimitName = rule.ID, l.Name
	}
	return m
}

// briefUsage is BudgetUsage without the descriptions, which an export does not have.
func briefUsage(o owner, u budget.Usage) *quoratev1.BudgetUsage {
	period := u.Period()
	limit, left := inForce(u)
	m := &quoratev1.BudgetUsage{
		Key: Escaped(string(u.Key)), Keys: o.keys, Name: o.budget,
		LimitMicrotokens: int64(limit), UsedMicrotokens: int64(u.Used), LeftMicrotokens: int64(left),
		WindowStartUs: int64(u.Window.Start), WindowEndUs: int64(u.Window.End),
		BalanceMicrotokens: int64(u.Customer.Balance), ChargedMicrotokens: int64(period.Charged),
		FromBalanceMicrotokens: int64(period.Paid),
	}
	l := u.Counted
	if l == nil {
		return m
	}
	m.Prepaid = l.Prepaid()
	if l.Prepaid() { // its months only divide the export
		m.WindowStartUs = 0
		m.WindowEndUs = 0
	}
	m.Meter = l.IsMeter()
	return m
}

// Describe returns the entries of a key for people, and as the keys of a customer.
func Describe(k quota.Key) (descriptor string, keys map[string]string) {
	o := whose(k)
	return o.descriptor(), o.keys
}

// Escaped returns a text that clients have chosen, as in a Go string if some of it does not print.
func Escaped(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r == unicode.ReplacementChar || !unicode.IsPrint(r) }) {
		return text
	}
	quoted := strconv.Quote(text)
	return quoted[1 : len(quoted)-1]
}
