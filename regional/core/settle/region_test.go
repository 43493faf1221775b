package settle

import (
	"context"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
)

// region is a store whose calls and answers can get lost, with what the coordinators keep for it.
type region struct {
	rand  *rand.Rand
	marks map[enforce.Mark]string // by name and partition
	loses float64
	// partitions is how many the store has. Each settlement has keys in those of used.
	partitions int
	used       usage.Set
	failovers  int
	// beforeCall is called before each call of the store, and may be nil.
	beforeCall func()

	now, wall quota.Micros // wall is the clock of copying agents
	kept      map[uint64]usage.Deferred
	// applied has the settlements that have charged the last partition, and charges counts the takes of each.
	applied []enforce.Request
	charges [usage.Shards]int
}

func newRegion(seed uint64) *region {
	return &region{
		rand: rand.New(rand.NewPCG(seed, 6)), marks: map[enforce.Mark]string{}, kept: map[uint64]usage.Deferred{},
		now: 5 * quota.Second, wall: 5 * quota.Second, partitions: 1, used: usage.Only(0),
	}
}

// newCluster returns a region in which a settlement charges three partitions.
func newCluster(seed uint64) *region {
	r := newRegion(seed)
	r.partitions = 3
	r.used = usage.Only(0) | usage.Only(1) | usage.Only(2)
	return r
}

// call runs a step of the store, unless the call is lost. It returns an error if the call or its answer is.
func (r *region) call(step func()) error {
	if r.beforeCall != nil {
		r.beforeCall()
	}
	lost := r.rand.Float64() < r.loses
	if !lost || r.rand.IntN(2) == 0 {
		step()
	}
	if lost {
		return enforce.ErrStoreDown
	}
	return nil
}

// write stores a mark unless there is one, and returns the value that was there.
func (r *region) write(m enforce.Mark) (found string) {
	place := enforce.Mark{Name: m.Name, Partition: m.Partition}
	found = r.marks[place]
	if found == "" {
		r.marks[place] = m.Value
	}
	return found
}

func (r *region) Partitions() int { return r.partitions }

func (r *region) Mark(_ context.Context, marks []enforce.Mark) (first []string, err error) {
	err = r.call(func() {
		for _, m := range marks {
			r.write(m)
			first = append(first, r.write(m))
		}
	})
	return first, err
}

// failOver replaces the store by one without marks. The amounts survive.
func (r *region) failOver() {
	clear(r.marks)
	r.failovers++
}

func (r *region) incarnation() string { return strconv.Itoa(r.failovers) }

type plan struct {
	r           *region
	req         enforce.Request
	incarnation string
}

func (p plan) Incarnation() string                  { return p.incarnation }
func (p plan) Partitions() usage.Set                { return p.r.used }
func (plan) End(context.Context, *enforce.Decision) {}

func (p plan) Take(_ context.Context, partition int, m enforce.Mark) (res enforce.TakeResult, err error) {
	r := p.r
	err = r.call(func() {
		res.Marked = r.write(m)
		res.Admitted = res.Marked == ""
		if !res.Admitted {
			return
		}
		r.charges[partition]++
		if partition == r.partitions-1 {
			r.applied = append(r.applied, p.req)
		}
	})
	if err == nil {
		return res, nil
	}
	var net []quota.Tokens
	if res.Admitted {
		net = []quota.Tokens{1}
	}
	charged := func(context.Context) ([]quota.Tokens, error) { return net, r.call(func() {}) }
	return enforce.TakeResult{Strays: []allowance.Stray{{Charged: charged}}}, err
}

// cannotPlan is Config.Plan for an agent whose calls never reach the store.
func cannotPlan(enforce.Request, int) (Plan, error) { return nil, enforce.ErrStoreDown }

func (r *region) agent() *Settler {
	clock := func() quota.Micros { return r.now }
	return New(Config{
		Marks: r, Now: clock, Wall: clock, Rand: r.rand.Uint64, Count: func(string) {}, Wake: func() {},
		Incarnation: r.incarnation, StoreIsDown: func() bool { return r.loses == 1 }, Agents: func() int { return 3 },
		Finished: func(id uint64) { delete(r.kept, id) },
		Plan: func(req enforce.Request, _ int) (Plan, error) {
			return plan{r, req, r.incarnation()}, nil
		},
		Apply: func(_ context.Context, req enforce.Request) (enforce.Decision, error) {
			r.applied = append(r.applied, req)
			return enforce.Decision{}, nil
		},
		Resolve: func(ctx context.Context, s allowance.Stray) (bool, error) {
			net, err := s.Charged(ctx)
			return net != nil, err
		},
		Release: func(allowance.Stray) {},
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

func (r *region) wantChargedOnce(t *testing.T, when string) {
	t.Helper()
	for partition := range r.used.Each() {
		if n := r.charges[partition]; n != 1 {
			t.Errorf("%s: partition %d is charged %d times", when, partition, n)
		}
	}
}

func job(name string, hits uint64) enforce.Request {
	d := enforce.Descriptor{Entries: []rules.Entry{{Key: "job", Value: name}}, Hits: &hits}
	return enforce.Request{Domain: "d", Settle: true, Descriptors: []enforce.Descriptor{d}}
}
