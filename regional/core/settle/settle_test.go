package settle

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

func TestASettlementCountsOnceThroughStopsAndRetries(t *testing.T) {
	for seed := range uint64(500) {
		r := []*region{newRegion(seed), newCluster(seed)}[seed%2]
		r.loses = 0.7
		agents := []*Settler{r.agent(), r.agent(), r.agent()}
		_, _ = agents[0].Settle(t.Context(), "id", job("a", 5))
		for range 12 {
			switch i := r.rand.IntN(len(agents)); r.rand.IntN(6) {
			case 0:
				_, _ = agents[i].Settle(t.Context(), "id", job("a", 5))
			case 1, 2:
				for _, d := range agents[i].Leave() {
					r.kept[d.ID] = d
				}
			case 3, 4:
				r.offer(t, agents[i])
			default:
				agents[i].Retry(t.Context())
			}
		}
		r.loses = 0
		for _, a := range agents {
			r.offer(t, a)
			a.Retry(t.Context())
		}
		r.wantChargedOnce(t, fmt.Sprint("seed ", seed))
		if len(r.kept) != 0 {
			t.Errorf("seed %d: %d are still kept", seed, len(r.kept))
		}
	}
}

func TestAnAdoptedSettlementIsTheOneThatArrived(t *testing.T) {
	want := job("a", 5)
	want.AnyOrder = true
	want.Accounts = []enforce.Account{}
	d := &want.Descriptors[0]
	d.Refund = true
	d.Sources = []rules.Source{{Key: "job", Form: 1}}
	d.Override, _ = rules.ParseOverride("7/day")

	r := newRegion(1)
	r.loses = 1
	first, second := r.agent(), r.agent()
	first.cfg.Plan = cannotPlan
	if _, err := first.Settle(t.Context(), "id", want); !errors.Is(err, ErrDeferred) {
		t.Fatal(err)
	}
	r.loses = 0
	if err := second.Adopt(first.Leave()); err != nil {
		t.Fatal(err)
	}
	second.Retry(t.Context())
	want.Reserved = 5 * quota.Second // when it has arrived
	if !reflect.DeepEqual(r.applied, []enforce.Request{want}) {
		t.Errorf("have %+v\nwant %+v", r.applied, want)
	}
}

// Agents of different releases must find each other's marks.
func TestTheFormOfMarksStays(t *testing.T) {
	m := newRegion(1).agent().newAttempt(`key "d" "job-7"`, job("seven", 12)).mark
	have := fmt.Sprint(m.Name, " ", m.Value[:contentsLength], " ", len(m.Value))
	if want := "q6ZD7uN5c8r683IN 6GwkBZ 14"; have != want {
		t.Errorf("have %s, want %s", have, want)
	}
}

func FuzzAdopt(f *testing.F) {
	a := newRegion(1).agent().newAttempt("id", job("a", 5))
	f.Add(newHanded(a, &a.req).encode().Body)
	f.Fuzz(func(t *testing.T, body []byte) {
		r := newRegion(1)
		s := r.agent()
		if s.Adopt([]usage.Deferred{{ID: 1, Body: body}}) != nil {
			return
		}
		if s.Retry(t.Context()); s.Waiting() != 0 || len(r.applied) > 1 {
			t.Errorf("%d wait, and %d are settled", s.Waiting(), len(r.applied))
		}
	})
}
