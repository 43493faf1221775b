package adminapi

import (
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// cautionOf returns the state of the census, or nil if none is needed. It hides the rules outside the scope.
func cautionOf(v rpc.View, scope string) *quoratev1.Caution {
	c := v.Term.Caution(v.Now, v.Ledger)
	if len(c.Shortfalls) == 0 && len(c.Awaited) == 0 {
		return nil
	}
	m := &quoratev1.Caution{ShortUs: map[string]int64{}, Reason: c.Reason, Awaited: c.Awaited}
	for rule, left := range c.Shortfalls {
		if scope == "" || rules.IsInDomain(rule, scope) {
			m.ShortUs[rule] = int64(left)
		}
	}
	return m
}
