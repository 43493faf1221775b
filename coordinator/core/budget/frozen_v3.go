package budget

import "github.com/quorate/quorate/coordinator/quota"

// Frozen: logs of cluster version 3 must keep their meaning.

// version3 is the behaviour of cluster version 3, as overrides of version4 (see version.go). It only counts usage, and
// keeps no records, closed periods or absences.
type version3 struct{ version4 }

func (version3) passTime(b *Books, p *Command) {
	b.setTime(p)
	b.setWindows(p.Windows)
}

func (version3) chargeAll(b *Books, _ *region, bk *Booking) []quota.Key {
	return b.chargeShared(bk.Entries, func(*account, quota.Tokens) {})
}

func (v version3) forgive(t *accountContext, a *account) []Event { return v.version5.forgive(t, a) }

func (version3) closeIdle(*accountContext, *account) []Event { return nil }
