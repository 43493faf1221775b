//go:build budgets

package budgets

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
)

var cellsAtOnce = flag.Int("cells", 3, "how many cells of TestRedisFailuresNeverOverbill run at once")

// usualCells run without QUORATE_LONG.
var usualCells = []string{
	"pause/rolling-restart",
	"crash-empty/scale-in-out",
	"crash-snapshot/rolling-restart",
	"sentinel-planned/none",
	"durable-replica-lags/leader-restart",
	"cluster-replica-lags/none",
}

// plannedOperation is what an operator does while Redis fails.
type plannedOperation struct {
	name string
	do   func(*site)
}

var plannedOperations = []plannedOperation{
	{"none", func(*site) {}},
	{"rolling-restart", func(s *site) {
		for _, name := range []string{"us-1", "us-2"} {
			s.removeAgent(name)
			s.addAgent(name)
		}
	}},
	{"scale-in-out", func(s *site) {
		s.removeAgent("us-2")
		s.addAgent("us-3")
	}},
	{"leader-restart", func(s *site) {
		s.Coordinators[0].Stop(s.t)
		s.Coordinators[0].Start(s.t)
	}},
}

// TestRedisFailuresNeverOverbill plays each failure of Redis with each planned operation, under load. Only the clients'
// own count judges the budgets and their final meters: nobody pays too much, and only what incident.mayLose names goes
// unbilled.
//
// A cell takes half a minute. To run some, also on other binaries:
//
//	QUORATE_LONG=1 go test -tags budgets -v -run NeverOverbill/crash-snapshot/none . -release DIRECTORY
func TestRedisFailuresNeverOverbill(t *testing.T) {
	var cells errgroup.Group
	cells.SetLimit(max(1, *cellsAtOnce))
	for _, operation := range plannedOperations {
		for _, failure := range redisFailures {
			name := fmt.Sprint(failure.name, "/", operation.name)
			if os.Getenv("QUORATE_LONG") == "" && !slices.Contains(usualCells, name) {
				continue
			}
			cells.Go(func() error {
				t.Run(name, func(t *testing.T) { playCell(t, failure, operation) })
				return nil
			})
		}
	}
	must(t, cells.Wait())
}

// playCell sleeps only to let traffic flow. The verdict goes by the times that it records.
func playCell(t *testing.T, failure redisFailure, operation plannedOperation) {
	redis := failure.start(t)
	s := startSite(t, meteredRules, redis.url, redis.agentFlags, nil)
	load := s.startTraffic()
	time.Sleep(4 * time.Second)
	if redis.prepare != nil {
		redis.prepare()
	}

	event := incident{effect: failure.effect, stopped: s.stopped}
	event.began = time.Now()
	redis.fail()
	event.failed = time.Now()
	time.Sleep(3 * time.Second)
	if redis.recover == nil {
		event.ended = s.awaitReports()
	}
	operation.do(s)
	time.Sleep(2 * time.Second)
	if redis.recover != nil {
		redis.recover()
		time.Sleep(time.Second) // an export starts rounds, so the agents first recover without one
		event.ended = s.awaitReports()
	}
	time.Sleep(3 * time.Second)
	s.audit(load.stop(), event)
	switch {
	case failure.effect != losesData:
		if all := s.warnings(); len(all) > 0 {
			t.Errorf("Redis has lost nothing, but the export warns %q", all)
		}
	case redis.recover != nil: // a planned failover may happen to lose nothing
		s.wantWarning("Redis lost data", event.failed, event.failed.Add(5*time.Second))
	}
}
