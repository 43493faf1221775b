package ledger

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// samples has an account without leases for each limit whose standing shares differ among the configurations in use.
// Offer.fits checks with them that keys without an account have room too. They follow from the roster, so they are no
// part of the replicated state. Only their limits are up to date, and not their shares or tokens.
type samples struct {
	configs  []*Config
	limits   uint64
	accounts []*Account
}

func (s *samples) isCurrent(ro *roster) bool {
	return s.limits == ro.limits && slices.Equal(s.configs, ro.configs)
}

// of returns the samples of a roster. It computes them once for each rollout.
func (s *samples) of(ro *roster) []*Account {
	if !hasJournal(ro.version) || s.isCurrent(ro) {
		return s.accounts
	}
	*s = samples{configs: slices.Clone(ro.configs), limits: ro.limits}
	splits := newSplits(ro)
	all := make(counts, len(ro.configs))
	for _, k := range sampleKeys(ro.configs) {
		for i, c := range ro.configs {
			rule, limit := c.leasedLimitOf(k)
			all[i] = counted{c, rule, limit}
		}
		if all[len(all)-1].limit != nil && splits.steadyUnder(all) == "" {
			split := splits.of(k)
			s.accounts = append(s.accounts, newAccount(k, split, split.limitID(), 0))
		}
	}
	return s.accounts
}

// sampleKeys returns a key of each limit. Those of the older configurations stand for keys that move to another rule.
func sampleKeys(configs []*Config) (keys []quota.Key) {
	var sets []*rules.Set
	for _, c := range configs {
		sets = append(sets, c.Rules())
	}
	seen := map[quota.Key]bool{}
	for _, c := range configs {
		for rule, i := range c.allLimits {
			if k := rule.Sample(i, sets...); !seen[k] {
				seen[k] = true
				keys = append(keys, k)
			}
		}
	}
	return keys
}
