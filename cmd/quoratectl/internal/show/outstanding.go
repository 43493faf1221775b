package show

import (
	"slices"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Outstanding describes what an edit is still waiting for. Scripts depend on the JSON names.
type Outstanding struct {
	// Regions have not confirmed the newest configuration.
	Regions []string `json:"regions"`
	// WithoutRedis is the subset of Regions whose agents already use it, because only their Redis is unavailable.
	WithoutRedis []string `json:"without_redis"`
	// OverdrawnAccounts counts the accounts whose leases exceed the new limit, and must be partly recalled.
	OverdrawnAccounts int64 `json:"overdrawn_accounts"`
	// AccountsToUpdate estimates how many budget accounts must still be migrated before the regions receive the edit.
	AccountsToUpdate int64 `json:"accounts_to_update,omitempty"`
}

func ToOutstanding(o *quoratev1.Outstanding) Outstanding {
	return Outstanding{
		Regions: append([]string{}, o.GetRegions()...), WithoutRedis: append([]string{}, o.GetWithoutRedis()...),
		OverdrawnAccounts: o.GetOverdrawnAccounts(), AccountsToUpdate: o.GetAccountsToUpdate(),
	}
}

func (o Outstanding) String() string {
	var pending []string
	if o.AccountsToUpdate > 0 {
		pending = append(pending, "the coordinators have about "+Plural(int(o.AccountsToUpdate), "account")+" left to update")
	}
	old := slices.DeleteFunc(slices.Clone(o.Regions), func(r string) bool { return slices.Contains(o.WithoutRedis, r) })
	if len(old) > 0 {
		pending = append(pending, "not yet in effect in "+strings.Join(old, ", "))
	}
	if len(o.WithoutRedis) > 0 {
		pending = append(pending, strings.Join(o.WithoutRedis,
			", ")+" without Redis: lower limits are in effect there, higher ones are not")
	}
	if o.OverdrawnAccounts > 0 {
		pending = append(pending, "waiting for the leases of "+Plural(int(o.OverdrawnAccounts), "account")+" to be recalled")
	}
	if len(pending) == 0 {
		return "in force now" // documented scripts match this phrase
	}
	return strings.Join(pending, "; ")
}

// Where describes in which regions a changed limit has taken effect.
func (o Outstanding) Where() string {
	switch {
	case len(o.Regions) > 0:
		return "not yet in effect in " + strings.Join(o.Regions,
			", ") + ". No action is needed: a region catches up when it reaches the coordinators and its Redis"
	case o.OverdrawnAccounts > 0:
		return "in effect in a moment. No action is needed: regions are still returning their old leases"
	}
	return "in effect in all regions"
}
