package fsm

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

func fromOp(op ledger.Op) (*ledgerv1.Op, error) {
	switch op := op.(type) {
	case ledger.Found:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_Found{Found: &ledgerv1.Found{
			Cluster: op.Cluster, Shares: fromShares(op.Shares),
			AfterConfig: op.After.Config, AfterSession: uint64(op.After.Session), Version: fromVersion(op.Version),
		}}}, nil
	case ledger.Upgrade:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_Upgrade{Upgrade: &ledgerv1.Upgrade{
			Version: fromVersion(op.Version), Origin: fromOrigin(op.Origin),
		}}}, nil
	case ledger.Lead:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_Lead{Lead: &ledgerv1.Lead{Node: op.Node, Address: op.Address}}}, nil
	case ledger.OpenSession:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_OpenSession{OpenSession: &ledgerv1.OpenSession{
			Region: op.Region, Incarnation: op.Incarnation, Lineage: op.Lineage,
		}}}, nil
	case ledger.EndSession:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_EndSession{EndSession: &ledgerv1.EndSession{
			Region: op.Region, Session: uint64(op.Session),
		}}}, nil
	case ledger.MarkSilent:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_MarkSilent{MarkSilent: &ledgerv1.MarkSilent{
			Region: op.Region, Session: uint64(op.Session), Silent: op.Silent,
		}}}, nil
	case ledger.Assign:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_Assign{Assign: &ledgerv1.Assign{
			Region: op.Region, Session: uint64(op.Session), Key: []byte(op.Key), Prev: uint64(op.Prev),
			Lease: fromCapacity(op.Lease), Credit: int64(op.Credit), Release: op.Release,
		}}}, nil
	case ledger.Confirm:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_Confirm{Confirm: &ledgerv1.Confirm{
			Region: op.Region, Session: uint64(op.Session), Key: []byte(op.Key), Epoch: uint64(op.Epoch),
			Surrendered: int64(op.Surrendered), InUse: int64(op.InUse),
		}}}, nil
	case ledger.Spend:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_Spend{Spend: &ledgerv1.Spend{
			Region: op.Region, Session: uint64(op.Session), Key: []byte(op.Key), Microtokens: int64(op.Tokens),
		}}}, nil
	case ledger.Drop:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_Drop{Drop: &ledgerv1.Drop{Key: []byte(op.Key)}}}, nil
	case ledger.SetRules:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_SetRules{SetRules: &ledgerv1.SetRules{
			Sources: fromSources(op.Sources), IfVersion: op.IfVersion, Origin: fromOrigin(op.Origin),
			Restored: fromGenerations(op.Restored),
		}}}, nil
	case ledger.SetLimits:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_SetLimits{SetLimits: &ledgerv1.SetLimits{
			Config: op.Config, Set: fromKeyLimits(op.Set), Remove: fromKeyLimits(op.Remove),
		}}}, nil
	case ledger.ResetRule:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_ResetRule{ResetRule: &ledgerv1.ResetRule{
			Rule: op.Rule, Limit: op.Limit, Origin: fromOrigin(op.Origin),
		}}}, nil
	case ledger.SetBlocks:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_SetBlocks{SetBlocks: fromSetBlocks(op)}}, nil
	case ledger.AddRegion:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_AddRegion{AddRegion: &ledgerv1.AddRegion{
			Region: op.Region, Weight: op.Weight, Origin: fromOrigin(op.Origin),
		}}}, nil
	case ledger.DrainRegion:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_DrainRegion{DrainRegion: &ledgerv1.DrainRegion{
			Region: op.Region, Origin: fromOrigin(op.Origin),
		}}}, nil
	case ledger.RemoveRegion:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_RemoveRegion{RemoveRegion: &ledgerv1.RemoveRegion{
			Region: op.Region, Force: op.Force, Origin: fromOrigin(op.Origin),
		}}}, nil
	case ledger.Offer:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_Offer{Offer: &ledgerv1.Offer{Region: op.Region, Version: op.Version}}}, nil
	case ledger.Adopted:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_Adopted{Adopted: &ledgerv1.Adopted{Region: op.Region, Version: op.Version}}}, nil
	case ledger.Scanned:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_Scanned{Scanned: &ledgerv1.Scanned{
			Region: op.Region, Session: uint64(op.Session), Config: op.Config, Used: []byte(op.Used), SinceUs: int64(op.Since),
		}}}, nil
	case ledger.Post:
		return &ledgerv1.Op{Kind: &ledgerv1.Op_Post{Post: fromCommand(op.Command)}}, nil
	}
	return nil, fmt.Errorf("operation %T has no encoding", op)
}

func toOp(m *ledgerv1.Op) (ledger.Op, error) {
	switch k := m.GetKind().(type) {
	case *ledgerv1.Op_Found:
		version, err := toVersion(k.Found.GetVersion())
		return ledger.Found{
			Cluster: k.Found.GetCluster(), Shares: toShares(k.Found.GetShares()), Version: version,
			After: ledger.Numbers{Config: k.Found.GetAfterConfig(), Session: quota.SessionID(k.Found.GetAfterSession())},
		}, err
	case *ledgerv1.Op_Upgrade:
		version, err := toVersion(k.Upgrade.GetVersion())
		return ledger.Upgrade{Version: version, Origin: toOrigin(k.Upgrade.GetOrigin())}, err
	case *ledgerv1.Op_Lead:
		return ledger.Lead{Node: k.Lead.GetNode(), Address: k.Lead.GetAddress()}, nil
	case *ledgerv1.Op_OpenSession:
		o := k.OpenSession
		return ledger.OpenSession{Region: o.GetRegion(), Incarnation: o.GetIncarnation(), Lineage: o.GetLineage()}, nil
	case *ledgerv1.Op_EndSession:
		return ledger.EndSession{Region: k.EndSession.GetRegion(), Session: quota.SessionID(k.EndSession.GetSession())}, nil
	case *ledgerv1.Op_MarkSilent:
		o := k.MarkSilent
		return ledger.MarkSilent{Region: o.GetRegion(), Session: quota.SessionID(o.GetSession()), Silent: o.GetSilent()}, nil
	case *ledgerv1.Op_Assign:
		o := k.Assign
		return ledger.Assign{
			Region: o.GetRegion(), Session: quota.SessionID(o.GetSession()), Key: quota.Key(o.GetKey()), Prev: quota.Epoch(o.GetPrev()),
			Lease: toCapacity(o.GetLease()), Credit: quota.Tokens(o.GetCredit()), Release: o.GetRelease(),
		}, nil
	case *ledgerv1.Op_Confirm:
		o := k.Confirm
		return ledger.Confirm{
			Region: o.GetRegion(), Session: quota.SessionID(o.GetSession()), Key: quota.Key(o.GetKey()), Epoch: quota.Epoch(o.GetEpoch()),
			Surrendered: quota.Tokens(o.GetSurrendered()), InUse: quota.Tokens(o.GetInUse()),
		}, nil
	case *ledgerv1.Op_Spend:
		o := k.Spend
		return ledger.Spend{
			Region: o.GetRegion(), Session: quota.SessionID(o.GetSession()),
			Key: quota.Key(o.GetKey()), Tokens: quota.Tokens(o.GetMicrotokens()),
		}, nil
	case *ledgerv1.Op_Drop:
		return ledger.Drop{Key: quota.Key(k.Drop.GetKey())}, nil
	case *ledgerv1.Op_SetRules:
		o := k.SetRules
		return ledger.SetRules{
			Sources: toSources(o.GetSources()), IfVersion: o.IfVersion, Origin: toOrigin(o.GetOrigin()),
			Restored: toGenerations(o.GetRestored()),
		}, nil
	case *ledgerv1.Op_SetLimits:
		o := k.SetLimits
		return ledger.SetLimits{Config: o.GetConfig(), Set: toKeyLimits(o.GetSet()), Remove: toKeyLimits(o.GetRemove())}, nil
	case *ledgerv1.Op_ResetRule:
		o := k.ResetRule
		return ledger.ResetRule{Rule: o.GetRule(), Limit: o.GetLimit(), Origin: toOrigin(o.GetOrigin())}, nil
	case *ledgerv1.Op_SetBlocks:
		return toSetBlocks(k.SetBlocks), nil
	case *ledgerv1.Op_AddRegion:
		o := k.AddRegion
		return ledger.AddRegion{Region: o.GetRegion(), Weight: o.GetWeight(), Origin: toOrigin(o.GetOrigin())}, nil
	case *ledgerv1.Op_DrainRegion:
		return ledger.DrainRegion{Region: k.DrainRegion.GetRegion(), Origin: toOrigin(k.DrainRegion.GetOrigin())}, nil
	case *ledgerv1.Op_RemoveRegion:
		o := k.RemoveRegion
		return ledger.RemoveRegion{Region: o.GetRegion(), Force: o.GetForce(), Origin: toOrigin(o.GetOrigin())}, nil
	case *ledgerv1.Op_Offer:
		return ledger.Offer{Region: k.Offer.GetRegion(), Version: k.Offer.GetVersion()}, nil
	case *ledgerv1.Op_Adopted:
		return ledger.Adopted{Region: k.Adopted.GetRegion(), Version: k.Adopted.GetVersion()}, nil
	case *ledgerv1.Op_Scanned:
		o := k.Scanned
		return ledger.Scanned{
			Region: o.GetRegion(), Session: quota.SessionID(o.GetSession()), Config: o.GetConfig(),
			Used: quota.KeyFilter(o.GetUsed()), Since: quota.Micros(o.GetSinceUs()),
		}, nil
	case *ledgerv1.Op_Post:
		return ledger.Post{Command: toCommand(k.Post)}, nil
	}
	return nil, fmt.Errorf("%w: no operation is set", ErrCorrupt)
}

func fromOrigin(o ledger.Origin) *ledgerv1.Origin {
	if o == (ledger.Origin{}) {
		return nil
	}
	return &ledgerv1.Origin{Time: o.Time, Who: o.Who, Proven: o.Proven, Message: o.Message, Change: o.Change}
}

func toOrigin(m *ledgerv1.Origin) ledger.Origin {
	return ledger.Origin{Time: m.GetTime(), Who: m.GetWho(), Proven: m.GetProven(), Message: m.GetMessage(), Change: m.GetChange()}
}

func fromKeyLimits(all []ledger.KeyLimit) (out []*ledgerv1.KeyLimit) {
	for _, l := range all {
		out = append(out, &ledgerv1.KeyLimit{
			Key: []byte(l.Key), Requests: l.Requests, PerUs: int64(l.Per), ResetNumber: l.Reset, UntilS: l.Until, Origin: fromOrigin(l.Origin),
			Basis: l.Basis,
		})
	}
	return out
}

func toKeyLimits(m []*ledgerv1.KeyLimit) (out []ledger.KeyLimit) {
	for _, l := range m {
		kl := quota.KeyLimit{Key: quota.Key(l.GetKey()), Requests: l.GetRequests(), Per: quota.Micros(l.GetPerUs()), Reset: l.GetResetNumber()}
		kl.Basis = l.GetBasis()
		out = append(out, ledger.KeyLimit{KeyLimit: kl, Until: l.GetUntilS(), Origin: toOrigin(l.GetOrigin())})
	}
	return out
}

func fromCapacity(c quota.Capacity) *ledgerv1.Capacity {
	return &ledgerv1.Capacity{Rate: int64(c.Rate.Tokens), PerUs: int64(c.Rate.Per), Burst: int64(c.Burst)}
}

func toCapacity(m *ledgerv1.Capacity) quota.Capacity {
	return quota.Capacity{
		Rate:  quota.Rate{Tokens: quota.Tokens(m.GetRate()), Per: quota.Micros(m.GetPerUs())},
		Burst: quota.Tokens(m.GetBurst()),
	}
}

func fromShares(s quota.Shares) []*ledgerv1.Share {
	var out []*ledgerv1.Share
	for _, e := range s {
		out = append(out, &ledgerv1.Share{Region: e.Region, Weight: e.Weight})
	}
	return out
}

func toShares(m []*ledgerv1.Share) quota.Shares {
	var out quota.Shares
	for _, e := range m {
		out = append(out, quota.Share{Region: e.GetRegion(), Weight: e.GetWeight()})
	}
	return out
}

func fromSources(s []quota.Source) []*ledgerv1.Source {
	var out []*ledgerv1.Source
	for _, e := range s {
		out = append(out, &ledgerv1.Source{Name: e.Name, Text: e.Text})
	}
	return out
}

func toSources(m []*ledgerv1.Source) []quota.Source {
	var out []quota.Source
	for _, e := range m {
		out = append(out, quota.Source{Name: e.GetName(), Text: e.GetText()})
	}
	return out
}
