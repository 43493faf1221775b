package rpc

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/planner"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Explain implements quoratev1.AdminServer. It says which rule matches a descriptor, what each
// region has of each limit, and why a region denies requests now. As for /v1/check, the order of
// the entries does not matter.
func (a adminService) Explain(ctx context.Context, req *quoratev1.ExplainRequest) (*quoratev1.ExplainResponse, error) {
	var entries []rules.Entry
	for _, e := range req.GetEntries() {
		entries = append(entries, rules.Entry{Key: e.GetKey(), Value: e.GetValue()})
	}
	var o rules.Override
	if text := req.GetOverride(); text != "" {
		var err error
		if o, err = rules.ParseOverride(text); err != nil {
			return nil, a.toStatus(fmt.Errorf("override: %w", err))
		}
	}
	x := explanation{
		resp: &quoratev1.ExplainResponse{}, rates: map[*quoratev1.ExplainedLimit]quota.Key{},
		budgets: map[*quoratev1.ExplainedLimit]billing.Budget{},
	}
	var cluster string
	var agents []agentID
	var seen View
	var set *rules.Set
	err := a.read(ctx, func(v View) {
		seen = View{Activity: v.Activity, Now: v.Now}
		set = v.Ledger.Current().Rules()
		cluster, x.resp.RulesVersion = v.Ledger.Cluster(), v.Ledger.Current().RulesVersion
		for _, c := range v.Term.Contacts(v.Now) {
			if len(c.Agents) > 0 {
				agents = append(agents, agentID{c.Region, c.Agents[0]})
			}
		}
		if key := quota.Key(req.GetKey()); key != "" {
			x.addKey(v, key)
		} else if !req.GetOnlyDenials() {
			x.addReadings(v, req.GetDomain(), entries, o)
		}
	})
	if err == nil && len(entries) > 0 {
		x.resp.Denials = denialsOf(seen, set, req.GetDomain(), entries)
	}
	if err != nil || len(x.rates)+len(x.budgets) == 0 {
		return x.resp, err
	}
	// Each of the two waits for a region that is slow, so they wait together.
	var left map[string]map[quota.Key]quota.Tokens
	var asking sync.WaitGroup
	asking.Go(func() { left = a.ask(ctx, cluster, agents, slices.Collect(maps.Values(x.rates))) })
	fresh, err := a.billing.Freshen(ctx, billing.LinesOf(slices.Collect(maps.Values(x.budgets))))
	if asking.Wait(); err != nil {
		return nil, a.toStatus(err)
	}
	return x.resp, a.read(ctx, func(v View) {
		for m, k := range x.rates {
			countLeft(v, m, k, left)
		}
		for m, b := range x.budgets {
			explainBudget(v, m, b, fresh)
		}
	})
}

// explanation is an answer, and those of its limits that lack what the regions have to say.
type explanation struct {
	resp    *quoratev1.ExplainResponse
	rates   map[*quoratev1.ExplainedLimit]quota.Key
	budgets map[*quoratev1.ExplainedLimit]billing.Budget
}

func (x explanation) addRate(v View, rule *rules.Rule, l *rules.Limit, k quota.Key) {
	m := explain(v, rule, l, k)
	x.resp.Limits, x.rates[m] = append(x.resp.Limits, m), k
}

func (x explanation) addBudget(b billing.Budget) {
	m := &quoratev1.ExplainedLimit{}
	x.resp.Limits, x.budgets[m] = append(x.resp.Limits, m), b
}

// addKey adds the limit that counts a key.
func (x explanation) addKey(v View, k quota.Key) {
	set := v.Ledger.Current().Rules()
	if _, l := set.BudgetOf(k); l != nil && v.Ledger.Books() != nil {
		x.addBudget(billing.BudgetOfKey(set, k))
	} else if rule, l := set.LimitOf(k); l != nil {
		x.addRate(v, rule, l, k)
	}
}

// addReadings adds the limits of all that a typed descriptor can mean.
func (x explanation) addReadings(v View, domain string, typed []rules.Entry, o rules.Override) {
	set := v.Ledger.Current().Rules()
	readings := set.Readings(domain, typed)
	x.resp.Notes = readingNotes(set, domain, typed, readings)
	if len(readings) == 1 && sameEntries(typed, readings[0]) {
		readings[0] = typed // the trace says if Envoy must send them in another order
	}
	for _, entries := range slices.Backward(likeliestLast(readings)) {
		x.addRequest(v, domain, entries, o)
	}
}

// addRequest adds the limits of a descriptor, and how they were found.
func (x explanation) addRequest(v View, domain string, entries []rules.Entry, o rules.Override) {
	set, resp := v.Ledger.Current().Rules(), x.resp
	counted := func(l *rules.Limit) bool { return v.Ledger.Books() != nil && l.IsBudget() }
	rule, trace := set.ExplainAnyOrder(domain, entries)
	resp.Considered, resp.Keys = append(resp.Considered, trace...), nil
	for _, e := range entries {
		resp.Keys = append(resp.Keys, e.Key)
	}
	whose, own, key, line := set.ExplainOverride(domain, entries, o)
	if line != "" {
		resp.Considered = append(resp.Considered, line)
	}
	addLimit := func(i int) {
		if l := &rule.Limits[i]; counted(l) {
			x.addBudget(billing.BudgetOfRule(rule, domain, entries, i))
		} else {
			x.addRate(v, rule, l, keyOf(v, rule, domain, entries, i))
		}
	}
	switch {
	case own != nil && counted(own):
		own, key = whose.AsBudget(own, key)
		x.addBudget(billing.Budget{Key: key, Rule: whose, Limit: own})
	case own != nil:
		x.addRate(v, whose, own, key)
	case rule == nil:
	case rule.Unlimited:
		resp.Limits = append(resp.Limits, &quoratev1.ExplainedLimit{Rule: rule.ID, Unlimited: true})
	default:
		for i := range rule.Limits {
			addLimit(i)
		}
	}
	if own != nil {
		resp.Considered = append(resp.Considered, o.ExplainKept(rule, v.Ledger.Version())...)
		for _, i := range o.Kept(rule, v.Ledger.Version()) {
			addLimit(i)
		}
	}
}

// countLeft adds what the regions have said to an explained limit. left is what they have left, by region.
func countLeft(v View, m *quoratev1.ExplainedLimit, k quota.Key, left map[string]map[quota.Key]quota.Tokens) {
	if m.GetEnforcement() != "" {
		countLeftOfWhole(m, k, left)
		return
	}
	acct := v.Ledger.Account(k)
	if acct == nil {
		acct = v.Ledger.Opening(k)
	}
	if acct == nil {
		return
	}
	sum, all := acct.Level(v.Ledger.Clock())+v.Ledger.Overflow(acct), true
	for _, d := range m.GetDemand() {
		level, known := left[d.GetRegion()][k]
		if all = all && known; !known {
			continue
		}
		sum += level
		d.LevelMicrotokens, d.LevelBeforeLease = int64(level), false
		d.ReportedUs = max(0, d.GetReportedUs())
	}
	if all {
		sum := int64(sum)
		m.LeftMicrotokens = &sum
	}
}

func explain(v View, rule *rules.Rule, l *rules.Limit, k quota.Key) *quoratev1.ExplainedLimit {
	limit := l.Limit
	m := &quoratev1.ExplainedLimit{
		Rule: rule.ID, LimitName: l.Name,
		Algorithm: l.Algorithm.String(), Shape: l.Shape,
	}
	if rule.Only != "" {
		for _, one := range limitsOf(v.Ledger.Current(), k) {
			m.Temporary = append(m.Temporary, temporaryLimit(v.Ledger, one))
		}
	}
	if l.Whole {
		explainWhole(v, m, l, k)
		return m
	}
	acct := v.Ledger.Account(k)
	shown := acct
	if m.AccountOpen = acct != nil; !m.AccountOpen {
		shown = v.Ledger.Opening(k) // the account as it would be opened
	}
	m.Account = accountOf(v, shown)
	m.Account.Holders = nil
	if acct == nil && l.InFixedWindows() {
		m.Account.Key, _, _ = strings.Cut(m.Account.Key, "#") // without a window
	}
	demand := v.Term.Demand(v.Now, v.Ledger, k)
	var arrivals float64
	for _, d := range demand {
		arrivals += d.PerSecond
	}
	contacts := v.Term.Contacts(v.Now)
	for _, r := range v.Ledger.Regions() {
		m.Account.Holders = append(m.Account.Holders, holderOf(v, shown, r.Name))
		said := &quoratev1.RegionDemand{Region: r.Name, ReportedUs: -1}
		for _, d := range demand {
			if d.Region == r.Name {
				said.AdmittedPerS, said.DeniedPerS = rates(v, k, d)
				said.ArrivalsPerS = said.AdmittedPerS + said.DeniedPerS
				said.LevelMicrotokens, said.ReportedUs = int64(d.Level), int64(d.Quiet)
				h, held := shown.Holding(r.Name)
				said.LevelBeforeLease = held && h.Flight == nil && d.Epoch < h.Epoch
				said.Reason = reason(v, limit, acct, r, contactOf(contacts, r.Name), d, arrivals)
				lacksTokens := said.GetReason() == reasonLease || said.GetReason() == reasonExhausted
				if lacksTokens && lacksUnreachableTokens(v, k, d) {
					said.Reason = reasonRegion
				}
			}
		}
		m.Demand = append(m.Demand, said)
	}
	return m
}

// rates returns the tokens a second that a region admits and denies. The planner's estimate is the second choice: it
// counts requests that wait as admitted, and soon forgets which ones were denied.
func rates(v View, k quota.Key, d planner.Demand) (admitted, denied float64) {
	if admitted, denied, ok := v.Activity.Rates(v.Now, k, d.Region); ok {
		return admitted, denied
	}
	return d.PerSecond * (1 - d.Denied), d.PerSecond * d.Denied
}

func contactOf(all []planner.Contact, region string) planner.Contact {
	for _, c := range all {
		if c.Region == region {
			return c
		}
	}
	return planner.Contact{Region: region}
}

// Reasons why a region denies requests. Agents use the same words.
const (
	reasonZero        = "zero_limit"
	reasonUnreachable = "coordinator_unreachable"
	reasonStoreAway   = "store_degraded"
	reasonBurst       = "burst_exceeded"
	reasonExhausted   = "global_exhausted"
	reasonRegion      = "region_unreachable"
	reasonLease       = "lease_empty"
)

// minDenied is the part of denied requests from which on a region counts as denying. It is not 0,
// because the average fades slowly.
const minDenied = 0.005

// reason returns why a region denies requests now, "" if it does not. arrivals is how many tokens a
// second the requests of all regions ask for.
func reason(v View, limit quota.Limit, acct *ledger.Account, r *ledger.Region, c planner.Contact, d planner.Demand, arrivals float64) string {
	silent := r.Session == nil || r.Session.Silent || c.Silence > quota.MicrosOf(v.Timing.TTL)
	steady := limit.Steady(limit.Capacity)
	switch {
	case d.Denied < minDenied && !silent:
		return ""
	case limit.Burst == 0:
		return reasonZero
	case silent && c.StoreAway:
		return reasonStoreAway
	case silent:
		// There are no reports, but now the region has only its standing share.
		return reasonUnreachable
	case d.Largest > limit.Burst && d.Level >= quota.Token: // otherwise small requests are denied, too
		return reasonBurst
	case steady.Tokens > 0 && arrivals > steady.PerSecond(), windowSpent(v, acct):
		return reasonExhausted
	}
	return reasonLease
}

// lacksUnreachableTokens reports whether a region's requests would pass only with the tokens of unreachable regions.
func lacksUnreachableTokens(v View, k quota.Key, d planner.Demand) bool {
	outside := v.Term.Elsewhere(v.Now, v.Ledger, d.Region, k)
	cost := max(d.Largest, quota.Token)
	return outside.Unreachable > 0 && outside.Reachable < cost && cost <= d.Level+outside.Reachable+outside.Unreachable
}

// windowSpent reports whether the pool of a fixed window is empty. It is never refilled.
func windowSpent(v View, acct *ledger.Account) bool {
	return acct != nil && acct.InFixedWindow() && acct.Level(v.Ledger.Clock()) < quota.Token
}
