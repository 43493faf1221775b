package world

import (
	"math"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/check"
)

// meters measure the admissions of one key, or of one of its fixed windows, for the report and for liveness.
type meters struct {
	admitted quota.Tokens
	ideal    interface {
		Offer(at quota.Micros, cost quota.Tokens) bool
		Admit(at quota.Micros, cost quota.Tokens)
		GiveBack(at quota.Micros, cost quota.Tokens)
		Admitted() quota.Tokens
	}
}

func bucketMeters(limit quota.Capacity) meters { return meters{ideal: check.NewIdeal(limit)} }

// metersOf returns the meters of a key: with one central bucket, or one central log.
func metersOf(k *key) meters {
	if k.limit.Window == 0 {
		return bucketMeters(k.limit.Capacity)
	}
	return meters{ideal: check.NewSlots(k.limit.Burst, k.limit.Window)}
}

// slotEfficiency returns the part of a rate that a region can serve if it has as many slots of a
// sliding window as it needs on average. The arrivals of a window vary, and a request is denied
// while all slots are in use. With a slots this costs a part of sqrt(2/(pi*a)): Erlang's formula
// for as many servers as there is work. Another 5 % is moving between regions, where nobody can use
// it. A region gives slots back only when they leave the window, and the next region has them only
// after a confirmation.
func slotEfficiency(l quota.Limit, perSecond float64) float64 {
	if l.Window == 0 {
		return 1
	}
	slots := max(1, perSecond*float64(l.Window)/float64(quota.Second))
	return 0.95 * (1 - math.Sqrt(2/(math.Pi*slots)))
}

// slotDemand returns the part of a limit that a region needs to serve perSecond, in tokens a
// second. In a sliding window nothing can be saved for later. So the region needs slots for the
// average arrivals of a window, and for how much they vary, which is the root of their number (a
// Poisson process). A bucket needs no more than perSecond.
func slotDemand(l quota.Limit, perSecond float64) float64 {
	if l.Window == 0 {
		return perSecond
	}
	window := float64(l.Window) / float64(quota.Second)
	return perSecond + math.Sqrt(perSecond*window)/window
}
