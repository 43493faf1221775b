//go:build budgets

package budgets

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// drill is an application with the Redis of its site.
type drill struct {
	*application
	store     *redistest.Server
	storeLink *netproxy.Link
}

type drillCase struct {
	name string
	play func(*drill)
}

// The cases of a group share a site, and run in turn.
var drillGroups = map[string][]drillCase{
	"failover": {
		{"retry", (*drill).settleAtBothAgents},
		{"kill-idle", (*drill).killIdleAgent},
		{"kill-busy", (*drill).killBusyAgent},
		{"kill-between", (*drill).killAfterMarks},
	},
	"one-agent": {
		{"kill-only", (*drill).killOnlyAgent},
		{"stall", (*drill).stallOnlyAgent},
		{"kill-deferred", (*drill).killWithDeferredSettlements},
	},
	"data-loss": {
		{"redis-lost", (*drill).loseRedisUnderLoad},
		{"restore", (*drill).restoreWithOpenReservations},
		{"retry-lost", (*drill).repeatWithoutMarks},
	},
}

// TestSettlementsNeverOverbill lets agents, Redis and the coordinator fail between reservations and their settlements.
// The budgets and the meters must equal the application's own count, except for the calls that a case excuses.
func TestSettlementsNeverOverbill(t *testing.T) {
	t.Parallel()
	var groups sync.WaitGroup
	for name, cases := range drillGroups {
		groups.Go(func() { t.Run(name, func(t *testing.T) { playDrills(t, cases) }) })
	}
	groups.Wait()
}

func playDrills(t *testing.T, cases []drillCase) {
	d := &drill{store: redistest.Run(t)}
	d.storeLink = harness.Link(t, d.store.Addr(), 0)
	s := startSite(t, meteredRules, "redis://"+d.storeLink.Addr(), []string{harness.PatientRedis}, nil)
	d.application = &application{site: s}
	for _, c := range cases {
		passed := t.Run(c.name, func(t *testing.T) {
			s.t = t
			d.connect("us-1", "us-2")
			c.play(d)
			d.drain()
			d.awaitReports()
			want := d.statements(meterSuffix)
			maps.Copy(want, d.statements(""))
			d.compare(want)
		})
		if !passed {
			return // the counts are cumulative
		}
	}
}

// first is the process of us-1, which the client prefers.
func (d *drill) first() *harness.Process { return d.processes[d.agent("us-1")] }

func (d *drill) restartFirst() {
	d.first().Start(d.t)
	harness.AwaitReady(d.t, "http://"+d.agent("us-1").addr)
	d.probe(d.agent("us-1"))
}

// excuseInterrupted is for a kill between two times. The agent may have marked a settlement without applying it.
func (d *drill) excuseInterrupted(from, until time.Time) {
	d.excuse(func(try attempt) bool { return try.status != http.StatusOK && try.overlaps(from, until) })
}

func (try attempt) overlaps(from, until time.Time) bool {
	return try.ended.After(from) && try.sent.Before(until)
}

func (d *drill) settleAtBothAgents() {
	held := d.hold(30)
	other := d.newClient(harness.Patience, "us-2")
	var both sync.WaitGroup
	both.Go(func() { d.settle(held...) })
	both.Go(func() { d.settleWith(other, held) })
	both.Wait()
}

func (d *drill) killIdleAgent() {
	held := d.hold(30)
	d.settle(held[:15]...)
	d.first().Kill(d.t)
	d.settle(held[15:]...)
	d.restartFirst()
}

func (d *drill) killBusyAgent() {
	kills := 3
	if os.Getenv("QUORATE_LONG") != "" {
		kills = 20
	}
	for range kills {
		began := time.Now()
		d.connect("us-1", "us-2")
		d.underLoad(100, func() { d.first().Kill(d.t) })
		d.excuseInterrupted(began, time.Now())
		d.restartFirst()
	}
}

// killAfterMarks kills the agent while Redis's answers to the marks of some settlements are held up.
func (d *drill) killAfterMarks() {
	held := d.hold(25)
	d.settle(held[5:]...) // this opens enough connections to Redis
	began := time.Now()
	d.storeLink.Blackhole(netproxy.Back)
	var settling sync.WaitGroup
	settling.Go(func() { d.settle(held[:5]...) })
	time.Sleep(300 * time.Millisecond)
	d.first().Kill(d.t)
	killed := time.Now()
	d.storeLink.Restore(netproxy.Back)
	settling.Wait()
	d.excuseInterrupted(began, killed)
	d.restartFirst()
}

// killOnlyAgent keeps the agent down for longer than Settle itself retries.
func (d *drill) killOnlyAgent() {
	d.connect("us-1")
	held := d.hold(30)
	began := time.Now()
	var killed time.Time
	d.underLoad(20, func() {
		d.first().Kill(d.t)
		killed = time.Now()
		d.settle(held...)
		time.Sleep(4 * time.Second)
		d.restartFirst()
	})
	d.excuseInterrupted(began, killed)
}

// stallOnlyAgent freezes the agent for twice the client's default timeout.
func (d *drill) stallOnlyAgent() {
	held := d.hold(10)
	d.library = d.newClient(0, "us-1")
	d.underLoad(25, func() {
		for _, some := range [][]*purchase{held[:5], held[5:]} {
			d.first().Signal(d.t, syscall.SIGSTOP)
			var settling sync.WaitGroup
			settling.Go(func() { d.settle(some...) })
			time.Sleep(2 * time.Second)
			d.first().Signal(d.t, syscall.SIGCONT)
			settling.Wait()
			time.Sleep(time.Second)
		}
	})
}

// killWithDeferredSettlements kills an agent that has accepted settlements while Redis is down.
func (d *drill) killWithDeferredSettlements() {
	held := d.hold(30)
	d.awaitReports()
	must(d.t, d.store.Save())
	must(d.t, d.store.Kill())
	d.settle(held...)
	harness.Await(d.t, "the coordinator has their copies", func() error {
		metrics := harness.Get(d.t, "http://"+d.Coordinators[0].AdminAddr+"/metrics").Body
		if want := fmt.Sprintln("quorate_settlements_kept", len(held)); !strings.Contains(metrics, want) {
			return fmt.Errorf("its metrics lack %q", want)
		}
		return nil
	})
	d.first().Kill(d.t)
	must(d.t, d.store.Restart(true))
	d.restartFirst()
}

func (d *drill) loseRedisUnderLoad() {
	for range 2 {
		held := d.hold(10)
		var began, failed time.Time
		d.underLoad(25, func() {
			began = time.Now()
			must(d.t, d.store.Kill())
			failed = time.Now()
			must(d.t, d.store.Restart(false))
			time.Sleep(time.Second)
		})
		d.settle(held...)
		d.excuse(func(try attempt) bool { return try.overlaps(began, failed) })
		d.awaitReports()
	}
}

// restoreWithOpenReservations settles reservations from before and after a backup, once that is restored.
func (d *drill) restoreWithOpenReservations() {
	d.settle(d.hold(15)...)
	held := d.hold(15)
	d.awaitReports()
	backup := filepath.Join(d.t.TempDir(), "backup.json")
	d.do(d.t, "cluster", "backup", backup)
	began := time.Now()
	held = append(held, d.hold(15)...)
	var restored time.Time
	d.underLoad(10, func() {
		d.Coordinators[0].Kill(d.t)
		must(d.t, os.RemoveAll(filepath.Join(d.Dir, "data")))
		d.Coordinators[0].Start(d.t, "--restore", backup)
		restored = d.awaitReports()
	})
	d.settle(held...)
	d.excuse(func(try attempt) bool { return try.overlaps(began, restored) })
}

// repeatWithoutMarks is the documented exception: a settlement that is repeated after Redis has lost its mark may count
// twice. It must not count a third time.
func (d *drill) repeatWithoutMarks() {
	held := d.hold(20)
	d.settle(held...)
	d.awaitReports()
	must(d.t, d.store.Restart(false))
	d.awaitReports()
	repeated := held[:10]
	for _, p := range repeated {
		p.mayRepeat = true
	}
	d.connect("us-2")
	d.settle(repeated...)
	d.settle(repeated...)
}
