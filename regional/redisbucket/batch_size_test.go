package redisbucket

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestBatchesFollowWhatTheServerAnswersQuickly(t *testing.T) {
	const ms, us = time.Millisecond, time.Microsecond
	for _, tt := range []struct {
		reason           string
		roundTrip, each  time.Duration
		minSize, maxSize int
	}{
		{"a hot key costs next to nothing", 200 * us, 0, maxBatch, maxBatch},
		{"budgets", 200 * us, 60 * us, 60, 130},
		{"a server short of CPU", 200 * us, ms, minBatch, 3 * minBatch},
		{"distance is no saturation", 20 * ms, 10 * us, 500, maxBatch},
		{"a server that other agents saturate", 100 * ms, 60 * us, minBatch, minBatch},
	} {
		var p batchSizer
		for range 200 {
			p.flushed(p.size(), tt.roundTrip+time.Duration(p.size())*tt.each, false)
		}
		if have := p.size(); have < tt.minSize || have > tt.maxSize {
			t.Errorf("%s: want batches of %d to %d, have %d", tt.reason, tt.minSize, tt.maxSize, have)
		}
	}
}

func TestAPauseLeavesTheBatchSize(t *testing.T) {
	var p batchSizer
	p.flushed(5, 240*time.Millisecond, false)
	if p.size() != restingBatch {
		t.Errorf("have %d", p.size())
	}
}

func TestOnlyCallersWhoStillWaitUseHeadroom(t *testing.T) {
	t.Parallel()
	s, st, release := held(t, redistest.Run(t))
	defer release()
	ctx, giveUp := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	for range 10 {
		wg.Go(func() { s.Take(ctx, of(st, ask("k", 1, full(per(0, day, 10))))) })
	}
	eventually(t, "ten takes wait for a server that has stalled", func() bool {
		headroom, stalled := s.Room(maxBatch)
		return headroom == restingBatch-10 && stalled > 0
	})
	giveUp()
	wg.Wait()
	if headroom, _ := s.Room(maxBatch); headroom != restingBatch {
		t.Errorf("want room for %d, have %d", restingBatch, headroom)
	}
}

func TestAServerThatIsDownIsNotSaturated(t *testing.T) {
	t.Parallel()
	r := redistest.Run(t)
	s := openAt(t, r.URL(), nil)
	st := connected(t, s)
	succeed(t, r.Stop())
	s.Take(t.Context(), of(st, ask("k", 1, full(per(0, day, 10)))))
	eventually(t, "there is room for all", func() bool {
		headroom, _ := s.Room(maxBatch)
		return headroom == maxBatch
	})
}

// flood models equal agents that keep their batches full, on a server that takes 100 µs for a request, 70 of them in
// scripts. It returns the duration of the last flush.
func (p *batchSizer) flood(agents int, delay time.Duration) (took time.Duration) {
	for i := range 200 {
		size := p.size()
		own := time.Duration(size) * 100 * time.Microsecond
		all := time.Duration(agents) * own
		took = max(delay+own, all)
		probes := i%8 == 0 && p.needsProbe(size, took)
		p.flushed(size, took, false)
		if probes {
			p.probed(serverLoad{utilization: 0.7 * float64(all) / float64(took), latency: took - own}, size)
		}
	}
	return took
}

func TestASlowNetworkIsNotSaturation(t *testing.T) {
	const ms = time.Millisecond
	for _, delay := range []time.Duration{40 * ms, 80 * ms, 120 * ms} {
		var p batchSizer
		took := p.flood(1, delay)
		if rate := float64(p.size()) / took.Seconds(); rate < 3500 {
			t.Errorf("with a delay of %v, an agent decides %.0f checks a second", delay, rate)
		}
		if took := p.flood(20, 0); took > 80*ms {
			t.Errorf("after a delay of %v, twenty agents saturate the server, and a flush takes %v", delay, took)
		}
	}
}

func TestJitterOfASlowNetworkLeavesTheBatchSize(t *testing.T) {
	for utilization, want := range map[float64]int{0.05: restingBatch, 0.8: restingBatch * 3 / 4} {
		var p batchSizer
		p.probed(serverLoad{utilization: utilization, latency: 80 * time.Millisecond}, p.size())
		p.flushed(p.size(), 200*time.Millisecond, false)
		if p.size() != want {
			t.Errorf("at a utilization of %v: want %d, have %d", utilization, want, p.size())
		}
	}
}

func TestASlowFlushMeasuresTheNetworkDelay(t *testing.T) {
	t.Parallel()
	const delay = 80 * time.Millisecond
	link := newProxy(t, redistest.Run(t).Addr())
	s := openAt(t, link.url(), nil)
	st := connected(t, s)
	if s.Shards().Idle() {
		t.Error("the server counts as idle before any probe")
	}
	link.delay.Store(int64(delay))
	eventually(t, "a probe finds the server idle", func() bool {
		var wg sync.WaitGroup
		for range 2 * minBatch {
			wg.Go(func() { s.Take(t.Context(), of(st, ask("k", 1, full(per(0, day, 10))))) })
		}
		wg.Wait()
		return s.Shards().Idle()
	})
	s.flushes.Wait()
	if have := s.queues[0].sizer.latencyTarget(); have < 3*delay/2 {
		t.Errorf("a flush may take only %v", have)
	}
}

func TestScriptTimeIsParsed(t *testing.T) {
	for info, want := range map[string]time.Duration{
		"cmdstat_get:calls=1,usec=7\r\ncmdstat_evalsha:calls=4,usec=360,usec_per_call=90.00\r\n": 360 * time.Microsecond,
		"cmdstat_evalsha:calls=4,usec_per_call=90.00":                                            0,
		"# Commandstats\r\n": 0,
	} {
		if have, err := parseScriptTime(info); have != want || (err != nil) != (want == 0) {
			t.Errorf("%q: want %v, have %v, %v", info, want, have, err)
		}
	}
}

func TestEachShardHasItsOwnHeadroomAndLoad(t *testing.T) {
	t.Parallel()
	s := openAt(t, redistest.RunCluster(t, 3, false).URL(), nil)
	connected(t, s)
	s.queueOf(7).waiting = restingBatch
	all := s.Shards()
	for partition, want := range map[int]int{7: 0, 8: 0, 40: restingBatch} {
		shard := all.Of(in(partition, 1)[0])
		if have, _ := all.Headroom(shard, maxBatch); have != want || !all.Exists(shard) {
			t.Errorf("partition %d: want headroom for %d, have %d", partition, want, have)
		}
	}
	if have, _ := s.Room(maxBatch); have != restingBatch {
		t.Errorf("one full shard leaves the agent headroom for %d", have)
	}
	if _, err := s.measureLoad(t.Context(), 40); err != nil {
		t.Error(err)
	}
}
