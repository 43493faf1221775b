// Invented customers below their limits, when something fails.

package faults

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/sim/live/netproxy"
)

// The buckets of a new Redis are empty. When the region has a new session, first requests get tokens from the coordinators.
func TestFirstRequestsAfterRedisHasRestarted(t *testing.T) {
	t.Parallel()
	s := open(t, document(limited("user", 100, "day", longWait)), tolerant())
	s.must("restart Redis empty", s.Region("eu").Redis().Restart(false))
	for i := range 20 {
		s.admits("a first request", s.user("user", fmt.Sprint(i), 100, day), "eu", 1, 1)
	}
}

// A single region needs no coordinator for any part of a limit by the minute.
func TestASingleRegionHasItsWholeLimit(t *testing.T) {
	t.Parallel()
	opts := tolerant()
	opts.Regions, opts.Timing = opts.Regions[:1], timing()
	s := open(t, document(limited("page", 100, "minute")), opts)
	region := opts.Regions[0].Name
	s.Region(region).Cut()
	s.forgotten("cut off", region)
	s.admits("the whole limit", s.user("page", "ann", 100, minute), region, 1, 100)
}

// A region that reaches no coordinator goes on with its part of each limit, also of 5 a minute.
func TestACutOffRegionServesItsUsers(t *testing.T) {
	t.Parallel()
	opts := tolerant()
	opts.Timing = timing() // sessions end soon
	s := open(t, document(limited("login", 5, "minute"), limited("page", 100, "minute")), opts)
	s.Region("eu").Cut()
	s.forgotten("cut off", "eu")
	for i := range 20 {
		user := fmt.Sprint("user", i)
		s.admits("two logins", s.user("login", user, 5, minute), "eu", 2, 1)
		s.admits("a page", s.user("page", user, 100, minute), "eu", 32, 1)
	}
}

// Redis answers later than redis_timeout. The agent has no tokens of a daily limit in memory, so it waits longer.
func TestRedisAnswersSlowly(t *testing.T) {
	t.Parallel()
	s := openWithSlowRedis(t, document(limited("user", 100, "day")))
	s.forSomeUser("ten requests in a row are admitted and counted", func(user string) error {
		for i := range 10 {
			header, err := s.check("eu", user)
			if err != nil {
				return err
			}
			if have := header.Get("X-RateLimit-Remaining"); have != fmt.Sprint(99-i) {
				return fmt.Errorf("after %d of 100 requests, %q remain", i+1, have)
			}
		}
		return nil
	})
}

// The clock of Redis was an hour ahead for a moment. That costs one new incarnation, and the log says why.
func TestTheClockOfRedisWasAhead(t *testing.T) {
	t.Parallel()
	s := open(t, document(limited("user", 100, "day", longWait)), tolerant())
	eu := s.Region("eu")
	incarnations := func() float64 { return s.metric(eu.Agent(0), "quorate_store_incarnations_total") }
	before := incarnations()
	s.losesSession("eu", func() {
		// A test cannot set the clock of one process. So it writes the latest time that the scripts would have seen.
		ahead := strconv.FormatInt(time.Now().Add(time.Hour).UnixMicro(), 10)
		_, err := eu.Redis().Do("HSET", "quorate:state", "hwm", ahead)
		s.must("write the high-water mark", err)
	})
	for i := range 20 {
		s.admits("a first request", s.user("user", fmt.Sprint(i), 100, day), "eu", 1, 1)
	}
	log, err := os.ReadFile(eu.Agent(0).Log())
	s.must("read the agent's log", err)
	lines, steps := bytes.Count(log, []byte("Redis went back")), s.metric(eu.Agent(0), "quorate_store_clock_steps_total")
	if begun := incarnations() - before; begun != 1 || lines != 1 || steps != 1 {
		t.Errorf("have %v new incarnations, %d log lines about the clock and %v counted steps, want one of each", begun, lines, steps)
	}
}

// 5000 new users need a lease at once, and Redis answers later than redis_timeout. All of them get one.
// The test is not parallel, because it keeps the machine busy.
func TestManyNewUsersWhileRedisIsSlow(t *testing.T) {
	s := openWithSlowRedis(t, document(limited("user", 10, "hour", "standing_share: 0", "cold_start_wait: 0s")))
	const users = 5000
	var pending []string
	for i := range users {
		pending = append(pending, fmt.Sprint(i))
	}
	// A round of requests takes about a second. What it takes beyond that is due to a busy machine, so it does not
	// count against the agent's minute.
	for left := patience; len(pending) > 0; {
		began := time.Now()
		var err error
		pending, err = s.checkAll("eu", pending)
		if err != nil && left <= 0 {
			t.Fatalf("not every user is admitted within %v: %v", patience, err)
		}
		s.must("all nodes run", s.Died())
		<-time.After(20 * time.Millisecond)
		left -= min(time.Since(began), time.Second)
	}
	s.until("every user has a lease", patience, func() error {
		if n := s.metric(s.Region("eu").Agent(0), "quorate_assignments_total", `result="applied"`); n < users {
			return fmt.Errorf("have %v of %d", n, users)
		}
		return nil
	})
}

// checkAll makes one request of each user, many at a time. It returns those who are not admitted, and why.
func (s *scene) checkAll(region string, users []string) (denied []string, err error) {
	var mu sync.Mutex
	var calls errgroup.Group
	calls.SetLimit(callers)
	for _, user := range users {
		calls.Go(func() error {
			_, err := s.check(region, user)
			if err != nil {
				mu.Lock()
				defer mu.Unlock()
				denied = append(denied, user)
			}
			return err
		})
	}
	if err := calls.Wait(); err != nil {
		return denied, fmt.Errorf("%d are denied, the first with %w", len(denied), err)
	}
	return nil, nil
}

// openWithSlowRedis starts a World in which the Redis of eu answers after 30 ms. redis_timeout has its default of 25 ms.
func openWithSlowRedis(t *testing.T, document string) *scene {
	t.Helper()
	opts := tolerant()
	opts.StoreLinks, opts.RedisTimeout = true, 25*time.Millisecond
	s := open(t, document, opts)
	s.Region("eu").Agent(0).StoreLink().SetDelay(oneWay(15 * time.Millisecond))
	return s
}

func oneWay(d time.Duration) netproxy.Delay { return netproxy.Delay{Min: d, Max: d} }

// losesSession causes a fault, and waits until the region has a new session.
func (s *scene) losesSession(region string, fault func()) {
	s.t.Helper()
	session := func() float64 { return s.metric(s.Region(region).Agent(0), "quorate_session_number") }
	before := session()
	fault()
	s.until("the region has a new session", patience, func() error {
		if have := session(); have <= before {
			return fmt.Errorf("it has session %v", have)
		}
		return nil
	})
}
