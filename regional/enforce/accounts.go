package enforce

import (
	"errors"
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// A reservation holds or charges an estimate, and its settlement later corrects that to the actual cost. The rules may
// change in between, but the correction must reach the same budget keys (accounts). So the decision lists them in
// Charges, and the settlement passes them back in Request.Accounts. The current rules only supply the limits that the
// response shows. An account that no rule matches any more is corrected without a limit, like a meter.
//
// This file also fills in what any request's accounts need before the store call: time, plan and fallback.

// Charges says what the settlement of an admitted request must know about its budgets.
type Charges struct {
	// At is for Request.Reserved. It is 0 if no budget has noted a time.
	At quota.Micros
	// Accounts is for Request.Accounts. Empty means that no budget was charged, so the settlement changes none. Nil
	// means that no list was made, because the request is no reservation or the coordinators count no budgets. Then the
	// rules at the time of the settlement choose the budgets.
	Accounts []Account
}

// Account is a budget that a descriptor has charged, with its plan and unit at that time. Ids of reservations have it
// as JSON.
type Account struct {
	// Descriptor is its index in the request.
	Descriptor int       `json:"d,omitempty"`
	Key        quota.Key `json:"k"`
	// Plan is the limit that the request has chosen, 0 if the key says which one counts.
	Plan quota.Tokens `json:"p,omitempty"`
	// PlanID is the plan that has this limit. It is 0 without a counter, and before cluster version 15.
	PlanID rules.PlanID `json:"i,omitempty"`
	// Until is when the hold of the estimate expires. It is 0 if the estimate was charged, or left out.
	Until quota.Micros `json:"x,omitempty"`
	// Hits is the limit's hits_per_request, 0 for 1. It divides the cost: with 1,000, a request of 2,500 hits costs
	// 2.5.
	Hits int64 `json:"h,omitempty"`
	// Final says that it is a meter which has left the estimate out, so the settlement adds the whole actual cost.
	Final bool `json:"f,omitempty"`
	// Unprotected says that no agent has a copy of the charge. Its refund then gets none either: if Redis lost both,
	// the recovered refund would cancel other usage.
	Unprotected bool `json:"u,omitempty"`
}

// ErrAccount means that a settlement names an account which no decision could have named.
var ErrAccount = errors.New("the reservation names an account that cannot exist")

const (
	// MaxAccounts bounds Request.Accounts.
	MaxAccounts = 1024
	// maxAccountKey bounds their keys, well below what the coordinators take.
	maxAccountKey = 32 << 10
)

// CheckAccounts returns ErrAccount if a request's accounts cannot be those of its reservation. It checks only that they
// are plausible: budget keys of the request's domain, no pseudo-keys, and numbers in range. It does not prove that they
// were charged.
func (r *Request) CheckAccounts() error {
	if len(r.Accounts) > MaxAccounts {
		return fmt.Errorf("%w: it has %d", ErrAccount, len(r.Accounts))
	}
	for _, a := range r.Accounts {
		id, err := rules.DecodeBudgetKey(a.Key)
		isKey := err == nil && id.Domain == r.Domain && len(a.Key) <= maxAccountKey && !usage.IsPseudoKey(a.Key)
		if !isKey || a.Descriptor < 0 || a.Descriptor >= len(r.Descriptors) || !a.hasValidNumbers() {
			return fmt.Errorf("%w: %.100q", ErrAccount, a.Key)
		}
	}
	return nil
}

func (a Account) hasValidNumbers() bool {
	isInRange := func(n int64) bool { return 0 <= n && n <= int64(quota.MaxTokens) }
	return isInRange(int64(a.Plan)) && isInRange(int64(a.Until)) && a.PlanID <= rules.MaxPlanID
}
