package main

import (
	"fmt"
	"io"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) leasesCommand() *cobra.Command {
	return cli.Group("leases", "List the leases of the regions", t.leasesLs())
}

// account is the account of a key. Scripts depend on the JSON names.
type account struct {
	Key        string   `json:"key"`
	Domain     string   `json:"domain"`
	Descriptor string   `json:"descriptor"`
	Limit      capacity `json:"limit"`
	LimitUntil *string  `json:"limit_until"` // null if the limit is that of the rule
	Pool       capacity `json:"pool"`
	PoolLevel  tokens   `json:"pool_level_tokens"`
	Overflow   tokens   `json:"overflow_tokens,omitempty"`
	Holders    []holder `json:"holders"`
}

// holder is the part of an account that one region has.
type holder struct {
	Region        string    `json:"region"`
	HoldsLease    bool      `json:"holds_lease"`
	Lease         capacity  `json:"lease"`
	StandingShare capacity  `json:"standing_share"`
	Session       uint64    `json:"session"`
	Epoch         uint64    `json:"epoch"`
	InFlight      *inFlight `json:"in_flight"` // null if nothing is in flight
	Asleep        bool      `json:"asleep"`    // the standing share sleeps: the lease is smaller
	// OldShare is what the region may be using in the place of its standing share, because the limit was lowered while it
	// was away. Else it is null.
	OldShare *capacity `json:"old_share"`
}

// inFlight is an assignment that the region has not confirmed yet.
type inFlight struct {
	Epoch   uint64   `json:"epoch"`
	Lease   capacity `json:"lease"`
	Credit  tokens   `json:"credit_tokens"`
	Release bool     `json:"release"`
}

func toAccount(a *quoratev1.Account) account {
	out := account{
		Key: a.GetKey(), Domain: a.GetDomain(), Descriptor: a.GetDescriptor_(), Limit: toCapacity(a.GetLimit()), LimitUntil: until(a.GetLimitUntilS()),
		Pool: toCapacity(a.GetPool()), PoolLevel: tokens(a.GetPoolLevelMicrotokens()), Overflow: tokens(a.GetOverflowMicrotokens()), Holders: []holder{},
	}
	for _, h := range a.GetHolders() {
		to := holder{
			Region: h.GetRegion(), HoldsLease: h.GetHoldsLease(), Lease: toCapacity(h.GetLease()),
			StandingShare: toCapacity(h.GetStandingShare()), Session: h.GetSession(), Epoch: h.GetEpoch(),
			Asleep: h.GetAsleep(),
		}
		if h.GetOldShare() != nil {
			old := toCapacity(h.GetOldShare())
			to.OldShare = &old
		}
		if f := h.GetInFlight(); f != nil {
			to.InFlight = &inFlight{f.GetEpoch(), toCapacity(f.GetLease()), tokens(f.GetCreditMicrotokens()), f.GetRelease()}
		}
		out.Holders = append(out.Holders, to)
	}
	return out
}

// lease returns the lease as text. It is empty if the region has none.
func (h holder) lease(limit capacity) string {
	if !h.HoldsLease {
		return ""
	}
	return h.Lease.of(limit)
}

// inFlight returns the assignment in flight as text. It is empty if there is none.
func (h holder) inFlight(limit capacity) string {
	switch f := h.InFlight; {
	case f == nil:
		return ""
	case f.Release:
		return "release"
	case f.Credit == 0:
		return f.Lease.of(limit)
	default:
		return f.Lease.of(limit) + " with " + f.Credit.String()
	}
}

func (t *tool) leasesLs() *cobra.Command {
	q := &quoratev1.ListLeasesRequest{}
	c := &cobra.Command{
		Use: "ls", Short: "List the accounts with the leases of each region", Args: cobra.NoArgs,
		Long: "Lists the accounts: the keys for which the standing shares were not enough. Regions serve\nall other keys without the coordinator, and they are not listed.",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			a, err := ask(c.Context(), t, reads, quoratev1.AdminClient.ListLeases, q)
			if err != nil {
				return err
			}
			result := toAccountList(a)
			fmt.Fprintf(c.ErrOrStderr(), "%d of %s\n", len(result.Accounts), plural(int(result.TotalAccounts), "account"))
			return t.print(c, result, result.draw)
		},
	}
	c.Flags().StringVar(&q.Domain, "domain", "", "only accounts of this domain")
	c.Flags().StringVar(&q.Region, "region", "", "only accounts with a lease of this region")
	c.Flags().Int32Var(&q.Limit, "limit", 1000, "list at most this many accounts")
	// It fails only if the flag does not exist.
	_ = c.RegisterFlagCompletionFunc("region", t.completeRegions)
	return c
}

// accountList is the answer of `leases ls`.
type accountList struct {
	TotalAccounts int64     `json:"total_accounts"`
	Accounts      []account `json:"accounts"`
}

func toAccountList(a *quoratev1.ListLeasesResponse) accountList {
	result := accountList{a.GetTotalAccounts(), []account{}}
	for _, one := range a.GetAccounts() {
		result.Accounts = append(result.Accounts, toAccount(one))
	}
	return result
}

func (result accountList) draw(w io.Writer) error {
	var rows [][]string
	for _, one := range result.Accounts {
		limit := one.Limit.String()
		if one.LimitUntil != nil {
			limit += " until " + *one.LimitUntil
		}
		head := []string{one.Key, limit, one.Pool.of(one.Limit), one.PoolLevel.String()}
		if len(one.Holders) == 0 {
			rows = append(rows, append(head, "", "", "", ""))
		}
		for _, h := range one.Holders {
			rows = append(rows, append(head[:4:4], h.Region, h.lease(one.Limit), strconv.FormatUint(h.Epoch, 10), h.inFlight(one.Limit)))
		}
	}
	return output.Columns(w, []string{"KEY", "LIMIT", "POOL", "LEVEL", "REGION", "LEASE", "EPOCH", "IN FLIGHT"}, rows)
}
