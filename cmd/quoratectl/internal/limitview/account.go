package limitview

import (
	"io"
	"strconv"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// account is the account of a key. Scripts depend on the JSON names.
type account struct {
	Key        string        `json:"key"`
	Domain     string        `json:"domain"`
	Descriptor string        `json:"descriptor"`
	Limit      show.Capacity `json:"limit"`
	LimitUntil *string       `json:"limit_until"` // null if the limit is that of the rule
	Pool       show.Capacity `json:"pool"`
	PoolLevel  show.Tokens   `json:"pool_level_tokens"`
	Overflow   show.Tokens   `json:"overflow_tokens,omitempty"`
	Holders    []holder      `json:"holders"`
}

// holder is the part of an account that one region has.
type holder struct {
	Region        string        `json:"region"`
	HoldsLease    bool          `json:"holds_lease"`
	Lease         show.Capacity `json:"lease"`
	StandingShare show.Capacity `json:"standing_share"`
	Session       uint64        `json:"session"`
	Epoch         uint64        `json:"epoch"`
	InFlight      *inFlight     `json:"in_flight"` // null if nothing is in flight
	Asleep        bool          `json:"asleep"`    // the standing share sleeps: the lease is smaller
	// OldShare is what the region may be using in the place of its standing share, because the limit was lowered while it
	// was away. Else it is null.
	OldShare *show.Capacity `json:"old_share"`
}

// inFlight is an assignment that the region has not confirmed yet.
type inFlight struct {
	Epoch   uint64        `json:"epoch"`
	Lease   show.Capacity `json:"lease"`
	Credit  show.Tokens   `json:"credit_tokens"`
	Release bool          `json:"release"`
}

func toAccount(a *quoratev1.Account) account {
	out := account{
		Key: a.GetKey(), Domain: a.GetDomain(), Descriptor: a.GetDescriptor_(), Limit: show.ToCapacity(a.GetLimit()),
		LimitUntil: show.Until(a.GetLimitUntilS()),
		Pool:       show.ToCapacity(a.GetPool()), PoolLevel: show.Tokens(a.GetPoolLevelMicrotokens()),
		Overflow: show.Tokens(a.GetOverflowMicrotokens()), Holders: []holder{},
	}
	for _, h := range a.GetHolders() {
		to := holder{
			Region: h.GetRegion(), HoldsLease: h.GetHoldsLease(), Lease: show.ToCapacity(h.GetLease()),
			StandingShare: show.ToCapacity(h.GetStandingShare()), Session: h.GetSession(), Epoch: h.GetEpoch(),
			Asleep: h.GetAsleep(),
		}
		if h.GetOldShare() != nil {
			old := show.ToCapacity(h.GetOldShare())
			to.OldShare = &old
		}
		if f := h.GetInFlight(); f != nil {
			to.InFlight = &inFlight{f.GetEpoch(), show.ToCapacity(f.GetLease()), show.Tokens(f.GetCreditMicrotokens()),
				f.GetRelease()}
		}
		out.Holders = append(out.Holders, to)
	}
	return out
}

// lease returns the lease as text. It is empty if the region has none.
func (h holder) lease(limit show.Capacity) string {
	if !h.HoldsLease {
		return ""
	}
	return h.Lease.Of(limit)
}

// inFlight returns the assignment in flight as text. It is empty if there is none.
func (h holder) inFlight(limit show.Capacity) string {
	switch f := h.InFlight; {
	case f == nil:
		return ""
	case f.Release:
		return "release"
	case f.Credit == 0:
		return f.Lease.Of(limit)
	default:
		return f.Lease.Of(limit) + " with " + f.Credit.String()
	}
}

// AccountList is the answer of `leases ls`.
type AccountList struct {
	TotalAccounts int64     `json:"total_accounts"`
	Accounts      []account `json:"accounts"`
}

func ToAccountList(a *quoratev1.ListLeasesResponse) AccountList {
	result := AccountList{a.GetTotalAccounts(), []account{}}
	for _, one := range a.GetAccounts() {
		result.Accounts = append(result.Accounts, toAccount(one))
	}
	return result
}

func (result AccountList) Draw(w io.Writer) error {
	var rows [][]string
	for _, one := range result.Accounts {
		limit := one.Limit.String()
		if one.LimitUntil != nil {
			limit += " until " + *one.LimitUntil
		}
		head := []string{one.Key, limit, one.Pool.Of(one.Limit), one.PoolLevel.String()}
		if len(one.Holders) == 0 {
			rows = append(rows, append(head, "", "", "", ""))
		}
		for _, h := range one.Holders {
			rows = append(rows, append(head[:4:4], h.Region, h.lease(one.Limit), strconv.FormatUint(h.Epoch, 10),
				h.inFlight(one.Limit)))
		}
	}
	return output.Columns(w, []string{"KEY", "LIMIT", "POOL", "LEVEL", "REGION", "LEASE", "EPOCH", "IN FLIGHT"}, rows)
}
