package adminapi

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// The default and the largest number of accounts in one answer.
const (
	defaultListed = 1000
	maxListed     = 10_000
)

// ListLeases implements quoratev1.AdminServer: accounts sorted by key.
func (a adminService) ListLeases(ctx context.Context, req *quoratev1.ListLeasesRequest) (*quoratev1.ListLeasesResponse, error) {
	limit := int(req.GetLimit())
	if limit <= 0 {
		limit = defaultListed
	}
	limit = min(limit, maxListed)
	resp := &quoratev1.ListLeasesResponse{}
	err := a.read(ctx, func(v rpc.View) {
		var keys []quota.Key
		v.Ledger.Accounts(func(acct *ledger.Account) bool {
			if req.GetDomain() != "" {
				if id, err := rules.DecodeKey(acct.Key); err != nil || id.Domain != req.GetDomain() {
					return true
				}
			}
			if r := req.GetRegion(); r != "" {
				if _, ok := acct.Holding(r); !ok {
					return true
				}
			}
			keys = append(keys, acct.Key)
			return true
		})
		slices.Sort(keys)
		resp.TotalAccounts = int64(v.Ledger.Len())
		for _, k := range keys[:min(limit, len(keys))] {
			acct := v.Ledger.Account(k)
			m := accountOf(v, acct)
			for _, r := range holders(acct) {
				m.Holders = append(m.Holders, holderOf(v, acct, r))
			}
			resp.Accounts = append(resp.Accounts, m)
		}
	})
	return resp, err
}

// holders returns the regions that have a lease of an account or an assignment in flight, sorted.
func holders(acct *ledger.Account) (all []string) {
	for _, h := range acct.Holdings() {
		all = append(all, h.Region)
	}
	return all
}

// accountOf returns an account without its holders.
func accountOf(v rpc.View, acct *ledger.Account) *quoratev1.Account {
	m := rpc.NameOf(acct.Key)
	m.Limit = protoconv.FromCapacity(acct.Limit().Capacity)
	m.Pool = protoconv.FromCapacity(acct.Pool())
	m.PoolLevelMicrotokens, m.OverflowMicrotokens = int64(acct.Level(v.Ledger.Clock())), int64(v.Ledger.Overflow(acct))
	if acct.HasOwnLimit() {
		for _, l := range limitsOf(v.Ledger.Current(), acct.Key) {
			m.LimitUntilS = max(m.LimitUntilS, l.Until)
		}
	}
	return m
}

// holderOf returns what one region has of an account.
func holderOf(v rpc.View, acct *ledger.Account, region string) *quoratev1.LeaseHolder {
	m := &quoratev1.LeaseHolder{Region: region, StandingShare: protoconv.FromCapacity(acct.Share(region))}
	m.Lease = m.StandingShare
	if old := v.Ledger.OldShare(acct, region); !old.IsZero() {
		m.OldShare = protoconv.FromCapacity(old)
		m.Lease = m.OldShare
	}
	var session quota.SessionID
	if r := v.Ledger.Region(region); r != nil && r.Session != nil {
		session = r.Session.ID
		m.Session = uint64(session)
	}
	h, ok := acct.Holding(region)
	if !ok {
		return m
	}
	m.Epoch, m.HoldsLease, m.Asleep = uint64(h.Epoch), h.Leased, h.Asleep(acct.Share(region))
	if h.Leased {
		m.Lease = protoconv.FromCapacity(h.Lease)
	}
	if f := h.Flight; f != nil {
		m.InFlight = protoconv.FromAssignment(quota.Assignment{
			Key: acct.Key, Session: session, Epoch: h.Epoch, Lease: f.Lease, Credit: f.Credit, Release: f.Release,
		})
	}
	return m
}
