package billing

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// ErrNoBudget means that a domain or a key has no budget.
var ErrNoBudget = errors.New("no budget")

// Budget identifies the budget in a query. Limit is set only if the query determines which limit applies.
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

// BudgetOfKey returns the budget identified by k.
func BudgetOfKey(set *rules.Set, k quota.Key) Budget {
	return Budget{Key: k, Rule: ruleOf(set, k), Single: k}
}

// LinesOf returns the shards that hold the given budgets.
func LinesOf(all []Budget) (lines usage.Set) {
	for _, b := range all {
		lines |= usage.Only(usage.ShardOf(b.Key))
	}
	return lines
}

// Usage returns the committed usage, with the limit that a request for b would get. For a counter or an override, the
// books have the limit of the last request. A custom limit takes precedence.
func (b Budget) Usage(v View) budget.Usage {
	u := v.Ledger.Books().Usage(b.Key)
	if b.Limit == nil {
		return u
	}
	if !u.HasOwnLimit() {
		u.Limit = b.Limit.Burst
	}
	u.PlanLimit = nil
	u.ServesOverage = b.Limit.ServesOverage() || b.Limit.Counter != "" && b.Rule != nil && b.Rule.Shadow
	u.Counted = b.Limit.AnchoredAt(u.Anchor.Date)
	return u
}

// customerBudgets returns the budgets that can have a record: those of k's rule, and the counters that k identifies.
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

// budgets returns customerBudgets plus k's possible per-request overrides.
func (k Descriptor) budgets() []Budget {
	all := k.customerBudgets()
	for _, key := range k.Overrides(0) {
		all = appendBudgets(all, BudgetOfKey(k.Config.Rules(), key))
	}
	return all
}

// appendBudgets appends more to all, skipping duplicates.
func appendBudgets(all []Budget, more ...Budget) []Budget {
	for _, next := range more {
		if !slices.ContainsFunc(all, func(b Budget) bool { return b.Key == next.Key }) {
			all = append(all, next)
		}
	}
	return all
}

// Freshness records how up to date the books are after a flush.
type Freshness struct {
	asOf     quota.Micros // Unix time
	timedOut bool         // a region timed out
}

// Freshen flushes the regions' usage ahead of a read.
func (s *Service) Freshen(ctx context.Context, lines usage.Set) (f Freshness, err error) {
	f.asOf = unixTime()
	if lines != 0 {
		err = s.leader.Flush(ctx, lines)
	}
	f.timedOut = (unixTime() - f.asOf).Duration() >= FlushWithin
	return f, err
}

// MissingRegions returns the regions whose usage may be missing, including force-removed ones. A newly partitioned
// region is not marked silent yet, but is detected because it missed the flush.
func (f Freshness) MissingRegions(v View) (all []*quoratev1.AwayRegion) {
	removed := map[string]bool{}
	for _, x := range v.Ledger.Books().Unreported() {
		removed[x.Region] = true
		all = append(all, &quoratev1.AwayRegion{Region: x.Region, SinceUs: int64(x.At)})
	}
	for _, r := range v.Ledger.Regions() {
		if removed[r.Name] { // re-added, but has not reported yet
			continue
		}
		if ago, silent := v.Budgets.Heard(v.Now, r.Name); r.Confirmed > 0 && (silent || f.timedOut && ago > budget.PollFor) {
			all = append(all, &quoratev1.AwayRegion{Region: r.Name, SinceUs: int64(unixTime() - ago), OrLonger: ago == v.Now})
		}
	}
	return all
}

// ruleOf returns a budget's rule. It returns nil for a counter, whose key does not identify a single rule.
func ruleOf(set *rules.Set, k quota.Key) *rules.Rule {
	if rule, l := set.BudgetOf(k); l != nil && l.Counter == "" {
		return rule
	}
	return nil
}

// BudgetUsage converts the current period of u to its API message. rule may be nil.
func BudgetUsage(rule *rules.Rule, u budget.Usage) *quoratev1.BudgetUsage {
	account := decodeKey(u.Key)
	m := briefUsage(account, u)
	m.Descriptor_ = account.descriptor()
	m.Period = periodName(u.Counted)
	l := u.Counted
	if l == nil {
		return m
	}
	m.Counter = l.Counter
	m.Override = l.Override
	m.Algorithm = l.Algorithm.String()
	m.OwnLimit = u.HasOwnLimit() && !IsBan(limitOfRequests(u))
	if l.TakesAnchor() {
		m.Anchor = u.Anchor.String()
	}
	if rule != nil {
		m.Rule = rule.ID
		m.LimitName = l.Name
	}
	return m
}

// briefUsage is like BudgetUsage, but omits the descriptive fields that exports do not need.
func briefUsage(account accountID, u budget.Usage) *quoratev1.BudgetUsage {
	limit, left := effectiveLimit(u)
	m := &quoratev1.BudgetUsage{
		Key: Escaped(string(u.Key)), Keys: account.keys, Name: account.budget,
		LimitMicrotokens: int64(limit), LeftMicrotokens: int64(left),
		WindowStartUs: int64(u.Window.Start), WindowEndUs: int64(u.Window.End),
		BalanceMicrotokens: int64(u.Customer.Balance), ServesOverage: u.ServesOverage,
		HeldMicrotokens: int64(u.Held),
	}
	setUsed(m, u.TotalUsed())
	setStatement(m, u.Period())
	l := u.Counted
	if l == nil {
		return m
	}
	m.Prepaid = l.Prepaid()
	if l.Prepaid() { // prepaid budgets have months only in exports
		m.WindowStartUs = 0
		m.WindowEndUs = 0
	}
	m.Meter = l.IsMeter()
	return m
}

func setUsed(m *quoratev1.BudgetUsage, used quota.Total) {
	m.UsedMicrotokens = int64(used.Tokens)
	m.UsedCarry = used.Carry
}

// Describe returns the entries of k, both formatted for display and as a map.
func Describe(k quota.Key) (descriptor string, keys map[string]string) {
	account := decodeKey(k)
	return account.descriptor(), account.keys
}

// Escaped applies Go string escaping to client-supplied text if it contains unprintable characters.
func Escaped(text string) string {
	if !strings.ContainsFunc(text, func(r rune) bool { return r == unicode.ReplacementChar || !unicode.IsPrint(r) }) {
		return text
	}
	quoted := strconv.Quote(text)
	return quoted[1 : len(quoted)-1]
}
