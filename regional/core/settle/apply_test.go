package settle

import (
	"errors"
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
)

var bothKindsOfID = []string{ReservationID("7", false), ReservationID("7", true)}

func TestARetryCompletesWhatAKilledAgentHasBegun(t *testing.T) {
	for _, id := range bothKindsOfID {
		for calls := range 5 {
			r := newCluster(1)
			left := calls
			r.beforeCall = func() {
				left--
				if left < 0 {
					panic("killed")
				}
			}
			func() {
				defer func() { _ = recover() }()
				_, _ = r.agent().Settle(t.Context(), id, budgetRefund())
			}()
			r.beforeCall = nil
			_, _ = r.agent().Settle(t.Context(), id, budgetRefund())
			r.wantChargedOnce(t, fmt.Sprintf("%s, killed after %d calls", id, calls))

			if _, err := r.agent().Settle(t.Context(), id, budgetRefund()); !errors.Is(err, ErrRepeated) {
				t.Errorf("%s, for a third time: have %v", id, err)
			}
		}
	}
}

// The second attempt has other numbers, and so keys in other partitions.
func TestAnIDIsUsedUpInAllPartitions(t *testing.T) {
	for _, id := range bothKindsOfID {
		for _, first := range []usage.Set{0, usage.Only(0), usage.Only(1), usage.Only(2)} {
			r := newCluster(1)
			all := r.used
			r.used = first
			if _, err := r.agent().Settle(t.Context(), id, budgetRefund()); err != nil {
				t.Fatal(err)
			}
			before := r.charges
			r.used = all &^ first
			other := budgetRefund()
			*other.Descriptors[0].Hits++
			if _, err := r.agent().Settle(t.Context(), id, other); !errors.Is(err, ErrDifferent) || r.charges != before {
				t.Errorf("%s after partitions %b: have %v and the charges %v", id, first, err, r.charges[:3])
			}
		}
	}
}

func TestAnEditThatMovesABudgetRepeatsNoSettlement(t *testing.T) {
	r := newCluster(1)
	r.used = usage.Only(0)
	_, _ = r.agent().Settle(t.Context(), "key", job("a", 5))
	r.used = usage.Only(1)
	if _, err := r.agent().Settle(t.Context(), "key", job("a", 5)); !errors.Is(err, ErrRepeated) || r.charges[1] > 0 {
		t.Errorf("have %v and the charges %v", err, r.charges[:3])
	}
}

// claimAs13 is what an agent of 0.13.0 does before it applies a settlement. It reports whether it has won all marks.
func (r *region) claimAs13(marks ...mark) bool {
	for _, m := range marks {
		found := r.write(enforce.Mark{Name: m.Name, Value: m.Value, Partition: enforce.SharedMark})
		if found != "" && found != m.Value {
			return false
		}
	}
	return true
}

func TestTheMarkOfThePreviousReleaseEndsASettlement(t *testing.T) {
	r := newRegion(1)
	s := r.agent()
	a := s.newAttempt("id", budgetRefund())
	r.write(enforce.Mark{Name: a.mark.Name, Value: a.mark.Value + "+", Partition: enforce.SharedMark})
	if outcome, err := s.apply(t.Context(), a, new(enforce.Decision)); outcome != own {
		t.Errorf("the same attempt is %s: %v", outcome, err)
	}
	if _, err := s.Settle(t.Context(), "id", budgetRefund()); !errors.Is(err, ErrRepeated) {
		t.Errorf("a repeat gets %v", err)
	}
	if len(r.applied) > 0 {
		t.Errorf("it was applied %d times more", len(r.applied))
	}
}

func TestAStoredHandoverOfAnOldReleaseCountsOnce(t *testing.T) {
	for _, newStore := range []func(uint64) *region{newRegion, newCluster} {
		for _, isAdoptedBy13 := range []bool{false, true} {
			r := newStore(1)
			s := r.agent()
			a := s.newAttempt("id", budgetRefund())
			h := newHanded(a, &a.req)
			h.IsOneStep = false
			r.claimAs13(a.mark) // its answer was lost
			rival := s.newAdoption(h, a.req).mark
			if isAdoptedBy13 {
				r.claimAs13(rival)
			}
			for range 2 {
				adopter := r.agent()
				if err := adopter.Adopt([]usage.Deferred{h.encode()}); err != nil {
					t.Fatal(err)
				}
				adopter.Retry(t.Context())
			}
			if !r.claimAs13(rival) {
				r.wantChargedOnce(t, "after the handover")
			} else if !isAdoptedBy13 || len(r.applied) > 0 {
				t.Errorf("%d partitions: 0.13.0 applies it, and so have %d others", r.partitions, len(r.applied))
			}
		}
	}
}
