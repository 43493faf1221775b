package ledger

import (
	"slices"
	"strconv"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A reset works by renaming: the key is counted under a new name, which starts with a full bucket. When the reset is
// removed, the old name counts again, and what regions may have spent under it must still be missing. So from
// quota.FailoverVersion on, each new name has an account of unseen keys beside that of the old name. In older clusters
// it replaces that account.

// resetID names the account of unseen keys for a name that a reset has given. It is "" for other keys.
func (t *split) resetID(k quota.Key) string {
	reset := rules.ResetOf(k)
	if reset == 0 || t.Orphaned || t.Override {
		return ""
	}
	return t.idOf(single(rules.EntriesOf(k))) + "*" + strconv.FormatUint(reset, 10)
}

// keepReset makes sure that a name that a reset has given has its account.
func (t *accountTable) keepReset(k quota.Key, clock quota.Micros) {
	s := t.splits.of(k)
	id := s.resetID(k)
	if id == "" || t.unseen[id] != nil {
		return
	}
	u := newAccount(k, s, id, clock)
	if was := t.unseen[s.limitID()]; was != nil && was.Key == k { // the reset is from before the upgrade
		*u = *was
		u.unseen = id
	}
	t.unseen[id] = u
	t.count(u)
}

// isForReset reports whether keepReset has made the account.
func (a *Account) isForReset() bool { return a.unseen != "" && a.unseen == a.split.resetID(a.Key) }

// hasCurrentName reports whether some region may still count requests under the name of an account's key.
func (a *Account) hasCurrentName() bool {
	plain := rules.Renamed(a.Key, 0)
	return slices.ContainsFunc(a.split.counts, func(e counted) bool {
		return e.limit != nil && e.limit.Renamed(plain) == a.Key
	})
}
