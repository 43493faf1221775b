package adminapi

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"math/bits"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/core/activity"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/core/planner"
	"github.com/quorate/quorate/coordinator/internal/audit"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

type adminService struct {
	quoratev1.UnimplementedAdminServer
	*Service
}

// read reads the state and maps the error.
func (a adminService) read(ctx context.Context, f func(rpc.View)) error {
	return rpc.ToStatus(a.node, a.node.Read(ctx, f))
}

// edit commits one operation and maps the error.
func (a adminService) edit(ctx context.Context, op ledger.Op, f func(rpc.View, ledger.Result)) error {
	done, err := a.node.Turn(ctx)
	defer done()
	if err == nil {
		err = a.node.Edit(ctx, op, f)
	}
	return rpc.ToStatus(a.node, err)
}

func (a adminService) GetRules(ctx context.Context, req *quoratev1.GetRulesRequest) (*quoratev1.GetRulesResponse, error) {
	if req.GetRulesVersion() > 0 {
		return a.earlierRules(ctx, req.GetRulesVersion())
	}
	caller, scoped := a.callers.ScopeOf(ctx)
	var resp *quoratev1.GetRulesResponse
	err := a.read(ctx, func(v rpc.View) {
		c := v.Ledger.Current()
		resp = &quoratev1.GetRulesResponse{
			RulesVersion: c.RulesVersion, ConfigVersion: c.Version,
			Sources: protoconv.FromSources(c.Sources), Budgets: v.Ledger.Books() != nil,
			ClusterVersion: uint32(v.Ledger.Version()),
		}
		if !req.GetOnlyDocuments() {
			resp.Outstanding = outstanding(v)
			resp.Stranded = billing.StrandedIn(v.Ledger.Books())
		}
	})
	if err == nil && a.cfg.SourcedRules != nil && !req.GetOnlyDocuments() {
		resp.SourceWarnings = a.cfg.SourcedRules.Warnings(resp.GetRulesVersion())
	}
	if scoped && err == nil {
		resp.CallerDomain = caller.Scope
		resp.Stranded = nil // it sums the balances of all domains
	}
	return resp, err
}

// earlierRules returns a version of the rules from the history.
func (a adminService) earlierRules(ctx context.Context, version uint64) (*quoratev1.GetRulesResponse, error) {
	var resp *quoratev1.GetRulesResponse
	refusal := fmt.Errorf("%w: %d. `quoratectl rules history` lists the versions", rpc.ErrNoVersion, version)
	if err := a.read(ctx, func(v rpc.View) {
		for _, e := range v.Ledger.History() {
			switch {
			case e.Rules != version:
			case e.Forgotten:
				refusal = fmt.Errorf("%w: %d. They were discarded to make room for newer versions", rpc.ErrNoVersion, version)
			default:
				resp = &quoratev1.GetRulesResponse{
					RulesVersion: e.Rules, ConfigVersion: e.Config, Sources: protoconv.FromSources(e.Sources),
				}
			}
		}
	}); err != nil {
		return nil, err
	}
	if resp == nil {
		return nil, rpc.ToStatus(a.node, refusal)
	}
	return resp, nil
}

// ListEdits implements quoratev1.AdminServer.
func (a adminService) ListEdits(ctx context.Context, _ *quoratev1.ListEditsRequest) (*quoratev1.ListEditsResponse, error) {
	resp := &quoratev1.ListEditsResponse{}
	err := a.read(ctx, func(v rpc.View) {
		for _, e := range v.Ledger.History() {
			resp.Edits = append(resp.Edits, &quoratev1.Edit{
				RulesVersion: e.Rules, ConfigVersion: e.Config, Time: e.Origin.Time, Who: e.Origin.Who, Proven: e.Origin.Proven,
				Message: e.Origin.Message, Change: e.Origin.Change, Forgotten: e.Forgotten,
			})
		}
	})
	return resp, err
}

// ApplyRules implements quoratev1.AdminServer.
func (a adminService) ApplyRules(ctx context.Context, req *quoratev1.ApplyRulesRequest) (*quoratev1.ApplyRulesResponse, error) {
	resp, change, err := a.applyRules(ctx, req)
	a.LogCall(ctx, "rules: "+change, versionOf(resp.GetChanged(), "rules", resp.GetRulesVersion()), err)
	return resp, err
}

// PreviewRules implements quoratev1.AdminServer.
func (a adminService) PreviewRules(ctx context.Context, req *quoratev1.PreviewRulesRequest) (*quoratev1.ApplyRulesResponse, error) {
	e, err := a.newRulesEdit(ctx, req.GetSources(), req.RebaseFrom, req.GetVerbatim())
	if err != nil {
		return nil, err
	}
	e.mayStrand = true // the answer says so
	e.rebase = req.RebaseFrom != nil
	p, err := a.plan(ctx, e)
	resp := p.resp
	if err != nil || !resp.GetChanged() {
		return resp, err
	}
	var next *rules.Set
	if err := a.read(ctx, func(v rpc.View) { next = v.Ledger.RulesAfter(p.set) }); err != nil {
		return nil, err
	}
	v, err := a.node.Activity(activity.Question{Next: next})
	if v.Effect.Keys > 0 {
		resp.Estimate = &quoratev1.Estimate{Keys: int64(v.Effect.Keys), Denied: v.Effect.Denied, Admitted: v.Effect.Admitted}
	}
	return resp, rpc.ToStatus(a.node, err)
}

// versionOf returns the result of an edit for the log.
func versionOf(changed bool, what string, version uint64) string {
	if !changed {
		return "no change"
	}
	return fmt.Sprintf("%s version %d", what, version)
}

// rulesEdit is an edit of the rules that a client wants.
type rulesEdit struct {
	sources   []quota.Source
	set       *rules.Set
	ifVersion *uint64
	// rebase accepts edits of other domains since ifVersion.
	rebase bool
	// mayStrand accepts that no rule counts some records or balances afterwards.
	mayStrand bool
}

// newRulesEdit sorts the documents by name, so that their order in the request does not matter. It writes the
// defaults into them, unless they are verbatim.
func (a adminService) newRulesEdit(
	ctx context.Context, documents []*quoratev1.Source, ifVersion *uint64, verbatim bool,
) (rulesEdit, error) {
	sources := protoconv.ToSources(documents)
	slices.SortStableFunc(sources, func(x, y quota.Source) int { return strings.Compare(x.Name, y.Name) })
	var current ledger.Config
	if err := a.read(ctx, func(v rpc.View) { current = *v.Ledger.Current() }); err != nil {
		return rulesEdit{}, err
	}
	input := rules.Input{InForce: current.Rules()} // some documents may be stored ones
	if !verbatim {
		input.Defaults = a.defaultsFor(ctx, &current, sources)
	}
	set, stored, err := input.Parse(sources)
	return rulesEdit{sources: stored, set: set, ifVersion: ifVersion}, rpc.ToStatus(a.node, err)
}

// shownRates is how many rates that begin anew the answer to an edit names.
const shownRates = 100

const endedLimitsWarning = "the new rules leave %d of the temporary limits without effect, because their limit is " +
	"gone, or has another name or unit. Find them with `quoratectl limits ls`, and set them again"

// compare returns what an edit would change, and the configuration in force.
func (a adminService) compare(ctx context.Context, e rulesEdit) (*quoratev1.ApplyRulesResponse, ledger.Config, error) {
	resp := &quoratev1.ApplyRulesResponse{}
	var old ledger.Config
	var next *rules.Set
	var history []ledger.Edit
	if err := a.read(ctx, func(v rpc.View) {
		history = v.Ledger.History()
		old = *v.Ledger.Current()
		resp.RulesVersion, resp.ConfigVersion, resp.Outstanding = old.RulesVersion, old.Version, outstanding(v)
		if resp.Changed = !slices.Equal(e.sources, old.Sources); resp.Changed {
			next = v.Ledger.RulesAfter(e.set)
			resp.LostKeys, resp.ChangedKeys = changedKeys(v.Ledger, next)
		}
	}); err != nil {
		return nil, old, err
	}
	if err := rules.SameUnits(old.Rules(), e.set); err != nil {
		return nil, old, rpc.ToStatus(a.node, err)
	}
	if e.ifVersion != nil && *e.ifVersion != old.RulesVersion {
		return nil, old, rpc.ToStatus(a.node, e.conflictWith(old))
	}
	if ended, _ := old.LimitsEndedBy(e.set); ended > 0 {
		resp.Warnings = []string{fmt.Sprintf(endedLimitsWarning, ended)}
	}
	if !resp.GetChanged() {
		return resp, old, nil
	}
	names := next.BegunAnewAfter(old.Rules(), rulesBefore(old.RulesVersion, history))
	resp.RatesBegunAnew = names[:min(len(names), shownRates)]
	effect, err := a.billing.EffectOf(ctx, &old, next)
	resp.LostKeys += effect.Lost
	resp.ChangedKeys += effect.Changed
	resp.Stranded = effect.Stranded
	if err == nil && !e.mayStrand {
		err = effect.Refusal()
	}
	return resp, old, rpc.ToStatus(a.node, err)
}

// rulesBefore yields the versions of the rules before the given one, newest first, as far as the history has them.
func rulesBefore(version uint64, history []ledger.Edit) iter.Seq[*rules.Set] {
	return func(yield func(*rules.Set) bool) {
		for _, e := range slices.Backward(history) {
			if e.Rules >= version || len(e.Sources) == 0 {
				continue
			}
			if set, err := rules.Accepted(e.Sources); err == nil && !yield(set) {
				return
			}
		}
	}
}

// changedKeys counts the keys with an account that would have no limit any more, and those that would have
// another limit or none.
func changedKeys(l *ledger.Ledger, next *rules.Set) (lost, changed int64) {
	l.Accounts(func(a *ledger.Account) bool {
		_, was := l.Current().Rules().LimitOf(a.Key)
		if was == nil {
			return true
		}
		_, is := next.LimitOf(a.Key)
		if is == nil || is.Capacity != was.Capacity || is.Algorithm != was.Algorithm {
			changed++
		}
		if is == nil && !next.StillLimits(a.Key) {
			lost++
		}
		return true
	})
	return lost, changed
}

// applyRules also returns what the edit changes. It reads the state first, because no log entry is needed if
// nothing changes. If another edit comes in between, it begins again, because the history says what each edit
// has changed.
func (a adminService) applyRules(ctx context.Context, req *quoratev1.ApplyRulesRequest) (resp *quoratev1.ApplyRulesResponse, change string, err error) {
	change = "apply"
	if a.cfg.Rules != "" {
		return nil, change, rpc.ToStatus(a.node, fmt.Errorf("%w %s; change them there", rpc.ErrRuleSource, a.cfg.Rules))
	}
	e, err := a.newRulesEdit(ctx, req.GetSources(), req.IfVersion, req.GetVerbatim())
	if err != nil {
		return nil, change, err
	}
	e.mayStrand = req.GetStrandAccounts()
	e.rebase = req.GetRebase()
	done, err := a.awaitTurn(ctx, e)
	defer done()
	if err != nil {
		return nil, change, rpc.ToStatus(a.node, err)
	}
	for {
		p, err := a.plan(ctx, e)
		resp := p.resp
		if err != nil || !resp.GetChanged() {
			return resp, change, err
		}
		changes := rules.Diff(p.old.Rules(), p.set)
		change = audit.RuleEdit(p.old.Rules(), p.set, changes)
		origin, err := a.origin(ctx, rules.Summary(changes), req.GetMessage())
		if err != nil {
			return nil, change, rpc.ToStatus(a.node, err)
		}
		op := ledger.SetRules{Sources: p.sources, IfVersion: &p.old.RulesVersion, Origin: origin}
		err = a.node.Edit(ctx, op, func(v rpc.View, res ledger.Result) {
			resp.RulesVersion, resp.ConfigVersion, resp.Changed = res.Rules, res.Config, res.Changed
			resp.Outstanding = outstanding(v)
		})
		if !e.isPinned() && errors.Is(err, ledger.ErrVersion) {
			continue
		}
		return resp, change, rpc.ToStatus(a.node, err)
	}
}

// outstanding returns the regions and accounts that the newest configuration still waits for.
func outstanding(v rpc.View) *quoratev1.Outstanding {
	l := v.Ledger
	out := &quoratev1.Outstanding{OverdrawnAccounts: overdrawn(l)}
	if b := l.Books(); b != nil {
		out.AccountsToUpdate = int64(b.Len() * bits.OnesCount64(uint64(b.Behind())) / usage.Shards)
	}
	contacts := v.Term.Contacts(v.Now)
	for _, r := range l.Regions() {
		if r.Confirmed == l.Current().Version {
			continue
		}
		out.Regions = append(out.Regions, r.Name)
		if slices.ContainsFunc(contacts, func(c planner.Contact) bool {
			return c.Region == r.Name && c.StoreAway && c.AwayConfig >= l.Current().Version
		}) {
			out.WithoutRedis = append(out.WithoutRedis, r.Name)
		}
	}
	return out
}

// overdrawn counts the accounts whose pool is below zero. It leaves out sliding windows: a region keeps the slots that
// are in use until they expire, and no edit waits for that.
func overdrawn(l *ledger.Ledger) (n int64) {
	l.Accounts(func(a *ledger.Account) bool {
		if p := a.Pool(); a.Limit().Window == 0 && (p.Burst < 0 || p.Rate.Tokens < 0) {
			n++
		}
		return true
	})
	return n
}
