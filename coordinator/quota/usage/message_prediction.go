package usage

import (
	"math"

	"github.com/quorate/quorate/coordinator/quota"
)

// The leader answers a batch with a hint for each of its keys, and storing these costs Redis almost as much as charging
// them. But most say what the region knows already: a customer who had used 100, and has spent 5 here, has used 105. So
// a store adds logged usage (Check.MayLog) to the key's hint by itself once it is booked, and skips the leader's hint.

// Prediction is the hint that a store will derive for a key when its batch is booked. It is for quorate's own use.
type Prediction struct {
	Used quota.Tokens
	// Lasts is what was left of the period at the key's last charge, and Limit is the Check.Limit of that charge.
	Lasts quota.Micros
	Limit quota.Tokens
	Terms Terms
}

// Predictions has the predictions for the keys of one batch. It is for quorate's own use.
type Predictions map[quota.Key]Prediction

const (
	// predictionLife is how long after the last charge its hint may come, and still be skipped.
	predictionLife = 3 * quota.Second
	// lastMinutes is the end of a period in which no hint is skipped, so that the leader's clock decides when it resets.
	lastMinutes = 300 * quota.Second
)

// NeededHints returns those hints of the batch's answer that the store cannot derive.
func (ps Predictions) NeededHints(a *Answer) (needed []Hint) {
	dropsHints := a.Last != a.To || a.Replaces
	mayHaveNewLimits := len(a.Table.Defaults) > 0
	if len(ps) == 0 || dropsHints || mayHaveNewLimits {
		return a.Hints
	}
	for i := range a.Hints {
		h := &a.Hints[i]
		if p, ok := ps[h.Key]; !ok || !p.covers(h) {
			needed = append(needed, *h)
		}
	}
	return needed
}

// covers reports whether a hint adds nothing to the prediction, or only so little usage of other regions that the
// leader would not send it unasked (see mattersElsewhere).
func (p *Prediction) covers(h *Hint) bool {
	isFixedWindow := h.Next == h.Lasts
	age := p.Lasts - h.Lasts
	isSamePeriod := 0 <= age && age <= predictionLife
	if !isFixedWindow || !isSamePeriod || h.Lasts < lastMinutes || h.Terms != p.Terms || h.Held > 0 {
		return false
	}
	total := h.Terms.Total(p.Limit)
	// With a balance, hints may cap the usage at the plan's limit (Terms.AbovePlan). So after a change of plans, the
	// difference can be this region's own usage.
	if p.Used >= h.Used || h.Terms.Balance > 0 || NearsItsEnd(total-h.Used, total) {
		return p.Used == h.Used
	}
	return HintStep(float64(p.Used-total), total) == HintStep(float64(h.Used-total), total)
}

// HintStep returns in which of the hintSteps steps of a total some usage lies.
func HintStep(usage float64, total quota.Tokens) float64 {
	return math.Floor(usage / max(1, float64(total)/HintSteps))
}
