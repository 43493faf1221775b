package adminapi

import (
	"context"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (a adminService) ListRegions(
	ctx context.Context, _ *quoratev1.ListRegionsRequest,
) (*quoratev1.ListRegionsResponse, error) {
	if m := a.migration(); m != nil {
		return a.listRegionsBefore(m), nil
	}
	resp := &quoratev1.ListRegionsResponse{Development: a.cfg.Development}
	resp.Refused, resp.Certificates = a.streams.List()
	resp.Settings = a.streams.Settings()
	evictions := a.streams.Evictions()
	overloads := a.streams.Overloads()
	split := a.streams.SplitRegions()
	foreign := a.streams.ForeignClaims()
	needsScan := a.streams.RegionsThatNeedScan()
	noPersistence := a.streams.RegionsWithoutPersistence()
	fenced := a.streams.FencedAgents()
	uncounted := a.streams.Uncounted()
	shadow := a.streams.ShadowAgents()
	caller, _ := a.callers.ScopeOf(ctx)
	undeclared := a.streams.UndeclaredCosts(caller.Scope)
	resp.Access, resp.Callers = a.streams.Access(caller.Scope)
	err := a.read(ctx, func(v rpc.View) {
		leases := leasesByRegion(v.Ledger)
		weights := map[string]int64{}
		for _, s := range v.Ledger.Current().Shares {
			weights[s.Region] = s.Weight
		}
		resp.ConfigVersion = v.Ledger.Current().Version
		resp.RulesVersion = new(v.Ledger.Current().RulesVersion)
		resp.Caution = cautionOf(v, caller.Scope)
		resp.ShadowSwitches = shadowSwitchesOf(v.Ledger.Blocks(), caller.Scope)
		contacts := v.Term.Contacts(v.Now)
		var holdsAwait []string
		if books := v.Ledger.Books(); books != nil {
			holdsAwait = v.Budgets.AnyHoldsAwait(v.Now, books)
		}
		for _, r := range v.Ledger.Regions() {
			m := &quoratev1.Region{
				Name: r.Name, Weight: weights[r.Name], HeardUs: -1, ConfigConfirmed: r.Confirmed, ConfigOffered: r.Offered,
				Leases: leases[r.Name], Draining: weights[r.Name] == 0, Removed: v.Ledger.Leaves(r),
				Eviction: evictions[r.Name], UncountedPpm: uncounted[r.Name], Overloads: overloads[r.Name],
				RedisServers: split[r.Name], ForeignRedis: foreign[r.Name], NeedsScan: needsScan[r.Name],
				ShadowAgents: shadow[r.Name], NoPersistence: noPersistence[r.Name], FencedAgents: fenced[r.Name],
				HasOverdueHolds: slices.Contains(holdsAwait, r.Name), WeightBeforeDrain: r.WeightBeforeDrain,
				UndeclaredCosts: undeclared[r.Name],
			}
			if confirmed := v.Ledger.Config(r.Confirmed); confirmed != nil {
				m.RulesVersion = confirmed.RulesVersion
			}
			m.WaitingRule, m.WaitingKey = waitsFor(v.Ledger, r, caller.Scope)
			if err := v.Ledger.Drained(r); err != nil {
				m.NotDrained = err.Error()
			}
			if m.GetDraining() {
				m.UnspentKeys = unspentKeys(v, r.Name)
			}
			if s := r.Session; s != nil {
				m.Session, m.Incarnation, m.Silent = uint64(s.ID), s.Incarnation, s.Silent
			}
			for _, c := range contacts {
				if c.Region != r.Name {
					continue
				}
				m.Agents, m.WithoutRedis = c.Agents, c.StoreAway
				if c.Silence < v.Now { // heard in this term
					m.HeardUs = int64(c.Silence)
				}
			}
			resp.Regions = append(resp.Regions, m)
		}
	})
	return resp, err
}

// leasesByRegion counts the leases that each region holds.
func leasesByRegion(l *ledger.Ledger) map[string]int64 {
	leases := map[string]int64{}
	l.Accounts(func(a *ledger.Account) bool {
		for _, h := range a.Holdings() {
			if h.Leased {
				leases[h.Region]++
			}
		}
		return true
	})
	return leases
}

// waitsFor returns what keeps a connected region from the newest configuration. It hides a key outside the scope.
func waitsFor(l *ledger.Ledger, r *ledger.Region, scope string) (rule, key string) {
	if r.Session == nil || r.Session.Silent {
		return "", ""
	}
	rule, k := l.WaitsFor(r.Name)
	if scope != "" && !rules.IsInDomain(rule, scope) {
		return rule, ""
	}
	return rule, rules.EntriesOf(k)
}

// unspentKeys returns of how many keys a region holds unspent tokens, of rate limits and budgets, by rule.
func unspentKeys(v rpc.View, region string) map[string]int64 {
	byRule := v.Term.Unspent(v.Ledger, region)
	if books := v.Ledger.Books(); books != nil {
		for rule, keys := range books.Unspent(region) {
			byRule[rule] += keys
		}
	}
	return byRule
}

func (a adminService) AddRegion(ctx context.Context, req *quoratev1.AddRegionRequest) (*quoratev1.RegionChange, error) {
	if err := quota.CheckRegion(req.GetName()); err != nil {
		return nil, rpc.ToStatus(a.node, fmt.Errorf("%w: %w", ledger.ErrInvalid, err))
	}
	change := fmt.Sprintf("region %s: weight %d", req.GetName(), req.GetWeight())
	return a.changeRegion(ctx, change, req.GetMessage(), func(o ledger.Origin) ledger.Op {
		return ledger.AddRegion{Region: req.GetName(), Weight: req.GetWeight(), Origin: o}
	})
}

func (a adminService) DrainRegion(
	ctx context.Context, req *quoratev1.DrainRegionRequest,
) (*quoratev1.RegionChange, error) {
	change := fmt.Sprintf("region %s: drained", req.GetName())
	return a.changeRegion(ctx, change, req.GetMessage(), func(o ledger.Origin) ledger.Op {
		return ledger.DrainRegion{Region: req.GetName(), Origin: o}
	})
}

func (a adminService) RemoveRegion(
	ctx context.Context, req *quoratev1.RemoveRegionRequest,
) (*quoratev1.RegionChange, error) {
	if m := a.migration(); m != nil && req.GetForce() {
		return a.removeRegionBefore(ctx, m, req)
	}
	if err := a.checkRemoval(ctx, req); err != nil {
		return nil, err
	}
	change := fmt.Sprintf("region %s: removed", req.GetName())
	return a.changeRegion(ctx, change, req.GetMessage(), func(o ledger.Origin) ledger.Op {
		return ledger.RemoveRegion{Region: req.GetName(), Force: req.GetForce(), Origin: o}
	})
}

// checkRemoval rejects the unforced removal of a region if that could lose refunds. The error is a gRPC status.
func (a adminService) checkRemoval(ctx context.Context, req *quoratev1.RemoveRegionRequest) error {
	if req.GetForce() {
		return nil
	}
	var refusal error
	if err := a.read(ctx, func(v rpc.View) { refusal = v.Term.CheckRemoval(v.Now, v.Ledger, req.GetName()) }); err != nil {
		return err
	}
	return rpc.ToStatus(a.node, refusal)
}

func (a adminService) changeRegion(
	ctx context.Context, change, message string, op func(ledger.Origin) ledger.Op,
) (*quoratev1.RegionChange, error) {
	resp := &quoratev1.RegionChange{}
	change = billing.OneLine(change)
	origin, err := a.origin(ctx, change, message)
	if err != nil {
		return nil, rpc.ToStatus(a.node, err)
	}
	err = a.edit(ctx, op(origin), func(_ rpc.View, res ledger.Result) {
		resp.ConfigVersion, resp.Changed = res.Config, res.Changed
	})
	a.LogCall(ctx, change, versionOf(resp.GetChanged(), "configuration", resp.GetConfigVersion()), err)
	return resp, err
}
