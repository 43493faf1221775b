//go:build budgets

package budgets

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// events are what can happen in the middle of a month.
var events = []struct {
	name string
	// before sets the scene, before the customers come. Without it, each algorithm has a rule of 10,000 a month.
	before, happens func(*scene, *testing.T)
}{
	{name: "nothing", happens: func(*scene, *testing.T) {}},
	{name: "a customer stays in one region", happens: (*scene).stayInOneRegion},
	{name: "a refund in another region", happens: (*scene).refundElsewhere},
	{name: "the plan is doubled", before: (*scene).offerPlans, happens: (*scene).doublePlan},
	{name: "the limit of the requests is doubled", before: (*scene).bringLimit, happens: (*scene).doubleBroughtLimit},
	{name: "a typo is rolled back", happens: (*scene).rollBackTypo},
	{name: "the limit is lowered", happens: (*scene).lowerLimit},
	{name: "standing_share changes", happens: (*scene).changeStandingShare},
	{name: "a weight changes", happens: (*scene).changeWeight},
	{name: "a temporary limit", happens: (*scene).raiseTemporarily},
	{name: "a temporary limit ends", happens: (*scene).lowerTemporarily},
	{name: "a reset", happens: (*scene).reset},
	{name: "Redis fails over", happens: (*scene).failOver},
	{name: "Redis is wiped", happens: (*scene).wipeRedis},
	{name: "Redis is away", happens: (*scene).serveWithoutRedis},
	{name: "slots of a Redis Cluster move", happens: (*scene).moveSlots},
	{name: "a region is added", happens: (*scene).addFourthRegion},
	{name: "a region is drained and removed", before: (*scene).haveFourRegions, happens: (*scene).removeFourthRegion},
	{name: "the limit is doubled and the coordinators restart", happens: (*scene).doubleAndRestart},
	{name: "a backup is restored", happens: (*scene).restore},
}

// TestBudgetsAreExact lets customers of each algorithm use a part of their budgets in all regions. After an event they must
// get exactly the rest. All events happen to one cluster, each in a domain of its own.
func TestBudgetsAreExact(t *testing.T) {
	c := startCluster(t)
	for i, e := range events {
		t.Run(e.name, func(t *testing.T) {
			s := &scene{cluster: c, domain: fmt.Sprintf("shop%d", i), began: time.Now()}
			if e.before == nil {
				s.usualRules(t)
			} else {
				e.before(s, t)
			}
			parts := map[*customer]int{}
			for _, key := range keys {
				for _, part := range []int{0, 500, 4000, 9900} {
					cu := &customer{entry: fmt.Sprintf("%s=c%04d", key, part), limit: perMonth, turn: len(parts)}
					s.customers, parts[cu] = append(s.customers, cu), part
				}
			}
			s.each(t, "spends a part", func(cu *customer) error { return s.spend(cu, parts[cu]) })
			e.happens(s, t)
			s.isExact(t)
		})
	}
	t.Run("small budgets", func(t *testing.T) { smallBudgets(t, c) })
}

func (s *scene) usualRules(t *testing.T) { s.rules(t, everyAlgorithm(perMonth, "")) }

// stayInOneRegion adds customers whom only eu has seen. One is within the region's share, and one far above it.
func (s *scene) stayInOneRegion(t *testing.T) {
	for _, key := range keys {
		for _, part := range []int{7, 4000} {
			cu := &customer{entry: fmt.Sprintf("%s=eu%04d", key, part), limit: perMonth}
			s.customers = append(s.customers, cu)
			_, err := s.spendAt(s.agent("eu-1"), cu, part)
			must(t, err)
		}
	}
}

func (s *scene) refundElsewhere(t *testing.T) {
	const estimate, actual = 100, 20
	s.each(t, "reserves", func(cu *customer) error {
		_, err := s.spendAt(s.agent("us-1"), cu, estimate)
		return err
	})
	s.booked(t)
	s.each(t, "settles", func(cu *customer) error {
		ans, err := s.agent("ap-1").call(http.MethodPost, fmt.Sprintf("/v1/settle?%s&estimate=%d&actual=%d", s.query(cu), estimate, actual))
		if cu.used -= estimate - actual; err == nil && ans.Refunded != estimate-actual {
			return fmt.Errorf("%d are refunded", ans.Refunded)
		}
		return err
	})
}

func (s *scene) offerPlans(t *testing.T) {
	s.rules(t, plan("free", everyAlgorithm(perMonth, ", counter: KEY")), plan("paid", everyAlgorithm(2*perMonth, ", counter: KEY")))
	s.brings = "&plan=free"
}

func (s *scene) doublePlan(*testing.T) {
	s.brings = "&plan=paid"
	s.limitIs(2 * perMonth)
}

func (s *scene) bringLimit(t *testing.T) {
	s.rules(t, everyAlgorithm(100, ""))
	s.brings = fmt.Sprintf("&override=%d/month", perMonth)
}

func (s *scene) doubleBroughtLimit(*testing.T) {
	s.brings = fmt.Sprintf("&override=%d/month", 2*perMonth)
	s.limitIs(2 * perMonth)
}

// lowered waits until a lower limit holds, which is from each region's next answer. A region has that answer when a further
// batch of it is booked.
func (s *scene) lowered(t *testing.T, limit int) {
	t.Helper()
	s.limitIs(limit)
	s.booked(t)
	s.booked(t)
}

func (s *scene) rollBackTypo(t *testing.T) {
	var good struct {
		Version int `json:"rules_version"`
	}
	must(t, s.read(&good, "rules", "get"))
	s.rules(t, everyAlgorithm(perMonth/10, ""))
	s.lowered(t, perMonth/10)
	s.each(t, "asks for more than the typo leaves", s.getsNoMore)
	s.do(t, "rules", "rollback", "--yes", strconv.Itoa(good.Version))
	s.awaitRules(t)
	s.limitIs(perMonth)
}

func (s *scene) lowerLimit(t *testing.T) {
	s.rules(t, everyAlgorithm(perMonth/2, ""))
	s.lowered(t, perMonth/2)
}

// changeStandingShare lowers the share of a bucket, and raises that of a window.
func (s *scene) changeStandingShare(t *testing.T) {
	s.rules(t, everyAlgorithm(perMonth, ", standing_share: 0.6"))
}

func (s *scene) changeWeight(t *testing.T) {
	s.do(t, "regions", "add", "us", "--weight", "8")
	t.Cleanup(func() { s.do(t, "regions", "add", "us", "--weight", "1") })
	s.awaitRules(t)
}

// limits runs a command of quoratectl limits for each customer.
func (s *scene) limits(t *testing.T, command string, args ...string) {
	t.Helper()
	s.each(t, "limits "+command, func(cu *customer) error {
		_, _, err := s.ctl(append([]string{"limits", command, "--domain", s.domain, cu.entry}, args...)...)
		return err
	})
	s.awaitRules(t)
}

func (s *scene) raiseTemporarily(t *testing.T) {
	s.limits(t, "set", fmt.Sprintf("%d/month", 2*perMonth), "--for", "1h")
	s.limitIs(2 * perMonth)
}

func (s *scene) lowerTemporarily(t *testing.T) {
	s.limits(t, "set", "100/month", "--for", "1h")
	s.lowered(t, 100)
	s.each(t, "asks for more than the temporary limit leaves", s.getsNoMore)
	s.limits(t, "rm")
	s.limitIs(perMonth)
}

func (s *scene) reset(t *testing.T) {
	s.booked(t)
	s.limits(t, "reset")
	for _, cu := range s.customers {
		cu.used = 0
	}
}

// failOver kills the primary of us when its replica has all charges, whether they are booked or not.
func (s *scene) failOver(t *testing.T) {
	var old *redistest.Server
	must(t, harness.Retry(func() (err error) {
		if old, err = s.us.Primary(); err != nil {
			return err
		}
		if _, err := old.Do("SET", "marker", s.domain); err != nil {
			return err
		}
		for _, server := range s.us.Servers {
			if have, err := server.Do("GET", "marker"); have != s.domain {
				return errors.Join(errors.New("a replica is behind"), err)
			}
		}
		return nil
	}))
	must(t, old.Kill())
	must(t, harness.Retry(func() error {
		primary, err := s.us.Primary()
		if primary == old {
			return fmt.Errorf("the Sentinels still name %s", old.Addr())
		}
		return err
	}))
}

// wipeRedis empties the Redis of two regions, one by a restart and one under the agent's feet. They would lose what is not booked.
func (s *scene) wipeRedis(t *testing.T) {
	s.booked(t)
	must(t, s.eu.Restart(false))
	for _, node := range s.ap.Nodes {
		_, err := node.Do("FLUSHALL")
		must(t, err)
	}
}

func (s *scene) serveWithoutRedis(t *testing.T) {
	s.booked(t)
	must(t, s.eu.Save())
	must(t, s.eu.Kill())
	defer func() {
		// Until both agents have flushed, each can only estimate what the other has admitted.
		if must(t, s.eu.Restart(true)); !t.Failed() {
			s.booked(t)
		}
	}()
	s.each(t, "spends without Redis", func(cu *customer) error {
		return errors.Join(s.spendAllowance(s.agent("eu-1"), cu), s.spendAllowance(s.agent("eu-2"), cu))
	})
	s.each(t, "asks for more than is left, without Redis", s.getsNoMore)
}

// spendAllowance lets a customer spend what an agent without Redis admits. Of a budget that is running out, other regions may hold
// everything. Otherwise the agent has half of the region's share, which is more than 100.
func (s *scene) spendAllowance(a *agent, cu *customer) error {
	if cu.used < perMonth/3 {
		if _, err := s.spendAt(a, cu, 100); err != nil {
			return err
		}
	}
	for hits := 512; hits > 0; {
		ans, err := a.check(s.query(cu), hits)
		switch {
		case err != nil:
			return err
		case !ans.admitted:
			hits /= 2
		case ans.Reason != "store_degraded" || hits > cu.left()+s.refilled(cu):
			return fmt.Errorf("%s admits %d with %s", a.name, hits, ans.Reason)
		default:
			cu.used += hits
		}
	}
	return nil
}

// moveSlots gives each slot of ap that has keys to the other node.
func (s *scene) moveSlots(t *testing.T) {
	from := map[int]int{}
	for i, node := range s.ap.Nodes {
		names, err := node.Do("KEYS", "*")
		must(t, err)
		for name := range strings.Lines(names) {
			text, err := node.Do("CLUSTER", "KEYSLOT", strings.TrimSuffix(name, "\n"))
			must(t, err)
			slot, err := strconv.Atoi(text)
			must(t, err)
			from[slot] = i
		}
	}
	if len(from) < 64 {
		t.Fatalf("only %d slots have keys, but each of 64 lines has one", len(from))
	}
	for slot, i := range from {
		must(t, s.ap.Move(slot, s.ap.Nodes[i], s.ap.Nodes[1-i]))
	}
}

func (s *scene) addFourthRegion(t *testing.T) {
	s.addRegion(t, "sa")
	t.Cleanup(func() { s.removeRegion(t, "sa") })
}

func (s *scene) haveFourRegions(t *testing.T) {
	s.usualRules(t)
	s.addRegion(t, "af")
}

func (s *scene) removeFourthRegion(t *testing.T) { s.removeRegion(t, "af") }

func (s *scene) doubleAndRestart(t *testing.T) {
	s.rules(t, everyAlgorithm(2*perMonth, ""))
	s.limitIs(2 * perMonth)
	for _, p := range s.Coordinators {
		p.Stop(t)
		p.Start(t)
		s.do(t, "cluster", "status", "--wait", "1m")
	}
}

// restore loses all coordinators with their data. Agents and Redis go on.
func (s *scene) restore(t *testing.T) {
	backup := filepath.Join(t.TempDir(), "backup.json")
	s.booked(t)
	s.do(t, "cluster", "backup", backup)
	for _, p := range s.Coordinators {
		p.Stop(t)
	}
	must(t, os.RemoveAll(filepath.Join(s.Dir, "data")))
	for _, p := range s.Coordinators {
		p.Start(t, "--restore", backup)
	}
	s.awaitRules(t)
}
