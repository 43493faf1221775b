package coordinatorbench_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/sim/live"
	"github.com/quorate/quorate/sim/live/netproxy"
)

// checksPerSecond is the traffic of three regions together.
const checksPerSecond = 150

// BenchmarkCostOfTraffic counts the bytes between real agents and their leader, for the checks of one local-first
// budget.
func BenchmarkCostOfTraffic(b *testing.B) {
	for _, unused := range []int{0, 1000} {
		b.Run(fmt.Sprint("unused=", unused), func(b *testing.B) {
			bytes, err := bytesPerCheck(b.Context(), 10*checksPerSecond, 1+unused)
			if err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(bytes, "bytes/check")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// With full lists of classes, 200 unused budgets take more than ten times the bytes. A busy machine has fewer rounds.
func TestUnusedBudgetsCauseNoCrossRegionTraffic(t *testing.T) {
	bytes, err := bytesPerCheck(t.Context(), 3*checksPerSecond, 200)
	if err != nil || bytes > 600 {
		t.Errorf("a check takes %.0f bytes, want about 160; error: %v", bytes, err)
	}
}

func bytesPerCheck(ctx context.Context, checks, budgets int) (bytes float64, err error) {
	const oneWay = 40 * time.Millisecond
	world, err := live.Start(ctx, live.Options{
		Coordinators: 1, Delay: netproxy.Delay{Min: oneWay, Max: oneWay}, RedisTimeout: 2 * time.Second,
	})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, world.Close()) }()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	defer listener.Close()
	leader := world.Coordinator(0)
	var counter byteCounter
	go counter.relay(listener, leader.GRPCAddr())
	for _, r := range world.Regions() {
		link := r.Agent(0).Link(leader.Name)
		link.SetTarget(listener.Addr().String())
		link.Reset()
	}
	if err := world.ApplyRules(ctx, localFirstBudgets(budgets)); err != nil {
		return 0, err
	}
	if err := counter.awaitQuiet(ctx); err != nil {
		return 0, err
	}
	if _, err := sendChecks(ctx, world, checks); err != nil { // most customers get their accounts
		return 0, err
	}
	counter.bytes.Store(0)
	admitted, err := sendChecks(ctx, world, checks)
	bytes = float64(counter.bytes.Load())
	if err != nil {
		return 0, err
	}
	accounts, err := readNumber(ctx, leader.AdminAddr(), "/metrics", "quorate_budget_accounts")
	if err == nil && (admitted < checks || accounts == 0 || bytes == 0) {
		err = fmt.Errorf("%d of %d checks were admitted, for %.0f accounts and %.0f bytes", admitted, checks, accounts, bytes)
	}
	return bytes / float64(checks), err
}

// sendChecks sends checks of 1,000 customers to the regions in turn.
func sendChecks(ctx context.Context, world *live.World, checks int) (admitted int, err error) {
	began := time.Now()
	regions := world.Regions()
	for i := range checks {
		time.Sleep(time.Until(began.Add(time.Duration(i) * time.Second / checksPerSecond)))
		ok, err := check(ctx, regions[i%len(regions)].Agent(0), "plan0", fmt.Sprintf(`"user": "c%d"`, rand.IntN(1000)))
		if err != nil {
			return 0, err
		}
		if ok {
			admitted++
		}
	}
	return admitted, nil
}

// byteCounter counts the payload of TCP connections, in both directions.
type byteCounter struct{ bytes atomic.Int64 }

func (c *byteCounter) Write(p []byte) (int, error) {
	c.bytes.Add(int64(len(p)))
	return len(p), nil
}

// awaitQuiet waits for a second without rounds of budgets. Then the regions have their default allowances.
func (c *byteCounter) awaitQuiet(ctx context.Context) error {
	const idleBytes = 10_000
	for i := 0; i < 120 && ctx.Err() == nil; i++ {
		c.bytes.Store(0)
		time.Sleep(time.Second)
		if n := c.bytes.Load(); n > 0 && n < idleBytes {
			return nil
		}
	}
	return errors.New("the regions have not received their allowances")
}

// relay forwards connections until the listener is closed. Each ends when one of its sides does.
func (c *byteCounter) relay(listener net.Listener, target string) {
	for {
		near, err := listener.Accept()
		if err != nil {
			return
		}
		far, err := net.Dial("tcp", target)
		if err != nil {
			near.Close()
			continue
		}
		go c.pipe(near, far)
		go c.pipe(far, near)
	}
}

func (c *byteCounter) pipe(to, from net.Conn) {
	defer to.Close()
	_, _ = io.Copy(to, io.TeeReader(from, c)) // the agent connects again
}
