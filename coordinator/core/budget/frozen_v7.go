package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Frozen: logs of cluster version 7 and older must keep their meaning.

// version7 is the behaviour of cluster version 7, as overrides of version8 (see version.go). It preserves two flaws. An
// account's first period starts with an empty timeline of charges, so a waiting refund can cancel later ones. And a
// period whose bounds move keeps Period.Shortened, even if it no longer overlaps the time that a restore lost.
type version7 struct{ version8 }

func (version7) beginTimeline(*account, quota.Tokens) {}

func (version7) movePeriod(_ *accountContext, a *account, w rules.Window) { a.period.Window = w }
