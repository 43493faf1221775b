package show

import (
	"slices"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Outstanding says what an edit still waits for. Scripts depend on the JSON names.
type Outstanding struct {
	// Regions have not confirmed the newest configuration.
	Regions []string `json:"regions"`
	// WithoutRedis are those of them whose agents use it all the same, because only their Redis is away.
	WithoutRedis []string `json:"without_redis"`
	// OverdrawnAccounts is how many accounts have leases beyond the new limit. The regions have
	// to give some of that back.
	OverdrawnAccounts int64 `json:"overdrawn_accounts"`
	// AccountsToUpdate is about how many accounts of budgets must still follow the edit, before regions get it.
	AccountsToUpdate int64 `json:"accounts_to_update,omitempty"`
}

func ToOutstanding(o *quoratev1.Outstanding) Outstanding {
	return Outstanding{
		Regions: append([]string{}, o.GetRegions()...), WithoutRedis: append([]string{}, o.GetWithoutRedis()...),
		OverdrawnAccounts: o.GetOverdrawnAccounts(), AccountsToUpdate: o.GetAccountsToUpdate(),
	}
}

func (o Outstanding) String() string {
	var waits []string
	if o.AccountsToUpdate > 0 {
		waits = append(waits, "the coordinators have about "+Plural(int(o.AccountsToUpdate), "account")+" left to update")
	}
	old := slices.DeleteFunc(slices.Clone(o.Regions), func(r string) bool { return slices.Contains(o.WithoutRedis, r) })
	if len(old) > 0 {
		waits = append(waits, "not yet in force in "+strings.Join(old, ", "))
	}
	if len(o.WithoutRedis) > 0 {
		waits = append(waits, strings.Join(o.WithoutRedis,
			", ")+" without Redis: lower limits are in force there, higher ones are not")
	}
	if o.OverdrawnAccounts > 0 {
		waits = append(waits, "waiting for the leases of "+Plural(int(o.OverdrawnAccounts), "account")+" to be recalled")
	}
	if len(waits) == 0 {
		return "in force now"
	}
	return strings.Join(waits, "; ")
}

// Where says in which regions a changed limit is in force.
func (o Outstanding) Where() string {
	switch {
	case len(o.Regions) > 0:
		return "not yet in force in " + strings.Join(o.Regions,
			", ") + ". No action is needed: a region catches up when it reaches the coordinators and its Redis"
	case o.OverdrawnAccounts > 0:
		return "in force in a moment. No action is needed: regions are still returning their old leases"
	}
	return "in force in all regions"
}
