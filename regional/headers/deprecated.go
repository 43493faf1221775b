package headers

import (
	"time"

	"github.com/quorate/quorate/coordinator/rules"
)

// None reports whether the style renders nothing.
//
// Deprecated: Use [Style.OrFull] to replace such a style.
func (s Style) None() bool { return s == Style{Epoch: s.Epoch} }

// Window returns the period of a limit: its unit times its multiplier.
//
// Deprecated: Use l.Rate.Per.Duration().
func Window(l *rules.Limit) time.Duration { return l.Rate.Per.Duration() }
