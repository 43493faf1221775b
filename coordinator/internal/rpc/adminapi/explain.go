package adminapi

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/agentapi"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Explain implements quoratev1.AdminServer. It says which rule matches a descriptor, what each
// region has of each limit, and how its agents would decide. As for /v1/check, the order of
// the entries does not matter.
func (a adminService) Explain(ctx context.Context, req *quoratev1.ExplainRequest) (*quoratev1.ExplainResponse, error) {
	if n := 1 + len(req.GetFurther()); n > maxExplainedDescriptors {
		return nil, status.Errorf(codes.InvalidArgument, "the request has %d descriptors; at most %d can be explained", n,
			maxExplainedDescriptors)
	}
	entries := entriesOf(&quoratev1.KeyName{Entries: req.GetEntries()})
	var o rules.Override
	if text := req.GetOverride(); text != "" {
		var err error
		if o, err = rules.ParseOverride(text); err != nil {
			return nil, rpc.ToStatus(a.node, fmt.Errorf("override: %w", err))
		}
	}
	x := &explanation{
		resp: &quoratev1.ExplainResponse{}, rates: map[*quoratev1.ExplainedLimit]quota.Key{},
		budgets: map[*quoratev1.ExplainedLimit]billing.Budget{},
	}
	key := quota.Key(req.GetKey())
	err := a.read(ctx, func(v rpc.View) {
		x.readCluster(v)
		switch {
		case key != "":
			x.addKey(v, key)
		case req.GetOnlyDenials():
			x.resp.NoKeyLimits = !hasKeyLimits(v.Ledger.Current(), req.GetDomain())
		default:
			x.addReadings(v, req.GetDomain(), entries, o)
		}
	})
	if err != nil {
		return nil, err
	}
	domain := req.GetDomain()
	if key != "" {
		x.findRequestOfKey(key)
		domain = rpc.DomainOfKey(req.GetKey())
	}
	if domain != "" {
		x.resp.ShadowSwitches = shadowSwitchesOf(x.blocks, domain)
	}
	if len(entries) > 0 {
		x.addDenials(req.GetDomain(), entries)
	}
	if key == "" && len(x.requests) > 0 && len(x.resp.GetLimits()) == 0 {
		x.resp.Incomplete = x.set.IsIncomplete(req.GetDomain(), x.set.Folded(req.GetDomain(), entries))
	}
	// Dry runs and levels both wait for a region that is slow, so they wait together.
	var asking sync.WaitGroup
	if !req.GetNoDryRun() {
		for _, r := range x.requests {
			x.addAliases(r.run, entries)
			asking.Go(func() { r.answers = a.streams.DryRun(ctx, x.regions, r.run) })
		}
		if key == "" && len(req.GetFurther()) > 0 {
			readings := x.readingsOfRequest(req, entries, o)
			asking.Go(func() { x.resp.RequestVerdicts = a.judgeRequest(ctx, x.regions, readings) })
		}
	}
	err = a.addLevels(ctx, x)
	asking.Wait()
	if err != nil {
		return nil, err
	}
	x.addVerdicts()
	x.addLiftingRules()
	return x.resp, nil
}

// addLevels asks the regions what is left of the explained limits.
func (a adminService) addLevels(ctx context.Context, x *explanation) error {
	if len(x.rates)+len(x.budgets) == 0 {
		return nil
	}
	var left map[string]map[quota.Key]quota.Tokens
	var asking sync.WaitGroup
	asking.Go(func() { left = a.streams.Look(ctx, x.cluster, x.agents, slices.Collect(maps.Values(x.rates))) })
	fresh, err := a.billing.Freshen(ctx, billing.LinesOf(slices.Collect(maps.Values(x.budgets))))
	if asking.Wait(); err != nil {
		return rpc.ToStatus(a.node, err)
	}
	return a.read(ctx, func(v rpc.View) {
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
	resp     *quoratev1.ExplainResponse
	rates    map[*quoratev1.ExplainedLimit]quota.Key
	budgets  map[*quoratev1.ExplainedLimit]billing.Budget
	requests []*explainedRequest

	// These are from the first view, and need no lock.
	seen      rpc.View // only Activity and Now
	set       *rules.Set
	blocks    ledger.Blocks
	cluster   string
	regions   []string
	agents    []agentapi.AgentID // one of each region that reaches its Redis
	lastLimit quota.Tokens       // of the last request, if the key of a budget is explained
}

func (x *explanation) readCluster(v rpc.View) {
	x.seen = rpc.View{Activity: v.Activity, Now: v.Now}
	x.set = v.Ledger.Current().Rules()
	x.blocks = v.Ledger.Blocks()
	x.cluster = v.Ledger.Cluster()
	x.resp.RulesVersion = v.Ledger.Current().RulesVersion
	for _, r := range v.Ledger.Regions() {
		x.regions = append(x.regions, r.Name)
	}
	for _, c := range v.Term.Contacts(v.Now) {
		if len(c.Agents) > 0 {
			x.agents = append(x.agents, agentapi.AgentID{Region: c.Region, Agent: c.Agents[0]})
		}
	}
}

// beginRequest adds a request. The limits that are added next belong to it.
func (x *explanation) beginRequest(run *rules.DryRun) {
	x.requests = append(x.requests, &explainedRequest{run: run, limits: map[*quoratev1.ExplainedLimit]*rules.Limit{}})
}

func (x *explanation) addLimit(m *quoratev1.ExplainedLimit, l *rules.Limit) {
	m.HitMicrotokens = int64(l.Cost(quota.Token))
	x.resp.Limits = append(x.resp.Limits, m)
	x.requests[len(x.requests)-1].limits[m] = l
}

func (x *explanation) addRate(v rpc.View, rule *rules.Rule, l *rules.Limit, k quota.Key) {
	m := explain(v, rule, l, k)
	x.addLimit(m, l)
	x.rates[m] = k
}

func (x *explanation) addBudget(b billing.Budget, l *rules.Limit) {
	m := &quoratev1.ExplainedLimit{}
	x.addLimit(m, l)
	x.budgets[m] = b
}

// addKey adds the limit that counts a key.
func (x *explanation) addKey(v rpc.View, k quota.Key) {
	x.beginRequest(nil)
	if _, l := x.set.BudgetOf(k); l != nil && v.Ledger.Books() != nil {
		x.addBudget(billing.BudgetOfKey(x.set, k), l)
		x.lastLimit = v.Ledger.Books().Usage(k).Limit
	} else if rule, l := x.set.LimitOf(k); l != nil {
		x.addRate(v, rule, l, k)
	}
}

// findRequestOfKey completes addKey with the dry run and the denials. It does not need the view's lock.
func (x *explanation) findRequestOfKey(k quota.Key) {
	run := x.set.DryRunOfKey(k, x.lastLimit, "")
	if run == nil {
		x.addDenials("", nil) // there are none, but the answer still says since when
		return
	}
	x.requests[0].run = run
	x.addDenials(run.Domain, run.Shown())
	if denials := x.resp.GetDenials(); len(denials) > 0 { // the latest one names the customer's plan
		x.requests[0].run = x.set.DryRunOfKey(k, x.lastLimit, denials[0].GetRule())
	}
}

// addReadings adds the limits of all that a typed descriptor can mean.
func (x *explanation) addReadings(v rpc.View, domain string, typed []rules.Entry, o rules.Override) {
	set := v.Ledger.Current().Rules()
	readings := set.Readings(domain, typed)
	x.resp.Notes = readingNotes(set, domain, typed, readings)
	x.resp.OnlyNormalized = set.MatchesOnlyNormalized(domain, typed)
	if len(readings) == 1 && sameEntries(typed, readings[0]) {
		readings[0] = typed // the trace says if Envoy must send them in another order
	}
	for _, entries := range slices.Backward(likeliestLast(readings)) {
		x.addRequest(v, domain, entries, o)
	}
}

// addRequest adds the limits of a descriptor, and how they were found.
func (x *explanation) addRequest(v rpc.View, domain string, entries []rules.Entry, o rules.Override) {
	set, resp := v.Ledger.Current().Rules(), x.resp
	counted := func(l *rules.Limit) bool { return v.Ledger.Books() != nil && l.IsBudget() }
	rule, trace := set.ExplainAnyOrder(domain, entries)
	x.beginRequest(set.DryRunOf(domain, entries, o))
	resp.Considered, resp.Keys = append(resp.Considered, trace...), nil
	for _, e := range entries {
		resp.Keys = append(resp.Keys, e.Key)
	}
	whose, own, key, line := set.ExplainOverride(domain, entries, o)
	if line != "" {
		resp.Considered = append(resp.Considered, line)
	}
	addLimit := func(i int) {
		rule, entries := set.ForLimit(v.Ledger.Version(), rule, entries, i)
		if l := &rule.Limits[i]; counted(l) {
			x.addBudget(billing.BudgetOfRule(rule, domain, entries, i), l)
		} else {
			x.addRate(v, rule, l, keyOf(v, rule, domain, entries, i))
		}
	}
	switch {
	case own != nil && counted(own):
		own, key = whose.AsBudget(own, key)
		x.addBudget(billing.Budget{Key: key, Rule: whose, Limit: own}, own)
	case own != nil:
		x.addRate(v, whose, own, whose.ForOverride(v.Ledger.Version(), own, key))
	case rule == nil:
	case rule.Unlimited:
		resp.Limits = append(resp.Limits, &quoratev1.ExplainedLimit{Rule: rule.ID, Unlimited: true})
	default:
		for i := range rule.Limits {
			addLimit(i)
		}
	}
	if own != nil {
		resp.Considered = append(resp.Considered, o.ExplainKept(rule)...)
		for _, i := range o.Kept(rule) {
			addLimit(i)
		}
	}
}

// countLeft adds what the regions have said to an explained limit. left is what they have left, by region.
func countLeft(v rpc.View, m *quoratev1.ExplainedLimit, k quota.Key, left map[string]map[quota.Key]quota.Tokens) {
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

func explain(v rpc.View, rule *rules.Rule, l *rules.Limit, k quota.Key) *quoratev1.ExplainedLimit {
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
				c := contactOf(contacts, r.Name)
				if r.Session == nil || r.Session.Silent || c.Silence > quota.MicrosOf(v.Timing.TTL) {
					said.Reason = outageOf(c)
				}
			}
		}
		m.Demand = append(m.Demand, said)
	}
	return m
}

// rates returns the tokens a second that a region admits and denies. The planner's estimate is the second choice: it
// counts requests that wait as admitted, and soon forgets which ones were denied.
func rates(v rpc.View, k quota.Key, d planner.Demand) (admitted, denied float64) {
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

// outageOf names the outage of a region without a session, in the words of agents. It is the region's reason unless it
// gives a verdict, because clients take an empty reason to mean that requests are admitted.
func outageOf(c planner.Contact) string {
	if c.StoreAway {
		return "store_degraded"
	}
	return "coordinator_unreachable"
}

// explainWhole fills in a local_first or per_region limit. It is not divided among the regions, so the ledger has no
// account for it.
func explainWhole(v rpc.View, m *quoratev1.ExplainedLimit, l *rules.Limit, k quota.Key) {
	capacity := protoconv.FromCapacity(l.Capacity)
	m.Enforcement = l.Enforcement.String()
	m.Account = rpc.NameOf(k)
	m.Account.Limit = capacity
	for _, r := range v.Ledger.Regions() {
		holder := &quoratev1.LeaseHolder{Region: r.Name, StandingShare: capacity, Lease: capacity}
		m.Account.Holders = append(m.Account.Holders, holder)
		m.Demand = append(m.Demand, &quoratev1.RegionDemand{Region: r.Name, ReportedUs: -1})
	}
}

// countLeftOfWhole is like countLeft for an undivided limit. A region learns of the others' usage only after a request
// of its own, so the lowest level is the most up to date.
func countLeftOfWhole(m *quoratev1.ExplainedLimit, k quota.Key, left map[string]map[quota.Key]quota.Tokens) {
	lowest := m.GetAccount().GetLimit().GetBurstMicrotokens()
	allKnown := true
	for _, d := range m.GetDemand() {
		level, known := left[d.GetRegion()][k]
		if !known {
			allKnown = false
			continue
		}
		lowest = min(lowest, int64(level))
		d.LevelMicrotokens = int64(level)
		d.ReportedUs = 0
	}
	if allKnown && m.GetEnforcement() == rules.EnforcementLocalFirst.String() {
		m.LeftMicrotokens = &lowest
	}
}
