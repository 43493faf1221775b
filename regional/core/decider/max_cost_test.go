package decider

import (
	"errors"
	"math"
	"strings"
	"testing"

	"github.com/quorate/quorate/regional/enforce"
)

func TestACostThatDoesNotFitIsRefusedAndChargesNothing(t *testing.T) {
	w := newAccountWorld(t, "costs: after")
	for _, hits := range []uint64{enforce.MaxCost + 1, math.MaxUint64} {
		refund := d("meter=a", hits)
		refund.Refund = true
		for name, req := range map[string]enforce.Request{
			"check":       {Descriptors: []enforce.Descriptor{d("strict=a", 5), d("meter=a", hits)}},
			"reservation": {Descriptors: []enforce.Descriptor{d("meter=a", hits)}, Reserves: true},
			"refund":      {Descriptors: []enforce.Descriptor{refund}},
		} {
			req.Domain = "api"
			_, err := w.e.Decide(t.Context(), w.now, req)
			if !errors.Is(err, enforce.ErrCost) || !strings.Contains(err.Error(), "9007199254 hits") {
				t.Errorf("%s of %d: have %v", name, hits, err)
			}
		}
		reserved := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("meter=a")}}
		for _, costs := range [][2]uint64{{1, hits}, {hits, 1}, {hits, hits}} {
			if _, err := enforce.Settlement(reserved, costs[0], costs[1]); !errors.Is(err, enforce.ErrCost) {
				t.Errorf("settlement of %v: have %v", costs, err)
			}
		}
	}
	w.wantCounted("api|strict=a", 0)
	w.wantCounted("api|meter=a", 0)
	w.want("the largest cost", false, w.decide(1, d("meter=a", enforce.MaxCost)))
	w.wantCounted("api|meter=a", int64(enforce.MaxCost))
}
