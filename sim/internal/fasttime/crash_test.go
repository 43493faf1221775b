package fasttime

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/nodetest"
)

// The leader crashes, with default timeouts. The two other nodes are 240 ms apart, and up to 320 ms from a region.
// That is farther than real regions are, which makes up for the TLS handshakes that this network lacks.
//
// FASTTIME_FOR=1h plays more crashes.
func TestLeasesOutlastACrashOfTheLeader(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		reason    string
		perSecond float64
	}{
		{"regions with requests", 2},
		{"idle regions", 0},
	} {
		t.Run(tt.reason, func(t *testing.T) {
			p := newPlan(t)
			crashes := int(length(t, "FASTTIME_FOR", 20*crashEvery) / crashEvery)
			run(t, document(10, "standing"), func(w *world) {
				for _, name := range all {
					w.load(name, tt.perSecond)
				}
				var elections, margins []time.Duration
				for range crashes {
					w.spread(ledFromUS)
					time.Sleep(p.between(time.Second, 3*time.Second))
					election, margin := w.crashLeader()
					elections = append(elections, election)
					margins = append(margins, margin)
					w.within(time.Minute, "all agents are connected", w.connected)
				}
				slices.Sort(elections)
				slices.Sort(margins)
				expired, _ := slices.BinarySearch(margins, time.Millisecond)
				t.Logf("%d crashes: a leader serves after %v (median), %v at most; leases have %v left (median), %v at least",
					crashes, elections[crashes/2], elections[crashes-1], margins[crashes/2], margins[0])
				if expired > crashes/20 {
					t.Errorf("leases expired in %d of %d crashes", expired, crashes)
				}
				w.bound(capacity(10, 10), 0)
			})
		})
	}
}

// crashEvery is about how long a crash and the restart take.
const crashEvery = 20 * time.Second

// crashLeader kills the leader, and restarts it when every old lease was renewed or has expired. It returns how long no
// leader served, and the least time that a region's leases had left.
func (w *world) crashLeader() (election, margin time.Duration) {
	victim := w.leader()
	crashed := time.Now()
	dead := make(chan struct{})
	go func() {
		defer close(dead)
		w.kill(victim)
		w.isolate(victim, true) // connections to it time out, which is slower than a refusal
	}()
	margin = time.Hour
	for election == 0 || time.Since(crashed) < 11*time.Second {
		time.Sleep(50 * ms)
		for _, r := range w.regions {
			margin = min(margin, r.redis.left())
		}
		led := slices.ContainsFunc(w.nodes, func(n *node) bool { return n != victim && n.serves() })
		if led && election == 0 {
			election = time.Since(crashed)
		}
		if time.Since(crashed) > time.Minute {
			w.t.Fatal("no leader is elected")
		}
	}
	<-dead
	w.isolate(victim, false)
	missed := nodetest.Of(w.leader().node).Status().Applied
	w.start(victim)
	w.within(time.Minute, "the node catches up", func() error {
		if have := nodetest.Of(victim.node).Status().Applied; have < missed {
			return fmt.Errorf("it has applied %d of %d entries", have, missed)
		}
		return nil
	})
	return election, margin
}
