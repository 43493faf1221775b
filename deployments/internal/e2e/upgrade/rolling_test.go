//go:build upgrade

package upgrade

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
	"github.com/quorate/quorate/sim/live"
)

// rollout is a cluster under load on its way from a release to the working tree.
type rollout struct {
	cluster
	*customers
	old, next binaries
	// pending has the names of the processes that run the old binaries.
	pending []string
	// payers are the monthly customers with a record, and exported is the books after their last request.
	payers   []payer
	exported answers

	reservations reservations
	busy         map[*live.Track]*live.Load
}

// TestRollingUpgrade upgrades a cluster of the previous release under load, one process at a time. Old
// and new processes meet in every way: one region has a new agent before any coordinator is new, and
// the other one has old agents until all coordinators are.
func TestRollingUpgrade(t *testing.T) {
	r := &rollout{old: withClientToken(t, released(t, harness.PreviousRelease)), next: withClientToken(t, present(t))}
	t.Parallel() // after the builds, which would starve a cluster under load
	r.cluster = startCluster(t, live.Options{
		Binaries: string(r.old), Rules: customerRules(t) + payingRules + reservingRules + busyRules,
		Regions: []live.RegionSpec{
			{Name: "eu", Agents: 2, Store: live.StoreRedis},
			{Name: "us", Agents: 2, Store: live.StoreRedis, RedisURL: redistest.RunCluster(t, 3, false).URL()},
		},
	})
	r.pending = []string{"eu-1", "eu-2", "n1", "n2", "n3", "us-1", "us-2"}
	r.customers = newCustomers(r.World)
	r.startLoad(t)

	for _, step := range r.rollingSteps() {
		if !t.Run(step.name, func(t *testing.T) {
			step.do(t)
			r.passReservations(t)
			r.areServed(t)
			r.nodesAgree(t)
			must(t, r.Died())
		}) {
			return
		}
	}
	r.report(t)
}

type step struct {
	name string
	do   func(*testing.T)
}

func (r *rollout) rollingSteps() []step {
	return []step{
		{"customers buy plans and top up", r.sellPlans},
		{"monthly customers use a part of their limits", r.spendAPart},
		{"customers reserve, and one is renewed", r.holdReservations},
		{"busy customers begin", r.startBusyCustomers},
		{"the invoices are exact", r.invoicesAreExact},

		{"an agent, under old coordinators", r.agent("eu", 0)},
		{"a follower", r.follower},
		{"the cluster version stays while the leader is old", r.upgradeIsRefused},
		{"a new node leads old ones", r.newNodeLeads},
		{"the cluster version stays while followers are old", r.upgradeIsRefused},
		{"the other followers", func(t *testing.T) { r.follower(t); r.follower(t) }},
		{"the last old agent of a region", r.agent("eu", 1)},
		{"an agent, under new coordinators", r.agent("us", 0)},
		{"the cluster version stays while an agent is old", r.upgradeIsRefused},
		{"the last agent", r.agent("us", 1)},
		{"a coordinator and an agent go back, and forth again", r.goBackAndForth},

		{"the export is that of the old release", r.exportIsTheSame},
		{"the cluster version is raised", r.upgrade},
		{"the export is still that of the old release", r.exportIsTheSame},
		{"old top-ups count once", r.topUpsCountOnce},
		{"reservations settle rightly", r.reservationsSettleRightly},
		{"busy customers are billed exactly", r.busyCustomersAreBilled},
		{"an old agent is refused", r.oldAgentIsRefused},
		{"monthly customers get the rest of their limits, and no more", r.spendTheRest},
		{"the invoices are exact", r.invoicesAreExact},
	}
}

// goBackAndForth shows that the previous release can still read all that the new one has written.
func (r *rollout) goBackAndForth(t *testing.T) {
	for _, b := range []binaries{r.old, r.next} {
		must(t, r.ReplaceCoordinator(t.Context(), r.Coordinators()[0], string(b)))
		must(t, r.ReplaceAgent(t.Context(), r.Region("us").Agent(0), string(b)))
		r.areServed(t)
		r.nodesAgree(t)
	}
}

func (r *rollout) isOld(name string) bool { return slices.Contains(r.pending, name) }

func (r *rollout) done(name string) {
	r.pending = slices.DeleteFunc(r.pending, func(n string) bool { return n == name })
}

// agent returns the step that upgrades agent i of a region.
func (r *rollout) agent(region string, i int) func(*testing.T) {
	return func(t *testing.T) {
		a := r.Region(region).Agent(i)
		must(t, r.ReplaceAgent(t.Context(), a, string(r.next)))
		r.done(a.Name)
	}
}

// follower upgrades an old coordinator, one that does not lead if there is one.
func (r *rollout) follower(t *testing.T) {
	leader, err := r.AwaitLeader(t.Context())
	must(t, err)
	chosen := leader
	for _, c := range r.Coordinators() {
		if c != leader && r.isOld(c.Name) {
			chosen = c
		}
	}
	must(t, r.ReplaceCoordinator(t.Context(), chosen, string(r.next)))
	r.done(chosen.Name)
}

// newNodeLeads lets leaders step down until a new node leads. An old leader may hand over to the
// other old node again and again, so that one is stopped for the moment.
func (r *rollout) newNodeLeads(t *testing.T) {
	harness.Await(t, "a new node leads", func() error {
		leader, err := r.AwaitLeader(t.Context())
		if err != nil || !r.isOld(leader.Name) {
			return err
		}
		isOldFollower := func(c *live.Coordinator) bool { return c != leader && r.isOld(c.Name) }
		other := r.Coordinators()[slices.IndexFunc(r.Coordinators(), isOldFollower)]
		must(t, other.Stop())
		r.areServed(t) // the stopped node falls behind
		err = r.ctl(t, r.old, "cluster", "step-down")
		must(t, r.ReplaceCoordinator(t.Context(), other, string(r.old)))
		return errors.Join(fmt.Errorf("%s led", leader.Name), err)
	})
}

func (r *rollout) tryUpgrade(t *testing.T) error {
	t.Helper()
	err := r.ctl(t, r.next, "cluster", "upgrade", "--yes")
	return err
}

// upgradeIsRefused checks that quoratectl cluster upgrade changes nothing. It names the old
// coordinators, or the old agents if there are none.
func (r *rollout) upgradeIsRefused(t *testing.T) {
	want := slices.DeleteFunc(slices.Clone(r.pending), func(name string) bool { return !strings.HasPrefix(name, "n") })
	if len(want) == 0 {
		want = r.pending
	}
	harness.Await(t, "the refusal names "+strings.Join(want, ", "), func() error {
		err := r.tryUpgrade(t)
		if err == nil {
			t.Fatalf("the cluster was upgraded while %v are old", r.pending)
		}
		if slices.ContainsFunc(want, func(name string) bool { return !strings.Contains(err.Error(), name) }) {
			return err
		}
		return nil
	})
	for _, status := range r.statuses(t) {
		if v := quota.ClusterVersion(status.GetClusterVersion()); v == quota.NewestVersion {
			t.Errorf("%s has cluster version %d", status.GetNode(), v)
		}
	}
}

func (r *rollout) upgrade(t *testing.T) {
	// agents may be between two leaders
	harness.Await(t, "quoratectl cluster upgrade succeeds", func() error { return r.tryUpgrade(t) })
	r.hasVersion(quota.NewestVersion)(t)
}

func (r *rollout) rulesHaveDefaults(t *testing.T) {
	admin := quoratev1.NewAdminClient(r.dialLeader(t))
	harness.Await(t, "the monthly bucket is a fixed window", func() error {
		have, err := admin.GetRules(t.Context(), &quoratev1.GetRulesRequest{})
		const want = "{key: bucket, rate_limit: {unit: month, quota: {algorithm: fixed_window}"
		if err == nil && !strings.Contains(have.GetSources()[0].GetText(), want) {
			return fmt.Errorf("have %v", have)
		}
		return err
	})
}

// hasVersion returns the step that waits until all nodes have a cluster version.
func (r *rollout) hasVersion(want quota.ClusterVersion) func(*testing.T) {
	return func(t *testing.T) {
		harness.Await(t, fmt.Sprint("all nodes have version ", want), func() error {
			for _, status := range r.statuses(t) {
				if v := quota.ClusterVersion(status.GetClusterVersion()); v != want {
					return fmt.Errorf("%s has version %d", status.GetNode(), v)
				}
			}
			return nil
		})
	}
}

// startOldAgent starts an agent of eu, and waits until its log matches the pattern why.
func (r *rollout) startOldAgent(t *testing.T, name, redis, why string) {
	r.startAgent(t, r.old, name, "--region", "eu", "--redis", redis, "--http-addr", "127.0.0.1:0")
	harness.Await(t, "the agent logs why it is refused", func() error {
		text, err := os.ReadFile(filepath.Join(r.Dir(), name+".log"))
		if err == nil && !regexp.MustCompile(why).Match(text) {
			return fmt.Errorf("its log is:\n%s", text)
		}
		return err
	})
}

// oldAgentIsRefused starts two. The layout of the region's Redis can stop an agent before it asks the coordinators, so
// the second one has an empty Redis.
func (r *rollout) oldAgentIsRefused(t *testing.T) {
	const name, why = "eu-late", "the agent is too old"
	r.startOldAgent(t, "eu-old", r.Region("eu").StoreURL(), why+"|Redis has layout .* upgrade this agent")
	r.startOldAgent(t, name, redistest.Run(t).URL(), why)
	harness.Await(t, "operators see the refusal", func() error {
		leader, err := r.Leader(t.Context())
		if err != nil {
			return err
		}
		answer, err := leader.Admin().ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
		if !slices.ContainsFunc(answer.GetRefused(), func(a *quoratev1.RefusedAgent) bool {
			return a.GetAgent() == name && strings.Contains(a.GetReason(), why)
		}) {
			return errors.Join(fmt.Errorf("refused are %v", answer.GetRefused()), err)
		}
		return nil
	})
}

func (r *rollout) statuses(t *testing.T) (all []*quoratev1.NodeStatusResponse) {
	t.Helper()
	for _, c := range r.Coordinators() {
		status, err := c.Status(t.Context())
		must(t, err)
		all = append(all, status)
	}
	return all
}

// nodesAgree checks that all coordinators, old or new, have computed the same state from the same log.
func (r *rollout) nodesAgree(t *testing.T) {
	t.Helper()
	var hashes stateHashes
	harness.Await(t, "all nodes agree on a recent entry", func() error {
		err := hashes.add(r.statuses(t))
		if errors.Is(err, errDiverged) {
			t.Fatal(err)
		}
		return err
	})
}
