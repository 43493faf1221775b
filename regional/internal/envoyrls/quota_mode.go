package envoyrls

import (
	"errors"
	"fmt"

	"github.com/quorate/quorate/regional/enforce"
)

// quotaMode is Envoy's enum QuotaMode, which the published Go messages lack. Source: envoyproxy/data-plane-api.
type quotaMode int32

const (
	modeDefault quotaMode = iota
	modeCheckAndConsume
	modeCheck
	modeConsume
)

var modeNames = [...]string{"DEFAULT", "CHECK_AND_CONSUME", "CHECK", "CONSUME"}

// ErrQuotaMode means that a request has an unknown quota mode, or one that contradicts its descriptors.
var ErrQuotaMode = errors.New("unsupported quota mode")

// applyTo sets the mode of a request that has all its descriptors.
func (m quotaMode) applyTo(r *enforce.Request) error {
	switch m {
	case modeDefault, modeCheckAndConsume:
		return nil
	case modeCheck:
		r.Mode = enforce.CheckOnly
	case modeConsume:
		r.Mode = enforce.ConsumeOnly
	default:
		return fmt.Errorf("%w: %d; use CHECK_AND_CONSUME, CHECK or CONSUME", ErrQuotaMode, m)
	}
	for i := range r.Descriptors {
		if m == modeCheck && r.Descriptors[i].Refund {
			return fmt.Errorf("%w: descriptors[%d] has is_negative_hits, which CHECK does not allow; refund with CONSUME",
				ErrQuotaMode, i)
		}
	}
	return nil
}
