package adminapi

import (
	"strings"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// keyOf returns the key of a limit for a descriptor. For a fixed window it returns the key of the
// newest window that has an account, because the agents' clocks decide which window is the present one. If there is no
// account, it goes by the clock and the time zones of this machine.
func keyOf(v rpc.View, rule *rules.Rule, domain string, entries []rules.Entry, i int) quota.Key {
	k := rule.Key(domain, entries, i)
	if !rule.Limits[i].InFixedWindows() {
		return k
	}
	found, err := rule.Limits[i].WindowHere(rpc.UnixTime())
	if err != nil {
		found = rules.Window{} // an account tells
	}
	newest := rule.WindowKey(domain, entries, i, found)
	v.Ledger.Accounts(func(a *ledger.Account) bool {
		if !strings.HasPrefix(string(a.Key), string(k)) {
			return true
		}
		if w := rules.WindowOf(a.Key); rule.WindowKey(domain, entries, i, w) == a.Key && w.Start >= found.Start {
			newest, found = a.Key, w
		}
		return true
	})
	return newest
}
