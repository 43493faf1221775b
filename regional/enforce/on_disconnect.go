package enforce

import (
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// A region that reaches no coordinator loses its session after a few seconds. Its leases end with
// it. From then on, the store decides by the limit's on_disconnect: by the standing share, by the
// last lease, or the same answer for all.

// ModeOf returns the mode for a limit's on_disconnect: what the store does while the region is
// disconnected.
func ModeOf(o rules.OnDisconnect) bucket.Mode {
	switch o {
	case rules.OnDisconnectHold:
		return bucket.ModeHold
	case rules.OnDisconnectDeny:
		return bucket.ModeDeny
	case rules.OnDisconnectAllow:
		return bucket.ModeAllow
	}
	return bucket.ModeStanding
}
