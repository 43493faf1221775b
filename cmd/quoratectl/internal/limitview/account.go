package limitview

import (
	"io"
	"slices"

	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// account shows how one key's limit is divided among the regions. Scripts depend on the JSON names.
type account struct {
	Key        string        `json:"key"`
	Domain     string        `json:"domain"`
	Descriptor string        `json:"descriptor"`
	Limit      show.Capacity `json:"limit"`
	LimitUntil *string       `json:"limit_until"` // null if the rule's limit applies
	Pool       show.Capacity `json:"pool"`
	PoolLevel  show.Tokens   `json:"pool_level_tokens"`
	Overflow   show.Tokens   `json:"overflow_tokens,omitempty"`
	Holders    []holder      `json:"holders"`
}

// holder is one region's part of an account.
type holder struct {
	Region        string        `json:"region"`
	HoldsLease    bool          `json:"holds_lease"`
	Lease         show.Capacity `json:"lease"`
	StandingShare show.Capacity `json:"standing_share"`
	Session       uint64        `json:"session"`
	Epoch         uint64        `json:"epoch"`
	InFlight      *inFlight     `json:"in_flight"` // null if nothing is in flight
	Asleep        bool          `json:"asleep"`    // the standing share is lent out, so the lease is smaller
	// OldShare is what the region may still be using instead of its standing share, if the limit was lowered while it
	// was unreachable. Otherwise it is null.
	OldShare *show.Capacity `json:"old_share"`
}

// inFlight is a lease change that the region has not confirmed yet.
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
		converted := holder{
			Region: h.GetRegion(), HoldsLease: h.GetHoldsLease(), Lease: show.ToCapacity(h.GetLease()),
			StandingShare: show.ToCapacity(h.GetStandingShare()), Session: h.GetSession(), Epoch: h.GetEpoch(),
			Asleep: h.GetAsleep(),
		}
		if h.GetOldShare() != nil {
			old := show.ToCapacity(h.GetOldShare())
			converted.OldShare = &old
		}
		if f := h.GetInFlight(); f != nil {
			converted.InFlight = &inFlight{f.GetEpoch(), show.ToCapacity(f.GetLease()), show.Tokens(f.GetCreditMicrotokens()),
				f.GetRelease()}
		}
		out.Holders = append(out.Holders, converted)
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

// inFlight returns the pending lease change as text, or "" if there is none.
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

// AccountList is the output of `leases ls`.
type AccountList struct {
	TotalAccounts int64     `json:"total_accounts"`
	Accounts      []account `json:"accounts"`
}

func ToAccountList(a *quoratev1.ListLeasesResponse) AccountList {
	result := AccountList{a.GetTotalAccounts(), []account{}}
	for _, acct := range a.GetAccounts() {
		result.Accounts = append(result.Accounts, toAccount(acct))
	}
	return result
}

func (result AccountList) Draw(w io.Writer) error {
	var rows [][]string
	for _, acct := range result.Accounts {
		limit := acct.Limit.String()
		if acct.LimitUntil != nil {
			limit += " until " + *acct.LimitUntil
		}
		head := []string{acct.Key, limit, acct.Pool.Of(acct.Limit)}
		if len(acct.Holders) == 0 {
			rows = append(rows, append(head, "", "", ""))
		}
		for _, h := range acct.Holders {
			rows = append(rows, append(slices.Clip(head), h.Region, h.lease(acct.Limit), h.inFlight(acct.Limit)))
		}
	}
	return output.Columns(w, []string{"KEY", "LIMIT", "UNLEASED", "REGION", "LEASE", "PENDING"}, rows)
}
