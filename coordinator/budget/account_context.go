package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// never is later than any time.
const never = quota.Micros(1<<63 - 1)

// accountContext is the read-only input that every account operation needs: the replicated clock, the calendars and the
// cluster version. Books embeds it. Passing it instead of the books keeps accounts independent of shards and regions.
type accountContext struct {
	now       quota.Micros // Unix time; it never goes back
	calendars calendars

	edited quota.Micros // when the rules last changed
	lost   gap          // the time whose usage the last restore has lost
	// earlierGaps are the gaps of earlier restores, oldest first. The slice is immutable.
	earlierGaps []rules.Window

	version accountBehaviour
}

// accountBehaviour holds the account operations that differ between cluster versions, because old log entries must
// replay with their old meaning. To follow a call, read the method of newestVersion, which is declared next to its
// caller.
type accountBehaviour interface {
	notePayment(a *account, e Entry, paid quota.Tokens)
	needsPeriod(a *account) bool
	beginTimeline(a *account, charged quota.Tokens)
	movePeriod(t *accountContext, a *account, w rules.Window)
	clipsHint(a *account) bool
	needsMonth(a *account) bool
	keepsIdlePeriod(a *account) bool
	overdrawnAtEnd(a *account) quota.Tokens
	closeIdle(t *accountContext, a *account) []Event
	forgive(t *accountContext, a *account) []Event
	check(c *Change, has *Customer) error
	rememberTerms(t *accountContext, c *Change, customer *Customer)
	followsThresholds(a *account) bool
	inUnit(a *account, name uint64) uint64
}

// newestVersion is the behaviour of a cluster that is fully upgraded.
type newestVersion struct{}

// gap is the time between a backup and its restore, whose usage is lost. End is 0 until a region has reported after the
// restore.
type gap rules.Window

func (g gap) isOpen() bool { return g.Start != 0 && g.End == 0 }

// touches reports whether a period overlaps the gap.
func (g gap) touches(w rules.Window) bool {
	endsBefore := w.End != 0 && w.End <= g.Start
	beginsAfter := g.End != 0 && w.Start >= g.End
	return g.Start != 0 && !endsBefore && !beginsAfter
}

// hasLost reports whether some restore has lost a part of a period.
func (t *accountContext) hasLost(w rules.Window) bool {
	return t.lost.touches(w) || slices.ContainsFunc(t.earlierGaps, func(g rules.Window) bool { return gap(g).touches(w) })
}
