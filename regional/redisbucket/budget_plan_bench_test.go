package redisbucket

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
)

// planLoad is a kind of traffic under a rate limit and a monthly budget.
type planLoad struct {
	name string
	// batch is how many requests share a call.
	batch int
	// skewed draws customers by Zipf's law, and reserves settles each request below its estimate.
	strict, skewed, reserves bool
	terms                    usage.Terms
}

const (
	planRequests  = 2000 // between two rounds
	planCustomers = 20_000
	planLimit     = 1_000_000 * quota.Token
)

// BenchmarkPlan is one second of a busy region: its checks, and the round that books them. It reports Redis's CPU time
// for a request, by phase.
func BenchmarkPlan(b *testing.B) {
	for _, load := range []planLoad{
		{name: "local-first", batch: 25},
		{name: "small-calls", batch: 2},
		{name: "skewed", batch: 25, skewed: true},
		{name: "strict", batch: 25, strict: true},
		{name: "records", batch: 25, terms: usage.Terms{Own: true, Limit: planLimit, Burst: planLimit}},
		{name: "reservations", batch: 25, reserves: true},
	} {
		b.Run(load.name, func(b *testing.B) {
			r := newPlanRegion(b, load)
			seconds := map[string]float64{}
			measure := func(phase string, run func()) {
				before := redisCPU(b)
				run()
				seconds[phase] += redisCPU(b) - before
			}
			for b.Loop() {
				var batches []usage.Batch
				measure("take", r.serve)
				measure("seal", func() { batches = sealAll(b, r.store.budgets) })
				measure("apply", func() { r.answer(batches) })
			}
			for phase, sum := range seconds {
				b.ReportMetric(sum*1e6/float64(b.N*planRequests), phase+"_us/request")
			}
		})
	}
}

// planRegion plays the agent and the leader for a store.
type planRegion struct {
	planLoad
	b        *testing.B
	store    *Store
	state    bucket.State
	flusher  flusher
	customer func() uint64
	writeIDs uint64
	// used is what the leader has booked in the period that ends at periodEnd.
	used      map[quota.Key]quota.Tokens
	periodEnd quota.Micros
}

// newPlanRegion returns a region in which every second customer has a hint.
func newPlanRegion(b *testing.B, load planLoad) *planRegion {
	r := &planRegion{planLoad: load, b: b, store: openAt(b, shared.URL(), nil)}
	r.state = state(b, r.store)
	r.used = map[quota.Key]quota.Tokens{}
	r.periodEnd = quota.Micros(time.Now().UnixMicro()) + day
	rng := rand.New(rand.NewPCG(1, 1))
	r.customer = func() uint64 { return rng.Uint64N(planCustomers) }
	if load.skewed {
		r.customer = rand.NewZipf(rng, 1.1, 1, planCustomers-1).Uint64
	}
	batches := sealAll(b, r.store.budgets)
	for i := range uint64(planCustomers / 2) {
		k := planKey(2*i, "month")
		batch := &batches[usage.ShardOf(k)]
		batch.Entries = append(batch.Entries, usage.Entry{Key: k})
	}
	r.answer(batches)
	r.serve() // the first batch after a break gets all its hints
	r.answer(sealAll(b, r.store.budgets))
	r.flusher = flusher{}
	return r
}

func planKey(customer uint64, unit string) quota.Key {
	return quota.Key(fmt.Sprintf("api|customer=%d#%s", customer, unit))
}

func (r *planRegion) serve() {
	customers := make([]uint64, r.batch)
	for range planRequests / r.batch {
		for i := range customers {
			customers[i] = r.customer()
		}
		a := spend("", 2*quota.Token)
		a.Limit = planLimit
		a.MaxUsed = planLimit
		a.LocalFirst = !r.strict
		a.Made = quota.Micros(time.Now().UnixMicro())
		a.MayLog = !r.reserves
		a.Fallback.WindowEnd = r.periodEnd
		r.call(customers, a)
		if r.reserves {
			a.Cost = -quota.Token
			a.Need = 0
			a.Purpose = usage.Adjustment
			r.call(customers, a)
		}
	}
}

// call makes one script call, with an ask like a for each customer.
func (r *planRegion) call(customers []uint64, a usage.Check) {
	share := full(per(60_000, minute, 60_000))
	share.Whole = true
	var groups []*group
	lastGroup := map[uint64]*group{}
	for _, customer := range customers {
		a.Key = planKey(customer, "month")
		a.Made++
		if r.reserves {
			r.writeIDs++
			a.WriteID = usage.WriteID{Series: 1 << 63, Number: r.writeIDs}
		}
		t := both(r.state, ask(planKey(customer, "minute"), 1, share), a)
		if a.Purpose.IsFollowUp() {
			t.Asks = nil
		}
		g := lastGroup[customer]
		if g == nil || !g.fits(&t) {
			g = r.store.newGroup(r.store.destinationOf(&t), &t)
			g.identity = customer
			lastGroup[customer] = g
			groups = append(groups, g)
		}
		g.waiters = append(g.waiters, r.store.newWaiter(nil, g.partition, &t))
	}
	r.flusher.flush(r.store, groups)
	if first := groups[0].waiters[0]; !first.admitted() {
		r.b.Fatal("a request is denied: ", first.err)
	}
}

func (r *planRegion) answer(batches []usage.Batch) {
	answers := answersWithHints(batches)
	for i := range answers {
		a := &answers[i]
		a.Mark = usage.Mark{At: quota.Micros(time.Now().UnixMicro()), Classes: []uint32{usage.ClassID("c")}}
		if batches[i].Prev == 0 {
			a.Last = 2 // a break, which brings the table
			a.Table.Defaults = []usage.Allowance{{Name: "c", Tokens: planLimit / 30}}
		}
		lasts := r.periodEnd - a.Mark.At
		for j, e := range batches[i].Entries {
			r.used[e.Key] += e.Net
			a.Hints[j] = usage.Hint{Key: e.Key, Used: r.used[e.Key], Lasts: lasts, Next: lasts, Terms: r.terms}
		}
	}
	repeat(r.b, func() error { return r.store.budgets.Apply(r.b.Context(), answers) })
}
