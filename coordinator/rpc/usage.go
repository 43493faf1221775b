package rpc

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// errNoBudget means that a domain or a key has no budget.
var errNoBudget = errors.New("no budget")

type usageService struct {
	quoratev1.UnimplementedAccountsServer
	*Server
}

// ListUsage implements quoratev1.AccountsServer.
func (u usageService) ListUsage(ctx context.Context, req *quoratev1.ListUsageRequest) (resp *quoratev1.ListUsageResponse, err error) {
	var c ledger.Config
	var tooOld error
	if err := u.node.Read(ctx, func(v View) { c, tooOld = *v.Ledger.Current(), v.Ledger.Allows(quota.BudgetVersion) }); err != nil {
		return nil, u.toStatus(err)
	}
	switch {
	case tooOld != nil:
		err = tooOld
	case !c.Rules().HasDomain(req.GetDomain()):
		_, trace := c.Rules().Explain(req.GetDomain(), nil)
		err = fmt.Errorf("%w: %s", errNoBudget, trace[0])
	case len(req.GetEntries()) == 0:
		resp, err = u.ofDomain(ctx, req.GetDomain(), req.GetPage())
	default:
		resp, err = u.ofCustomer(ctx, c, &quoratev1.KeyName{Domain: req.GetDomain(), Entries: req.GetEntries()})
	}
	return resp, u.toStatus(err)
}

// ofCustomer returns the budgets that some entries name, and those that their requests have brought.
func (u usageService) ofCustomer(ctx context.Context, c ledger.Config, name *quoratev1.KeyName) (*quoratev1.ListUsageResponse, error) {
	k, unmatched := findKey(c, name)
	all := k.budgets()
	fresh, err := u.freshen(ctx, linesOf(all))
	if err != nil {
		return nil, err
	}
	resp := &quoratev1.ListUsageResponse{AsOfUs: int64(fresh.asOf)}
	err = u.node.Read(ctx, func(v View) {
		resp.Away = fresh.away(v)
		for _, b := range all {
			if used := b.usage(v); used.Counted != nil && (!used.Counted.Override || used.Limit > 0 || used.Used > 0) {
				resp.Budgets = append(resp.Budgets, budgetUsage(b.rule, used))
			}
		}
	})
	switch {
	case err != nil || len(resp.GetBudgets()) > 0:
		return resp, err
	case unmatched != nil:
		return nil, fmt.Errorf("%w: %s", errNoBudget, strings.TrimPrefix(unmatched.Error(), rules.ErrKeyLimit.Error()+": "))
	}
	return nil, fmt.Errorf("%w: the rule %s has only rates, and the coordinators count only limits by the day or longer, without `shape` and `on_disconnect: hold`",
		errNoBudget, k.rule.ID)
}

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
// last request.
func (b namedBudget) usage(v View) budget.Usage {
	u := v.Ledger.Books().Usage(b.key)
	if b.limit != nil {
		u.Counted, u.Limit = b.limit, b.limit.Burst
	}
	return u
}

// budgets returns those of k's rule, the counters that its entries name, and the overrides that its requests can bring.
func (k foundKey) budgets() (all []namedBudget) {
	for i := 0; k.rule != nil && i < len(k.rule.Limits); i++ {
		if k.rule.Limits[i].IsBudget() {
			all = append(all, budgetOfRule(k.rule, k.domain, k.entries, i))
		}
	}
	for _, key := range slices.Concat(k.config.Rules().CounterKeys(k.domain, k.entries), k.overrides(0)) {
		if !slices.ContainsFunc(all, func(b namedBudget) bool { return b.key == key }) {
			all = append(all, budgetOfKey(k.config.Rules(), key))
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

// budgetUsage returns the message for a usage that some limit counts. rule may be nil.
func budgetUsage(rule *rules.Rule, u budget.Usage) *quoratev1.BudgetUsage {
	l := u.Counted
	m := &quoratev1.BudgetUsage{
		Key: escaped(string(u.Key)), Counter: l.Counter, Override: l.Override, Algorithm: l.Algorithm.String(), Period: l.Unit.String(),
		LimitMicrotokens: int64(u.Limit), UsedMicrotokens: int64(u.Used), LeftMicrotokens: int64(u.Left()),
		WindowStartUs: int64(u.Window.Start), WindowEndUs: int64(u.Window.End),
	}
	if l.Multiplier > 1 {
		m.Period = fmt.Sprintf("%d %ss", l.Multiplier, l.Unit)
	}
	if rule != nil {
		m.Rule, m.LimitName = rule.ID, l.Name
	}
	id, _ := rules.DecodeBudgetKey(u.Key) // a key that is counted decodes
	parts := make([]string, len(id.Parts))
	for i, p := range id.Parts {
		parts[i] = escaped(p.String())
	}
	m.Descriptor_ = strings.Join(parts, ", ")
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
