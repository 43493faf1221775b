package uplink

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/core/demand"
)

func TestOnlyTheFirstDemandAfterAReportWakesTheLoop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		changed := make(chan struct{}, 1)
		tracker := demand.New(demand.Config{Wake: changed})
		u := &Uplink{cfg: Config{Changed: changed}, leader: new(leader)}
		deny := func(k quota.Key) { tracker.Observe(demand.Observation{Key: k, Cost: quota.Token}) }
		for _, step := range []struct {
			reason string
			do     func()
			want   time.Duration
		}{
			{"no demand", func() {}, time.Second},
			{"a first key", func() { deny("a") }, 0},
			{"a second key", func() { deny("b") }, time.Second},
			{"a report", func() { tracker.Collect(1) }, time.Second},
			{"the first key again", func() { deny("a") }, 0},
			{"nobody tells the loop", func() { u.cfg.Changed = nil }, 50 * time.Millisecond},
		} {
			step.do()
			began := time.Now()
			u.sleep(t.Context(), 5*quota.Second)
			if have := time.Since(began); have != step.want {
				t.Errorf("%s: it sleeps for %v, want %v", step.reason, have, step.want)
			}
		}
	})
}
