package quoratetest

import (
	"context"
	"flag"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/nodetest"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional"
)

var recalled = flag.Int("keys", 100_000, "BenchmarkRecall: keys that one region uses alone")

// BenchmarkRecall measures what failed regions cost the others. The region us uses the standing shares of all regions for
// many busy keys. Then ap is cut off, and the store of eu stops. So us has to give their shares back before these
// wake. The benchmark fails if us or sa, which are healthy, lose their session or their leases.
//
//	go test -run - -bench Recall -benchtime 1x ./deployments/quoratetest
func BenchmarkRecall(b *testing.B) {
	for b.Loop() {
		c, err := Start(b.Context(), Config{
			Regions: []RegionConfig{{Name: "ap"}, {Name: "eu"}, {Name: "sa"}, {Name: "us"}},
			Rules:   "domain: bench\ndescriptors:\n  - {key: user, rate_limit: {unit: hour, requests_per_unit: 100}}\n",
		})
		if err != nil {
			b.Fatal(err)
		}
		recall{b, c}.run()
	}
}

type recall struct {
	*testing.B
	cluster *Cluster
}

func (r recall) run() {
	defer r.cluster.Close() //nolint:errcheck // the measurement is over
	r.useAllShares()
	var busy sync.WaitGroup
	defer busy.Wait()
	ctx, stop := context.WithCancel(r.Context())
	defer stop()
	busy.Go(func() { r.keepBusy(ctx) })
	time.Sleep(requestEvery)

	sessions := map[string]quota.SessionID{"sa": r.session("sa"), "us": r.session("us")}
	began := time.Now()
	r.cluster.Region("ap").Cut(true)
	r.cluster.Region("eu").StopRedis(true)
	most, took, timing := 0, time.Duration(0), quota.DefaultTiming()
	for ; time.Since(began) < timing.WakeAfter+timing.TTL; time.Sleep(100 * time.Millisecond) {
		for region, want := range sessions {
			if have := r.session(region); have != want || have == 0 {
				r.Fatalf("after %v, %s uses the leases of session %d, and not of %d", time.Since(began), region, have, want)
			}
		}
		r.read(func(l *ledger.Ledger) {
			if n := l.Overdrawn(); n > 0 {
				most, took = max(most, n), time.Since(began)
			}
		})
	}
	if most == 0 {
		r.Fatal("no share was recalled")
	}
	if took >= timing.WakeAfter {
		r.Fatalf("the recall was not over after %v, when the shares wake", timing.WakeAfter)
	}
	r.ReportMetric(float64(most), "recalls")
	r.ReportMetric(took.Seconds(), "s/recall") // since the failures
}

// useAllShares lets each user ask us for more than it has without the shares of ap and eu.
func (r recall) useAllShares() {
	const callers = 256
	var all sync.WaitGroup
	for first := range callers {
		all.Go(func() {
			for user := first; user < *recalled; user += callers {
				r.ask(user, 80)
			}
		})
	}
	all.Wait()
}

const requestEvery = 10 * time.Second

// keepBusy lets each user make a request every requestEvery, until ctx ends.
func (r recall) keepBusy(ctx context.Context) {
	const steps = 100
	tick := time.NewTicker(requestEvery / steps)
	defer tick.Stop()
	var all sync.WaitGroup
	defer all.Wait()
	for step := 0; ctx.Err() == nil; step++ {
		for user := step % steps; user < *recalled; user += steps {
			all.Go(func() { r.ask(user, 1) }) // it may wait for a lease
		}
		<-tick.C
	}
}

func (r recall) ask(user, cost int) {
	l, err := r.cluster.Region("us").Agent.Limiter("bench", regional.Entry{Key: "user", Value: strconv.Itoa(user)})
	if err == nil {
		_, err = l.AllowN(r.Context(), cost)
	}
	if err != nil {
		r.Error(err)
	}
}

// session returns the session whose leases a region may use now, 0 for none.
func (r recall) session(region string) quota.SessionID {
	s, err := r.cluster.Region(region).store.State(r.Context())
	if err != nil {
		r.Fatal(err)
	}
	if s.Now >= min(s.Deadline, s.Trust) {
		return 0
	}
	return s.Session
}

func (r recall) read(f func(l *ledger.Ledger)) {
	if err := r.cluster.backend().Read(r.Context(), func(v nodetest.View) { f(v.Ledger) }); err != nil {
		r.Fatal(err)
	}
}
