package settle

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// region is a store whose calls and answers can get lost, with what the coordinators keep for it.
type region struct {
	rand    *rand.Rand
	marks   map[string]string
	loses   float64
	wall    quota.Micros // the clock of copying agents
	kept    map[uint64]usage.Deferred
	applied []enforce.Request
}

func newRegion(seed uint64) *region {
	return &region{
		rand: rand.New(rand.NewPCG(seed, 6)), marks: map[string]string{}, kept: map[uint64]usage.Deferred{},
		wall: 5 * quota.Second,
	}
}

func (r *region) Mark(_ context.Context, name, value string) (string, error) {
	lost := r.rand.Float64() < r.loses
	if _, has := r.marks[name]; !has && (!lost || r.rand.IntN(2) == 0) {
		r.marks[name] = value
	}
	if lost {
		return "", enforce.ErrStoreDown
	}
	return r.marks[name], nil
}

func (r *region) agent() *Settler {
	clock := func() quota.Micros { return 5 * quota.Second }
	return New(Config{
		Marks: r, Now: clock, Wall: clock, Rand: r.rand.Uint64, Count: func(string) {}, Wake: func() {},
		Finished: func(id uint64) { delete(r.kept, id) },
		Apply: func(_ context.Context, req enforce.Request) (enforce.Decision, error) {
			r.applied = append(r.applied, req)
			return enforce.Decision{}, nil
		},
	})
}

func (r *region) offer(t *testing.T, to *Settler) {
	t.Helper()
	for _, d := range r.kept {
		if err := to.Adopt([]usage.Deferred{d}); err != nil {
			t.Fatal(err)
		}
	}
}

func job(name string, hits uint64) enforce.Request {
	d := enforce.Descriptor{Entries: []rules.Entry{{Key: "job", Value: name}}, Hits: &hits}
	return enforce.Request{Domain: "d", Settle: true, Descriptors: []enforce.Descriptor{d}}
}

func TestASettlementCountsOnceThroughStopsAndRetries(t *testing.T) {
	for seed := range uint64(500) {
		r := newRegion(seed)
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
		if len(r.applied) != 1 || len(r.kept) != 0 {
			t.Errorf("seed %d: it is settled %d times, and %d are still kept", seed, len(r.applied), len(r.kept))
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
	m := newRegion(1).agent().newAttempt(nil, `key "d" "job-7"`, job("seven", 12)).marks[0]
	have := fmt.Sprint(m.Name, " ", m.Value[:contentsLength], " ", len(m.Value))
	if want := "q6ZD7uN5c8r683IN 6GwkBZ 14"; have != want {
		t.Errorf("have %s, want %s", have, want)
	}
}

func FuzzAdopt(f *testing.F) {
	a := newRegion(1).agent().newAttempt(nil, "id", job("a", 5))
	f.Add(newHanded(a.marks, &a.req).encode().Body)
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
