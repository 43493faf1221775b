package adminapi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/typed"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// maxLimitTime is the longest time of a temporary limit: ten years, for contracts of several.
const maxLimitTime = 3660 * 24 * time.Hour

// SetLimit implements quoratev1.AdminServer.
func (a adminService) SetLimit(ctx context.Context, req *quoratev1.SetLimitRequest) (*quoratev1.LimitChange, error) {
	return a.eachReading(ctx, req.GetKey(), func(key *quoratev1.KeyName) (*quoratev1.LimitChange, error) { return a.setLimit(ctx, key, req) })
}

func (a adminService) setLimit(ctx context.Context, key *quoratev1.KeyName, req *quoratev1.SetLimitRequest) (*quoratev1.LimitChange, error) {
	lasts := time.Duration(req.GetForS()) * time.Second
	what := fmt.Sprintf("temporary limit %s for %v", req.GetLimit(), lasts)
	return a.changeLimits(ctx, key, what, req.GetReason(), counted(key, func(k foundKey) (op ledger.SetLimits, err error) {
		if lasts <= 0 || req.GetForS() > int64(maxLimitTime/time.Second) {
			return op, fmt.Errorf("%w: a temporary limit must last from 1 second to %d days", ledger.ErrInvalid,
				maxLimitTime/24/time.Hour)
		}
		i, err := k.limitWith(key.GetLimitName(), req.GetLimit())
		if err != nil {
			return op, err
		}
		k = k.forLimit(i)
		own := quota.KeyLimit{Key: k.rule.SingleKey(k.domain, k.entries, i), Per: k.rule.Limits[i].Rate.Per}
		_, ofRule, err := k.config.Rules().Replaced(own) // k.rule may have an earlier temporary limit
		if err != nil {
			ofRule = &k.rule.Limits[i] // the ledger refuses the edit, and says why
		}
		n, err := ofRule.ParseRequests(req.GetLimit())
		if err != nil {
			return op, err
		}
		start, err := a.cfg.Clock.Start(ctx)
		if err != nil {
			return op, err
		}
		own.Requests = int64(n)
		op.Set = []ledger.KeyLimit{{KeyLimit: own, Until: int64(start/quota.Second) + req.GetForS()}}
		return op, nil
	}))
}

// ResetLimit implements quoratev1.AdminServer. Without the name of a limit it resets the rule's rate limits, or its
// budgets if it has no rate limit. Forgiving a budget cannot be undone, so it is never a side effect.
func (a adminService) ResetLimit(ctx context.Context, req *quoratev1.ResetLimitRequest) (*quoratev1.LimitChange, error) {
	return a.eachReading(ctx, req.GetKey(), func(key *quoratev1.KeyName) (*quoratev1.LimitChange, error) {
		return a.resetLimit(ctx, &quoratev1.ResetLimitRequest{Key: key, Reason: req.GetReason()})
	})
}

func (a adminService) resetLimit(ctx context.Context, req *quoratev1.ResetLimitRequest) (resp *quoratev1.LimitChange, err error) {
	var budgets budgetReset
	var names, notes []string
	var hasBooks bool
	if err := a.read(ctx, func(v rpc.View) {
		hasBooks = v.Ledger.Books() != nil
		budgets = findBudgetReset(v.Ledger, req.GetKey())
		names = resetNames(v.Ledger, req.GetKey(), budgets)
		notes = keptBudgetNotes(v.Ledger, req.GetKey(), budgets)
	}); err != nil {
		return nil, err
	}
	if len(budgets.keys) > 0 {
		resp, err = a.forgive(ctx, budgets, req.GetReason())
	} else {
		resp, err = a.resetRates(ctx, req, hasBooks)
	}
	if err != nil {
		return nil, err
	}
	resp.ResetLimits = names
	resp.Notes = notes
	return resp, nil
}

// resetRates resets limits that are on leases. butBudgets leaves out those that the books count.
func (a adminService) resetRates(ctx context.Context, req *quoratev1.ResetLimitRequest, butBudgets bool) (*quoratev1.LimitChange, error) {
	return a.changeLimits(ctx, req.GetKey(), "forgive what was spent", req.GetReason(), counted(req.GetKey(), func(k foundKey) (op ledger.SetLimits, err error) {
		first, last, err := k.named(req.GetKey().GetLimitName())
		if err != nil {
			return op, err
		}
		for i := first; i <= last; i++ {
			if butBudgets && k.rule.Limits[i].IsBudget() {
				continue
			}
			key, err := k.forLimit(i).countedNow(i)
			if err != nil {
				return op, err
			}
			op.Set = append(op.Set, ledger.KeyLimit{KeyLimit: quota.KeyLimit{Key: key, Reset: k.config.Version + 1}})
		}
		return op, nil
	}))
}

// RemoveLimit implements quoratev1.AdminServer. It removes a reset only if there is no other limit. It also removes
// limits that have no effect with the rules of today.
func (a adminService) RemoveLimit(ctx context.Context, req *quoratev1.RemoveLimitRequest) (*quoratev1.LimitChange, error) {
	return a.eachReading(ctx, req.GetKey(), func(key *quoratev1.KeyName) (*quoratev1.LimitChange, error) {
		return a.removeLimit(ctx, &quoratev1.RemoveLimitRequest{Key: key, Reason: req.GetReason()})
	})
}

func (a adminService) removeLimit(ctx context.Context, req *quoratev1.RemoveLimitRequest) (*quoratev1.LimitChange, error) {
	return a.changeLimits(ctx, req.GetKey(), "end the temporary limit", req.GetReason(), func(c ledger.Config) (shown string, op ledger.SetLimits, err error) {
		var limits, resets []ledger.KeyLimit
		k, err := findKey(c, req.GetKey())
		isCounted := err == nil && slices.ContainsFunc(c.Limits, k.has) // the rules of today may not count the key
		for _, l := range c.Limits {
			d, err := rules.DecodeKey(l.Key)
			name := req.GetKey().GetLimitName()
			switch {
			case l.IsOwnRate(), err != nil, name != "" && name != limitNameOf(&c, l):
				continue
			case isCounted && !k.has(l), !isCounted && !d.Names(req.GetKey().GetDomain(), entriesOf(req.GetKey())):
				continue
			}
			shown = rules.EntriesOf(l.Key)
			if l.Reset > 0 {
				resets = append(resets, l)
			} else {
				limits = append(limits, l)
			}
		}
		if op.Remove = limits; len(limits) == 0 {
			op.Remove = resets
		}
		if len(op.Remove) == 0 {
			return req.GetKey().GetDomain(), op, rpc.ErrNoKeyLimit
		}
		return shown, op, nil
	})
}

// foundKey is the key of a request, and the rule that counts it.
type foundKey struct {
	config  ledger.Config
	domain  string
	entries []rules.Entry // in the order of the rule
	rule    *rules.Rule
}

func entriesOf(key *quoratev1.KeyName) (all []rules.Entry) {
	for _, e := range key.GetEntries() {
		all = append(all, rules.Entry{Key: e.GetKey(), Value: e.GetValue()})
	}
	return all
}

// findKey returns the first reading of a key: see rules.Set.Readings.
func findKey(c ledger.Config, key *quoratev1.KeyName) (foundKey, error) {
	d, err := billing.Find(c, key.GetDomain(), entriesOf(key))
	return foundKey{config: c, domain: d.Domain, entries: d.Entries, rule: d.Rule}, err
}

// name returns the key without limit and window.
func (k foundKey) name() string { return rules.EntriesOf(k.rule.Key(k.domain, k.entries, 0)) }

// forLimit returns k in the spelling that the limit with an index counts.
func (k foundKey) forLimit(i int) foundKey {
	k.rule, k.entries = k.config.Rules().ForLimit(k.config.Cluster(), k.rule, k.entries, i)
	return k
}

// has reports whether a stored limit is for this key, as it was typed or as that limit counts it.
func (k foundKey) has(l ledger.KeyLimit) bool {
	entries := rules.EntriesOf(l.Key)
	if entries == k.name() {
		return true
	}
	for i := range k.rule.Limits {
		if entries == k.forLimit(i).name() {
			d, err := rules.DecodeKey(l.Key)
			if err == nil && d.Limit == k.rule.Limits[i].KeyName() {
				return true
			}
		}
	}
	return false
}

// limit returns the index of the limit with a name. It need not be named if there is only one.
func (k foundKey) limit(name string) (int, error) {
	var names []string
	for i, l := range k.rule.Limits {
		if l.Name == name || name == "" && len(k.rule.Limits) == 1 {
			return i, nil
		}
		names = append(names, l.Name)
	}
	if len(names) == 1 && names[0] == "" {
		return 0, fmt.Errorf("%w: the rule %s has a single limit, which has no name", rules.ErrKeyLimit, k.rule.ID)
	}
	return 0, fmt.Errorf("%w: select a limit of rule %s with --limit: %s", rules.ErrKeyLimit, k.rule.ID,
		strings.Join(names, ", "))
}

// named returns the indexes of the limit with a name, or of all limits without one.
func (k foundKey) named(name string) (first, last int, err error) {
	if name == "" {
		return 0, len(k.rule.Limits) - 1, nil
	}
	first, err = k.limit(name)
	return first, first, err
}

// limitWith is limit for a new number of requests, like 200/minute. Without a name it finds the only limit by the minute.
func (k foundKey) limitWith(name, requests string) (int, error) {
	if _, _, err := typed.Rate(requests); err != nil {
		return 0, fmt.Errorf("%w: %w", rules.ErrKeyLimit, err)
	}
	var fit []int
	for i, l := range k.rule.Limits {
		if _, err := l.ParseRequests(requests); err == nil {
			fit = append(fit, i)
		}
	}
	if name == "" && len(fit) == 1 {
		return fit[0], nil
	}
	return k.limit(name)
}

// countedNow returns the key that counts requests now, as it was before any reset.
func (k foundKey) countedNow(i int) (quota.Key, error) {
	window := rules.Window{}
	if l := &k.rule.Limits[i]; l.InFixedWindows() {
		var err error
		if window, err = l.WindowHere(rpc.UnixTime()); err != nil {
			return "", err
		}
	}
	d, err := rules.DecodeKey(k.rule.WindowKey(k.domain, k.entries, i, window))
	d.Reset = 0
	return d.Key(), err
}

// limitsEdit makes the edit of a configuration. It also returns the key for the log, in which it never shows a value that
// the rules hide.
type limitsEdit func(ledger.Config) (shown string, op ledger.SetLimits, err error)

// counted returns an edit for a key that a rule counts.
func counted(key *quoratev1.KeyName, edit func(foundKey) (ledger.SetLimits, error)) limitsEdit {
	return func(c ledger.Config) (string, ledger.SetLimits, error) {
		k, err := findKey(c, key)
		if err != nil {
			return key.GetDomain(), ledger.SetLimits{}, err
		}
		op, err := edit(k)
		return k.name(), op, err
	}
}

// changeLimits makes an edit of the limits of one key, and logs it. If another edit comes in between, it begins
// again.
func (a adminService) changeLimits(ctx context.Context, key *quoratev1.KeyName, what, reason string, edit limitsEdit) (*quoratev1.LimitChange, error) {
	resp := &quoratev1.LimitChange{}
	done, err := a.node.Turn(ctx)
	defer done()
	if err != nil {
		return nil, rpc.ToStatus(a.node, err)
	}
	shown, err := a.tryLimits(ctx, key, reason, edit, resp)
	for errors.Is(err, ledger.ErrVersion) {
		shown, err = a.tryLimits(ctx, key, reason, edit, resp)
	}
	err = rpc.ToStatus(a.node, err)
	a.LogCall(ctx, billing.OneLine(shown+": "+billing.Because(what, reason)),
		versionOf(true, "configuration", resp.GetConfigVersion()), err)
	if err != nil {
		return nil, err
	}
	return resp, nil
}

// tryLimits also returns the key for the log.
func (a adminService) tryLimits(ctx context.Context, name *quoratev1.KeyName, reason string, edit limitsEdit, resp *quoratev1.LimitChange) (shown string, err error) {
	var c ledger.Config
	if err := a.node.Read(ctx, func(v rpc.View) { c = *v.Ledger.Current() }); err != nil {
		return name.GetDomain(), err
	}
	shown, op, err := edit(c)
	if err != nil {
		return shown, err
	}
	op.Config = c.Version
	origin, err := a.origin(ctx, "", reason)
	if err != nil {
		return shown, err
	}
	for i := range op.Set {
		op.Set[i].Origin = origin
	}
	return shown, a.node.Edit(ctx, op, func(v rpc.View, res ledger.Result) {
		resp.ConfigVersion, resp.Outstanding = res.Config, outstanding(v)
		for _, l := range append(op.Set, op.Remove...) {
			resp.Limit = temporaryLimit(v.Ledger, l)
		}
	})
}

// ListLimits implements quoratev1.AdminServer.
func (a adminService) ListLimits(ctx context.Context, req *quoratev1.ListLimitsRequest) (*quoratev1.ListLimitsResponse, error) {
	resp := &quoratev1.ListLimitsResponse{}
	err := a.read(ctx, func(v rpc.View) {
		for _, l := range v.Ledger.Current().Limits {
			if l.IsOwnRate() { // the list of customers has these
				continue
			}
			if m := temporaryLimit(v.Ledger, l); req.GetDomain() == "" || m.GetDomain() == req.GetDomain() {
				resp.Limits = append(resp.Limits, m)
			}
		}
	})
	return resp, err
}

// limitNameOf returns the name of the limit that l replaces. If there is none any more, it is the name in the key.
func limitNameOf(c *ledger.Config, l ledger.KeyLimit) string {
	if _, replaced, err := c.Rules().Replaced(l.KeyLimit); err == nil {
		return replaced.Name
	}
	d, _ := rules.DecodeKey(l.Key) // the ledger has checked it
	return d.Limit
}

func temporaryLimit(led *ledger.Ledger, l ledger.KeyLimit) *quoratev1.TemporaryLimit {
	name := rpc.NameOf(l.Key)
	m := &quoratev1.TemporaryLimit{
		KeyLimit: protoconv.FromKeyLimit(l.KeyLimit), Domain: name.GetDomain(), Descriptor_: name.GetDescriptor_(),
		UntilS: max(0, l.Until), OwnRate: l.IsOwnRate(),
		Time: l.Origin.Time, Who: l.Origin.Who, Proven: l.Origin.Proven, Reason: l.Origin.Message,
	}
	m.LimitName = limitNameOf(led.Current(), l)
	_, replaced, err := led.Current().Rules().Replaced(l.KeyLimit)
	if err != nil {
		m.NoEffect = strings.TrimPrefix(err.Error(), rules.ErrKeyLimit.Error()+": ")
		return m
	}
	m.RuleLimit, m.NoEffect = replaced.String(), billing.BeatenByRecord(led, l, replaced)
	if l.Reset == 0 {
		own := *replaced
		own.RequestsPerUnit = uint32(l.Requests)
		m.Limit = own.String()
		m.MoreFromS = moreFrom(led, l, replaced)
	}
	return m
}

// moreFrom returns the time by which a sliding window has all additional requests of a higher limit, as a Unix time.
// It is 0 if the window has them. Those that may have been used before come one window after the change.
func moreFrom(led *ledger.Ledger, l ledger.KeyLimit, replaced *rules.Limit) int64 {
	d, err := rules.DecodeKey(l.Key)
	changed, wrong := time.Parse(time.RFC3339, l.Origin.Time)
	counted := led.Books() != nil && replaced.IsBudget()
	if err != nil || wrong != nil || counted || replaced.Window == 0 || l.Requests <= int64(replaced.RequestsPerUnit) {
		return 0
	}
	d.Sliding = replaced.Window
	k := led.Current().Rules().InGeneration(d.Key())
	if _, own := led.Current().Rules().LimitOf(k); own != nil {
		k = own.Renamed(k)
	}
	if a := led.Account(k); a == nil || len(a.Returns()) == 0 {
		return 0
	}
	return changed.Add((replaced.Window + replaced.Window/50).Duration()).Unix() + 1 // a clock can be slower
}

// hasKeyLimits reports whether any key of a domain has an own rate, a temporary limit or a reset.
func hasKeyLimits(c *ledger.Config, domain string) bool {
	prefix := domainPrefix(domain)
	i := sort.Search(len(c.Limits), func(i int) bool { return string(c.Limits[i].Key) >= prefix })
	return i < len(c.Limits) && strings.HasPrefix(string(c.Limits[i].Key), prefix)
}

// limitsOf returns the own rate of a key, its temporary limit and its reset.
func limitsOf(c *ledger.Config, k quota.Key) (all []ledger.KeyLimit) {
	d, err := rules.DecodeKey(k)
	if err != nil {
		return nil
	}
	for _, l := range c.Limits {
		if rules.EntriesOf(l.Key) != rules.EntriesOf(k) {
			continue
		}
		if of, err := rules.DecodeKey(l.Key); err == nil && of.Limit == d.Limit {
			all = append(all, l)
		}
	}
	return all
}
