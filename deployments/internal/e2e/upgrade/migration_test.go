//go:build upgrade

package upgrade

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live"
)

// Release 0.1.0 has the usage of monthly limits only in the regions, so the migration must wait for the late one.
// That one is also slow to move its usage, which would be lost if the monthly bucket became a fixed window meanwhile.
func TestStopReplaceStartFromTheFirstRelease(t *testing.T) {
	r := &rollout{old: released(t, "2816024"), next: present(t)}
	t.Parallel() // after the builds, which would starve a cluster under load
	slow := newSlowScans(t, redistest.Run(t))
	r.cluster = startCluster(t, live.Options{
		Binaries: string(r.old), Rules: customerRules(t),
		Regions: []live.RegionSpec{
			{Name: "eu", Store: live.StoreRedis, RedisURL: slow.url()},
			{Name: "us", Store: live.StoreRedis},
		},
	})
	r.customers = newCustomers(r.World)
	r.playStopped(t, []step{
		{"monthly customers use a part of their limits", r.spendAPart},
		{"no lease is moving", r.awaitRestingLeases},
		{"the new quoratectl refuses the old leader", r.oldLeaderIsRefused},
		{"the coordinators crash, and customers go on", r.spendWithoutCoordinators},
		{"the agents crash", r.killAgents},
		{"the new coordinators start", r.startCoordinators},
		{"the agents of one region start", r.startAgents("us")},
		{"the leader waits for the other", r.leaderWaitsFor("region eu has no connected agent: start one, " +
			"or remove the region with quoratectl regions rm --force eu")},
		{"its Redis user loses +scan", r.changeRights("eu", "-scan")},
		{"its agents start", r.startAgents("eu")},
		{"the leader waits for the right", r.leaderWaitsFor("agent eu-1 of region eu cannot find usage: " +
			`its Redis user "default" lacks +scan`)},
		{"the user gets it", r.changeRights("eu", "+scan")},
		{"the leader migrates", r.hasVersion(quota.NewestVersion)},
		{"the region takes seconds to find its usage", slow.endAfterRetries},
		{"the rules get their defaults", r.rulesHaveDefaults},
		{"the invoices are exact", r.invoicesAreExact},
		{"an old agent is refused", r.oldAgentIsRefused},
		{"monthly customers get the rest of their limits, and no more", r.spendTheRest},
		{"the invoices are exact", r.invoicesAreExact},
	})
}

// Release 0.6.0 has records, balances and reservations, and an older layout in Redis and in a Redis Cluster.
func TestStopReplaceStartWithOpenReservations(t *testing.T) {
	r := &rollout{old: withClientToken(t, released(t, "3dd12798")), next: withClientToken(t, present(t))}
	t.Parallel() // after the builds, which would starve a cluster under load
	r.cluster = startCluster(t, live.Options{
		Binaries: string(r.old), Rules: customerRules(t) + payingRules + reservingRules,
		Regions: []live.RegionSpec{
			{Name: "eu", Agents: 2, Store: live.StoreRedis},
			{Name: "us", Agents: 2, Store: live.StoreRedis, RedisURL: redistest.RunCluster(t, 3, false).URL()},
		},
	})
	r.customers = newCustomers(r.World)
	r.playStopped(t, []step{
		{"customers buy plans and top up", r.sellPlans},
		{"monthly customers use a part of their limits", r.spendAPart},
		{"customers reserve, and one is renewed", r.holdReservations},
		{"another customer reserves", r.passReservations},
		{"the new quoratectl refuses the old leader", r.oldLeaderIsRefused},
		{"the coordinators crash, and customers go on", r.spendWithoutCoordinators},
		{"the agents crash", r.killAgents},
		{"the new coordinators start", r.startCoordinators},
		{"the leader migrates without the regions", r.hasVersion(quota.NewestVersion)},
		{"the agents start", r.startAgents("eu", "us")},
		{"the rules get their defaults", r.rulesHaveDefaults},
		{"the invoices are exact", r.invoicesAreExact},
		{"old top-ups count once", r.topUpsCountOnce},
		{"reservations settle rightly", r.reservationsSettleRightly},
		{"an old agent is refused", r.oldAgentIsRefused},
		{"monthly customers get the rest of their limits, and no more", r.spendTheRest},
		{"the invoices are exact", r.invoicesAreExact},
	})
}

// playStopped runs steps between which the cluster need not serve.
func (r *rollout) playStopped(t *testing.T, steps []step) {
	for _, step := range steps {
		if !t.Run(step.name, step.do) {
			return
		}
	}
	r.nodesAgree(t)
}

// awaitRestingLeases waits until no assignment is in flight. The migration forgives a customer a part of one that is.
func (r *rollout) awaitRestingLeases(t *testing.T) {
	admin := quoratev1.NewAdminClient(r.dialLeader(t))
	harness.Await(t, "all assignments are confirmed", func() error {
		leases, err := admin.ListLeases(t.Context(), &quoratev1.ListLeasesRequest{Limit: 1000})
		for _, account := range leases.GetAccounts() {
			for _, h := range account.GetHolders() {
				if h.GetInFlight() != nil {
					return fmt.Errorf("%s is moving in %s", account.GetKey(), h.GetRegion())
				}
			}
		}
		return err
	})
}

func (r *rollout) oldLeaderIsRefused(t *testing.T) {
	err := r.ctl(t, r.next, "rules", "get")
	if err == nil || !strings.Contains(err.Error(), "stop all coordinators and agents, replace the binaries") {
		t.Errorf("have %v", err)
	}
	must(t, r.ctl(t, r.next, "cluster", "status", "--wait", "1m"))
}

// spendWithoutCoordinators leaves usage that only the regions' Redis knows.
func (r *rollout) spendWithoutCoordinators(t *testing.T) {
	for _, c := range r.Coordinators() {
		c.Kill()
	}
	var unreported quota.Tokens
	for _, track := range r.monthly {
		before := track.Tally().Counts
		for _, region := range r.Regions() {
			var n int
			r.load(t, live.LoadSpec{Region: region.Name, Requests: func() (live.Request, bool) {
				n++
				return live.Request{At: time.Duration(n) * time.Millisecond, Track: track, Cost: monthlyCost}, n == 1
			}})
		}
		asked := quota.Whole(uint64(monthlyCost * len(r.Regions())))
		harness.Await(t, name(track)+" has all answers", func() error {
			if n := track.Tally().Counts; n.Admitted+n.Denied < before.Admitted+before.Denied+asked {
				return fmt.Errorf("in micro-tokens: %+v", n)
			}
			return nil
		})
		unreported += track.Tally().Counts.Admitted - before.Admitted
	}
	if unreported == 0 {
		t.Error("no usage waits in Redis")
	}
}

func (r *rollout) killAgents(*testing.T) {
	for _, region := range r.Regions() {
		for _, a := range region.Agents {
			a.Kill()
		}
	}
}

func (r *rollout) startCoordinators(t *testing.T) {
	r.Install(string(r.next))
	for _, c := range r.Coordinators() {
		must(t, c.Restart())
	}
	harness.Await(t, "all coordinators answer", func() (err error) {
		for _, c := range r.Coordinators() {
			_, failure := c.Status(t.Context())
			err = errors.Join(err, failure)
		}
		return err
	})
}

func (r *rollout) startAgents(regions ...string) func(*testing.T) {
	return func(t *testing.T) {
		for _, region := range regions {
			for _, a := range r.Region(region).Agents {
				must(t, r.ReplaceAgent(t.Context(), a, string(r.next)))
			}
		}
	}
}

func (r *rollout) changeRights(region, change string) func(*testing.T) {
	return func(t *testing.T) {
		options, err := redis.ParseURL(r.Region(region).StoreURL())
		must(t, err)
		client := redis.NewClient(options)
		defer client.Close()
		must(t, client.ACLSetUser(t.Context(), "default", change).Err())
	}
}

// leaderWaitsFor returns the step that checks which obstacle comes first.
func (r *rollout) leaderWaitsFor(obstacle string) func(*testing.T) {
	return func(t *testing.T) {
		want := "waits for the regions: " + obstacle
		for _, command := range [][]string{{"cluster", "status"}, {"rules", "get"}} {
			harness.Await(t, "quoratectl names the obstacle", func() error {
				if err := r.ctl(t, r.next, command...); err == nil || !strings.Contains(err.Error(), want) {
					return fmt.Errorf("%v ends with: %w", command, err)
				}
				return nil
			})
		}
	}
}
