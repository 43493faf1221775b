package decider

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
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

const billion = 1_000_000_000

func TestDescriptorsOfOneKeyAreBoundedTogether(t *testing.T) {
	w := newAccountWorld(t, "costs: after")
	for _, kind := range accountKinds {
		twice := []enforce.Descriptor{d(kind + "=b"), d(kind + "=b")}
		refund := d(kind+"=a", 5*billion)
		refund.Refund = true
		for name, req := range map[string]enforce.Request{
			"check":      {Domain: "api", Descriptors: []enforce.Descriptor{d(kind+"=a", 5*billion), d(kind+"=a", 5*billion)}},
			"refund":     {Domain: "api", Descriptors: []enforce.Descriptor{refund, refund}},
			"settlement": w.reserve(1, 5*billion, twice...),
		} {
			_, err := w.e.Decide(t.Context(), w.now, req)
			if !errors.Is(err, enforce.ErrCost) || !strings.Contains(err.Error(), "add up to 10000000000") {
				t.Errorf("%s, %s: have %v", kind, name, err)
			}
		}
		w.wantCounted(keyOfKind(kind), 0)
	}
	w.want("two keys", false, w.decide(1, d("meter=a", 5*billion), d("meter=c", 5*billion)))
	w.wantCounted("api|meter=c", 5*billion)
}

func TestServedUsageIsCountedBeyondTheLargestAmount(t *testing.T) {
	const overage = `
  - {key: pro, rate_limit: {unit: month, requests_per_unit: 1000, quota: {overage: true}}}
  - {key: localpro, rate_limit: {unit: month, requests_per_unit: 1, quota: {overage: true, enforcement: local_first}}}
`
	settle := func(w *budgetWorld, kind string) {
		req, _ := enforce.Settlement(enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d(kind + "=a")}},
			0, 4*billion)
		w.mustAdmit(req)
	}
	report := func(w *budgetWorld, kind string) { w.decide(4*billion, d(kind+"=a")) }
	for _, kind := range append([]string{"pro", "localpro", "credit", "localcredit"}, accountKinds...) {
		for way, charge := range map[string]func(*budgetWorld, string){"settled": settle, "reported": report} {
			for _, storeErr := range []error{nil, enforce.ErrStoreDown} {
				t.Run(fmt.Sprint(kind, " ", way, " ", storeErr), func(t *testing.T) {
					w := newWorldOf(t, "costs: after"+accountRules+overage)
					for range 3 { // so that the sum is beyond it in one batch, and in the hint
						w.fail = storeErr
						for range 5 {
							charge(w, kind)
						}
						w.fail = nil
						w.reporter.Nudge(usage.All)
						w.book()
					}
					// A bucket has refilled a fraction of a token.
					have := w.books.Usage(keyOfKind(kind)).Period().TotalCharged().Add(quota.Token - 1)
					if hits := have.Tokens.Floor() + have.Carry; hits != 60*billion {
						t.Errorf("have %d, want 60 billion", hits)
					}
				})
			}
		}
	}
}
