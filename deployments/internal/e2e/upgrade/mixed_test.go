//go:build upgrade

package upgrade

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/sim/live"
)

// subscriberRule continues busyRules. It takes the name of the budget.
const subscriberRule = `  - key: subscriber
    rate_limits: [{name: %s, unit: month, requests_per_unit: 100000, quota: {algorithm: fixed_window}}]
`

// subscribers is enough for several accounts in each shard.
const subscribers = 300

// TestRollingUpgradeWithSnapshots has nodes of the last release and of the working tree catch up from each other's
// snapshots, while regions book usage. Their state hashes must be equal after each step.
func TestRollingUpgradeWithSnapshots(t *testing.T) {
	r := &rollout{old: released(t, harness.PreviousRelease), next: present(t)}
	t.Parallel() // after the builds, which would starve a cluster under load
	rules := func(name string) string { return customerRules(t) + busyRules + fmt.Sprintf(subscriberRule, name) }
	rename := func(name string) func(*testing.T) {
		return func(t *testing.T) { must(t, r.ApplyRules(t.Context(), rules(name))) }
	}
	r.cluster = startCluster(t, live.Options{
		Binaries: string(r.old), Rules: rules("first"),
		Regions: []live.RegionSpec{{Name: "eu", Store: live.StoreRedis}, {Name: "us", Store: live.StoreRedis}},
	})
	r.pending = []string{"n1", "n2", "n3"}
	r.customers = newCustomers(r.World)
	r.startLoad(t)
	r.startBusyCustomers(t)

	for _, step := range []step{
		{"subscribers get records, and spend", r.startSubscribers},
		{"the old nodes take snapshots", func(t *testing.T) { r.takeSnapshots(t, r.old) }},
		{"a follower is upgraded", r.follower},
		{"it gets an old node's snapshot", func(t *testing.T) { r.sendSnapshot(t, r.old, r.next) }},
		{"a budget is renamed under an old leader", rename("second")},
		{"the new node takes a snapshot", func(t *testing.T) { r.takeSnapshots(t, r.next) }},
		{"it leads", r.newNodeLeads},
		{"an old node gets its snapshot", func(t *testing.T) { r.sendSnapshot(t, r.next, r.old) }},
		{"a budget is renamed under a new leader", rename("third")},
		{"busy customers are billed exactly", r.busyCustomersAreBilled},
	} {
		if !t.Run(step.name, func(t *testing.T) {
			step.do(t)
			r.nodesAgree(t)
			must(t, r.Died())
		}) {
			return
		}
	}
}

// startSubscribers gives customers their own limits, and with these per-key allowances. They spend in all regions.
func (r *rollout) startSubscribers(t *testing.T) {
	records := &quoratev1.ImportCustomersRequest{Domain: "shop"}
	var tracks []*live.Track
	for i := range subscribers {
		keys := map[string]string{"subscriber": fmt.Sprint(i)}
		records.Rows = append(records.Rows, &quoratev1.CustomerRow{Keys: keys, Limit: new(uint32(1000 * (1 + i)))})
		tracks = append(tracks, r.trackMonthly("subscriber", keys["subscriber"]))
	}
	answer, err := quoratev1.NewCustomersClient(r.dialLeader(t)).ImportCustomers(t.Context(), records)
	must(t, err)
	if problems := answer.GetProblems(); len(problems) > 0 {
		t.Fatal(problems)
	}
	for _, region := range r.Regions() {
		n := 0
		r.load(t, live.LoadSpec{Region: region.Name, Requests: func() (live.Request, bool) {
			n++
			return live.Request{At: time.Duration(n) * time.Second / 50, Track: tracks[n%subscribers], Cost: 1}, true
		}})
	}
}

// nodesOf returns the coordinators that run some binaries.
func (r *rollout) nodesOf(b binaries) []*live.Coordinator {
	runsOthers := func(c *live.Coordinator) bool { return r.isOld(c.Name) != (b == r.old) }
	return slices.DeleteFunc(slices.Clone(r.Coordinators()), runsOthers)
}

// takeSnapshots has each node of some binaries write a snapshot. Raft's timer would take minutes, but a node that
// starts with a large log file does so at once. The file is extended with a hole, which takes no space.
func (r *rollout) takeSnapshots(t *testing.T, b binaries) {
	for _, c := range r.nodesOf(b) {
		must(t, c.Stop())
		before := r.newestSnapshot(t, c)
		log := filepath.Join(r.Dir(), c.Name, "raft.db")
		must(t, os.Truncate(log, 256<<20))
		must(t, r.ReplaceCoordinator(t.Context(), c, string(b)))
		harness.Await(t, c.Name+" has a new snapshot", func() error {
			if bytes.Equal(r.newestSnapshot(t, c), before) {
				return errors.New("none yet")
			}
			return nil
		})
		must(t, c.Stop())
		deleteFirstEntry(t, log)
		must(t, r.ReplaceCoordinator(t.Context(), c, string(b)))
	}
}

// deleteFirstEntry compacts a log, as Raft does only after thousands of entries. An empty node then needs a snapshot.
func deleteFirstEntry(t *testing.T, path string) {
	log, err := raftboltdb.NewBoltStore(path)
	must(t, err)
	first, err := log.FirstIndex()
	must(t, err)
	must(t, log.DeleteRange(first, first))
	must(t, log.Close())
}

// sendSnapshot replaces a node's disk, and checks that the node then has the snapshot of a node of the other kind.
func (r *rollout) sendSnapshot(t *testing.T, from, to binaries) {
	receiver := r.nodesOf(to)[0]
	var offered [][]byte
	noteOffered := func() {
		for _, c := range r.nodesOf(from) {
			offered = append(offered, r.newestSnapshot(t, c))
		}
	}
	noteOffered()
	must(t, receiver.LoseDisk())
	must(t, r.Replace(t.Context(), receiver))
	r.nodesAgree(t)
	noteOffered() // the leader may have taken another one meanwhile

	received := r.newestSnapshot(t, receiver)
	if !slices.ContainsFunc(offered, func(s []byte) bool { return bytes.Equal(s, received) }) {
		t.Fatalf("the snapshot of %s (%d bytes) is not from the other release", receiver.Name, len(received))
	}
	if n := bytes.Count(received, []byte("|subscriber=")); n <= subscribers {
		t.Fatalf("the snapshot has %d keys, too few for the accounts and allowances of %d customers", n, subscribers)
	}
}

// newestSnapshot returns the content of a node's last complete snapshot, or nil if it has none.
func (r *rollout) newestSnapshot(t *testing.T, c *live.Coordinator) (content []byte) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(r.Dir(), c.Name, "snapshots", "*[0-9]", "state.bin"))
	must(t, err)
	var newest time.Time
	for _, path := range paths {
		file, err := os.Stat(path)
		must(t, err)
		if file.ModTime().After(newest) {
			newest = file.ModTime()
			content, err = os.ReadFile(path)
			must(t, err)
		}
	}
	return content
}
