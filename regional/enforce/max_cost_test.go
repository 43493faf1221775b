package enforce

import (
	"errors"
	"math"
	"strings"
	"testing"
)

func TestACostThatDoesNotFitIsRefusedAndChargesNothing(t *testing.T) {
	w := newAccountWorld(t, "costs: after")
	for _, hits := range []uint64{MaxCost + 1, math.MaxUint64} {
		refund := d("meter=a", hits)
		refund.Refund = true
		for name, req := range map[string]Request{
			"check":       {Descriptors: []Descriptor{d("strict=a", 5), d("meter=a", hits)}},
			"reservation": {Descriptors: []Descriptor{d("meter=a", hits)}, Reserves: true},
			"refund":      {Descriptors: []Descriptor{refund}},
		} {
			req.Domain = "api"
			_, err := w.e.Decide(t.Context(), w.now, req)
			if !errors.Is(err, ErrCost) || !strings.Contains(err.Error(), "9007199254 hits") {
				t.Errorf("%s of %d: have %v", name, hits, err)
			}
		}
		reserved := Request{Domain: "api", Descriptors: []Descriptor{d("meter=a")}}
		for _, costs := range [][2]uint64{{1, hits}, {hits, 1}, {hits, hits}} {
			if _, err := Settlement(reserved, costs[0], costs[1]); !errors.Is(err, ErrCost) {
				t.Errorf("settlement of %v: have %v", costs, err)
			}
		}
	}
	w.wantCounted("api|strict=a", 0)
	w.wantCounted("api|meter=a", 0)
	w.want("the largest cost", false, w.decide(1, d("meter=a", MaxCost)))
	w.wantCounted("api|meter=a", int64(MaxCost))
}
