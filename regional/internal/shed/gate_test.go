package shed

import (
	"fmt"
	"testing"
	"time"
)

const ms = time.Millisecond

func TestTwiceTheCapacity(t *testing.T) {
	for _, tt := range []struct {
		bottleneck string
		timeout    time.Duration
	}{{agent, time.Second}, {redis, time.Minute}, {redis, 20 * ms}} {
		t.Run(fmt.Sprint(tt.bottleneck, tt.timeout), func(t *testing.T) {
			runRig(t, tt.bottleneck, func(t *testing.T, r *rig) {
				flood := traffic{queue: r.grpc, kind: Check, timeout: tt.timeout}
				r.offer(&flood, 2*capacity, 3*time.Second)
				r.callers.Wait()
				if flood.admitted < 3*capacity*9/10 || flood.early < 5*flood.late {
					t.Errorf("want the capacity admitted, and most others refused at once; have %+v", flood)
				}
				if r.maxBacklog > 50*ms {
					t.Errorf("the bottleneck had a backlog of %v", r.maxBacklog)
				}
				if have := r.gate.Report(); have.Checks != flood.shed() || have.bottleneck() != tt.bottleneck {
					t.Errorf("%d were shed, and the report is %+v", flood.shed(), have)
				}
				after := traffic{queue: r.grpc, kind: Check, timeout: tt.timeout}
				r.offer(&after, capacity/2, 2*time.Second)
				r.callers.Wait()
				if after.shed() > 0 || r.grpc.Shedding() {
					t.Errorf("it goes on shedding: %+v", after)
				}
			})
		})
	}
}

func TestShortDeadlinesGetShortRounds(t *testing.T) {
	runRig(t, agent, func(t *testing.T, r *rig) {
		r.offer(&traffic{queue: r.grpc, kind: Check, timeout: 20 * ms}, 2*capacity, time.Second)
		time.Sleep(500 * ms)
		r.mu.Lock()
		r.maxBacklog = 0
		r.mu.Unlock()
		r.callers.Wait()
		if r.maxBacklog == 0 || r.maxBacklog > 10*ms {
			t.Errorf("the longest backlog of admitted requests was %v", r.maxBacklog)
		}
	})
}

func TestAPauseOfRedisShedsNothing(t *testing.T) {
	for _, timeout := range []time.Duration{time.Second, 250 * ms, 20 * ms} {
		runRig(t, redis, func(t *testing.T, r *rig) {
			f := traffic{queue: r.grpc, kind: Check, timeout: timeout}
			r.offer(&f, capacity/2, 2*time.Second)
			time.Sleep(time.Second)
			r.setPause(time.Now())
			time.Sleep(250 * ms)
			r.setPause(time.Time{})
			r.callers.Wait()
			if f.shed() > 0 {
				t.Errorf("have %+v", f)
			}
		})
	}
}

func TestOneStallOfTheAgentShedsOnlyTheChecksThatItHasDelayed(t *testing.T) {
	runRig(t, agent, func(t *testing.T, r *rig) {
		f := traffic{queue: r.grpc, kind: Check, timeout: 20 * ms}
		r.offer(&f, capacity/2, 2*time.Second)
		time.Sleep(time.Second)
		r.mu.Lock()
		r.busyUntil = time.Now().Add(60 * ms)
		r.mu.Unlock()
		for range 100 {
			time.Sleep(5 * ms)
			if r.grpc.Shedding() {
				t.Error("the queue sheds")
				break
			}
		}
		r.callers.Wait()
		if delayed := capacity / 2 * 60 / 1000; f.shed() == 0 || f.shed() > delayed {
			t.Errorf("have %+v, want up to %d shed", f, delayed)
		}
	})
}

func TestMoneyIsShedLast(t *testing.T) {
	for _, flooding := range []Kind{Check, Cost, Settlement} {
		runRig(t, redis, func(t *testing.T, r *rig) {
			var all [kinds]traffic
			for kind := range kinds {
				all[kind] = traffic{queue: r.grpc, kind: kind, timeout: time.Second}
				r.offer(&all[kind], capacity/10, 2*time.Second)
			}
			r.offer(&all[flooding], 2*capacity, 2*time.Second)
			r.callers.Wait()
			if all[Settlement].shed() > 0 || (all[Cost].shed() == 0) != (flooding == Check) {
				t.Errorf("in a flood of kind %v: have %+v", flooding, all)
			}
			if have := r.gate.Report().Costs; have != all[Cost].shed() {
				t.Errorf("%d costs were shed, and %d reported", all[Cost].shed(), have)
			}
		})
	}
}

func TestAFloodStaysInItsQueue(t *testing.T) {
	runRig(t, redis, func(t *testing.T, r *rig) {
		flood := traffic{queue: r.http, kind: Check, timeout: time.Minute}
		others := traffic{queue: r.grpc, kind: Check, timeout: 20 * ms}
		r.offer(&flood, 2*capacity, 2*time.Second)
		r.offer(&others, capacity/4, 2*time.Second)
		r.callers.Wait()
		if flood.shed() == 0 || others.shed() > 0 {
			t.Errorf("have %+v and %+v", flood, others)
		}
	})
}

func TestABurstIsNotShed(t *testing.T) {
	for reason, tt := range map[string]struct {
		requests int
		traffic
	}{
		"it drains in time":         {2000, traffic{timeout: time.Minute}},
		"its callers offer to wait": {5000, traffic{timeout: time.Minute, offered: 10 * time.Second}},
		"a client chose a deadline": {250, traffic{timeout: ms}},
	} {
		runRig(t, redis, func(t *testing.T, r *rig) {
			tt.queue = r.http
			tt.kind = Check
			r.offer(&tt.traffic, tt.requests*1000, ms)
			r.callers.Wait()
			if tt.admitted != tt.requests {
				t.Errorf("%s: have %+v", reason, tt)
			}
		})
	}
}

func TestAFullQueueStopsReadingUntilTheGateStops(t *testing.T) {
	runRig(t, redis, func(t *testing.T, r *rig) {
		r.setPause(time.Now())
		f := traffic{queue: r.grpc, kind: Settlement, timeout: time.Minute}
		r.offer(&f, 50_000, 100*ms)
		time.Sleep(200 * ms)
		r.gate.mu.Lock()
		held := r.grpc.held()
		r.gate.mu.Unlock()
		if cfg := r.grpc.cfg; held < cfg.Capacity || held > cfg.Capacity+cfg.PerRound {
			t.Errorf("it holds %d requests in %d places", held, cfg.Capacity)
		}
		r.stop()
		r.callers.Wait()
		if f.admitted != 5000 {
			t.Errorf("have %+v", f)
		}
	})
}
