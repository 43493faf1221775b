package fsm

import (
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

func fromHeader(s ledger.State) *ledgerv1.Record {
	return &ledgerv1.Record{Kind: &ledgerv1.Record_Header{Header: &ledgerv1.Header{
		Format: Format, Index: s.Index, Term: s.Term, AtUs: int64(s.At), ClockUs: int64(s.Clock),
		Cluster: s.Cluster, Leader: &ledgerv1.Lead{Node: s.Leader.Node, Address: s.Leader.Address},
		Sessions: uint64(s.Sessions), StateHash: s.Hash[:], Limits: s.Limits, StoodUs: int64(s.Stood), IdleUs: int64(s.Idle),
		Version: fromVersion(s.Version),
	}}}
}

func fromRegion(r *ledger.Region) *ledgerv1.Record {
	m := &ledgerv1.RegionState{Name: r.Name, First: r.First, Late: r.Late, Confirmed: r.Confirmed, Offered: r.Offered, Earlier: r.Earlier}
	m.Lingers = r.Lingers
	m.WeightBeforeDrain = r.WeightBeforeDrain
	if s := r.Session; s != nil {
		m.Session = &ledgerv1.SessionState{
			Id: uint64(s.ID), Incarnation: s.Incarnation, Lineage: s.Lineage, Silent: s.Silent,
			SilentSinceUs: int64(s.SilentSince), Epochs: uint64(s.Epochs),
		}
	}
	return &ledgerv1.Record{Kind: &ledgerv1.Record_Region{Region: m}}
}

func fromConfig(c *ledger.Config) *ledgerv1.Record {
	return &ledgerv1.Record{Kind: &ledgerv1.Record_Config{Config: &ledgerv1.ConfigState{
		Version: c.Version, RulesVersion: c.RulesVersion, Sources: fromSources(c.Sources), Shares: fromShares(c.Shares),
		Limits: fromKeyLimits(c.Limits), Generations: fromGenerations(c.Generations),
	}}}
}

func fromEdit(e *ledger.Edit) *ledgerv1.Record {
	return &ledgerv1.Record{Kind: &ledgerv1.Record_Edit{Edit: &ledgerv1.EditState{
		RulesVersion: e.Rules, ConfigVersion: e.Config, Origin: fromOrigin(e.Origin), Sources: fromSources(e.Sources), Forgotten: e.Forgotten,
		FromVersion: uint32(e.Raised.From), ToVersion: uint32(e.Raised.To),
	}}}
}

func fromAccount(a *ledger.AccountState) *ledgerv1.Record {
	limit := &ledgerv1.Limit{Capacity: fromCapacity(a.Limit.Capacity), Standing: a.Limit.Standing, Alone: a.Limit.Alone, WindowUs: int64(a.Limit.Window)}
	for _, r := range slices.Sorted(maps.Keys(a.Limit.Weights)) {
		limit.Weights = append(limit.Weights, &ledgerv1.Share{Region: r, Weight: a.Limit.Weights[r]})
	}
	m := &ledgerv1.AccountState{Key: []byte(a.Key), Limit: limit, Level: int64(a.Level), AtUs: int64(a.At), Base: int64(a.Base), OldFillUs: int64(a.OldFill), Unseen: a.Unseen, Owner: a.Owner, Memory: fromMemory(a.Memory), DoubtUntilUs: int64(a.DoubtUntil)}
	if o := a.Overflow; o != (ledger.Overflow{}) {
		m.Overflow = &ledgerv1.Overflow{Tokens: int64(o.Tokens), AtUs: int64(o.At), Term: o.Term}
	}
	for _, h := range a.Held {
		held := &ledgerv1.Holding{Region: h.Region, Epoch: uint64(h.Epoch), Lease: fromCapacity(h.Lease), Leased: h.Leased, Began: int64(h.Began)}
		if f := h.Flight; f != nil {
			held.Flight = &ledgerv1.Flight{
				Lease: fromCapacity(f.Lease), Credit: int64(f.Credit), Release: f.Release,
			}
		}
		m.Held = append(m.Held, held)
	}
	for _, r := range a.Returns {
		m.Returns = append(m.Returns, &ledgerv1.Return{AtUs: int64(r.At), Tokens: int64(r.Tokens), From: r.From})
	}
	return &ledgerv1.Record{Kind: &ledgerv1.Record_Account{Account: m}}
}

// addRecord adds one record to the state that is being read. Only the first one must be the
// header.
func addRecord(s *ledger.State, rec *ledgerv1.Record, first bool) error {
	if _, header := rec.GetKind().(*ledgerv1.Record_Header); header != first {
		return fmt.Errorf("%w: the header must be the first record", ErrCorrupt)
	}
	switch k := rec.GetKind().(type) {
	case *ledgerv1.Record_Header:
		h := k.Header
		if h.GetFormat() != Format {
			return fmt.Errorf("%w: snapshot format %d, this version reads %d", ErrFormat, h.GetFormat(), Format)
		}
		if len(h.GetStateHash()) != len(s.Hash) {
			return fmt.Errorf("%w: state hash of %d bytes", ErrCorrupt, len(h.GetStateHash()))
		}
		var err error
		if s.Version, err = toVersion(h.GetVersion()); err != nil {
			return err
		}
		s.Index, s.Term, s.At, s.Clock = h.GetIndex(), h.GetTerm(), quota.Micros(h.GetAtUs()), quota.Micros(h.GetClockUs())
		s.Stood, s.Idle = quota.Micros(h.GetStoodUs()), quota.Micros(h.GetIdleUs())
		s.Cluster, s.Sessions = h.GetCluster(), quota.SessionID(h.GetSessions())
		s.Leader = ledger.Lead{Node: h.GetLeader().GetNode(), Address: h.GetLeader().GetAddress()}
		s.Limits = h.GetLimits()
		copy(s.Hash[:], h.GetStateHash())
	case *ledgerv1.Record_Region:
		s.Regions = append(s.Regions, toRegion(k.Region))
	case *ledgerv1.Record_Config:
		c := k.Config
		s.Configs = append(s.Configs, ledger.Config{
			Version: c.GetVersion(), RulesVersion: c.GetRulesVersion(), Sources: toSources(c.GetSources()), Shares: toShares(c.GetShares()),
			Limits: toKeyLimits(c.GetLimits()), Generations: toGenerations(c.GetGenerations()),
		})
	case *ledgerv1.Record_Edit:
		e := k.Edit
		s.Edits = append(s.Edits, ledger.Edit{
			Rules: e.GetRulesVersion(), Config: e.GetConfigVersion(), Origin: toOrigin(e.GetOrigin()), Sources: toSources(e.GetSources()), Forgotten: e.GetForgotten(),
			Raised: ledger.Versions{From: quota.ClusterVersion(e.GetFromVersion()), To: quota.ClusterVersion(e.GetToVersion())},
		})
	case *ledgerv1.Record_Block:
		s.Blocks = append(s.Blocks, toBlock(k.Block))
	case *ledgerv1.Record_Account:
		s.Accounts = append(s.Accounts, toAccount(k.Account))
	case *ledgerv1.Record_Journal:
		s.Journal = append(s.Journal, string(k.Journal))
	case *ledgerv1.Record_Books:
		s.Books = addBooks(s.Books, k.Books)
	default:
		return fmt.Errorf("%w: unknown snapshot record type", ErrFormat)
	}
	return nil
}

func toRegion(m *ledgerv1.RegionState) ledger.Region {
	r := ledger.Region{Name: m.GetName(), First: m.GetFirst(), Late: m.GetLate(), Confirmed: m.GetConfirmed(), Offered: m.GetOffered(), Earlier: m.GetEarlier()}
	r.Lingers = m.GetLingers()
	r.WeightBeforeDrain = m.GetWeightBeforeDrain()
	if s := m.GetSession(); s != nil {
		r.Session = &ledger.Session{
			ID: quota.SessionID(s.GetId()), Incarnation: s.GetIncarnation(), Lineage: s.GetLineage(), Silent: s.GetSilent(),
			SilentSince: quota.Micros(s.GetSilentSinceUs()), Epochs: quota.Epoch(s.GetEpochs()),
		}
	}
	return r
}

func toAccount(m *ledgerv1.AccountState) ledger.AccountState {
	a := ledger.AccountState{
		Key: quota.Key(m.GetKey()),
		Limit: quota.Limit{
			Capacity: toCapacity(m.GetLimit().GetCapacity()), Standing: m.GetLimit().GetStanding(), Alone: m.GetLimit().GetAlone(), Window: quota.Micros(m.GetLimit().GetWindowUs()),
		},
		Level: quota.Tokens(m.GetLevel()), At: quota.Micros(m.GetAtUs()), Base: quota.Tokens(m.GetBase()), OldFill: quota.Micros(m.GetOldFillUs()), Unseen: m.GetUnseen(), Owner: m.GetOwner(),
		Memory: toMemory(m.GetMemory()), DoubtUntil: quota.Micros(m.GetDoubtUntilUs()),
	}
	if o := m.GetOverflow(); o != nil {
		a.Overflow = ledger.Overflow{Tokens: quota.Tokens(o.GetTokens()), At: quota.Micros(o.GetAtUs()), Term: o.GetTerm()}
	}
	for _, w := range m.GetLimit().GetWeights() {
		if a.Limit.Weights == nil {
			a.Limit.Weights = map[string]int64{}
		}
		a.Limit.Weights[w.GetRegion()] = w.GetWeight()
	}
	for _, h := range m.GetHeld() {
		held := ledger.Holding{Region: h.GetRegion(), Epoch: quota.Epoch(h.GetEpoch()), Lease: toCapacity(h.GetLease()), Leased: h.GetLeased(), Began: quota.Tokens(h.GetBegan())}
		if f := h.GetFlight(); f != nil {
			held.Flight = &ledger.Flight{
				Lease: toCapacity(f.GetLease()), Credit: quota.Tokens(f.GetCredit()), Release: f.GetRelease(),
			}
		}
		a.Held = append(a.Held, held)
	}
	for _, r := range m.GetReturns() {
		a.Returns = append(a.Returns, ledger.Return{At: quota.Micros(r.GetAtUs()), Tokens: quota.Tokens(r.GetTokens()), From: r.GetFrom()})
	}
	return a
}

// fromMemory returns nil for an account without a memory.
func fromMemory(m ledger.Memory) *ledgerv1.Memory {
	if m == (ledger.Memory{}) {
		return nil
	}
	out := &ledgerv1.Memory{Whole: int64(m.Whole), Least: int64(m.Least), WindowUs: int64(m.Window)}
	for _, most := range m.Most {
		out.Most = append(out.Most, &ledgerv1.Most{Limit: int64(most.Limit), Shares: int64(most.Shares)})
	}
	return out
}

func toMemory(m *ledgerv1.Memory) (out ledger.Memory) {
	out.Whole, out.Least, out.Window = quota.Tokens(m.GetWhole()), quota.Tokens(m.GetLeast()), quota.Micros(m.GetWindowUs())
	for i, most := range m.GetMost()[:min(len(m.GetMost()), len(out.Most))] {
		out.Most[i] = ledger.Most{Limit: quota.Tokens(most.GetLimit()), Shares: quota.Tokens(most.GetShares())}
	}
	return out
}
