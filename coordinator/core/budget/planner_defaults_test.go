package budget

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// bareLeader is a planner with its books, whose regions are played by the test.
type bareLeader struct {
	t       testing.TB
	cfg     Config
	books   *Books
	planner *Planner
	now     quota.Micros
}

func newBareLeader(t testing.TB, regions int, document string) *bareLeader {
	l := &bareLeader{t: t, books: NewBooks(), planner: NewPlanner(), now: quota.Second}
	l.cfg.Cluster = quota.NewestVersion
	for i := range regions {
		l.cfg.Regions = append(l.cfg.Regions, fmt.Sprint("r", i))
		l.cfg.Shares = append(l.cfg.Shares, quota.Share{Region: l.cfg.Regions[i], Weight: 1})
	}
	l.edit(document)
	l.settle(l.cfg.Regions...)
	return l
}

// edit changes the rules. The previous ones stay in use.
func (l *bareLeader) edit(document string) {
	l.cfg.Sources = []quota.Source{{Name: "shop.yaml", Text: document}}
	set, err := rules.Parse(l.cfg.Sources)
	if err != nil {
		l.t.Fatal(err)
	}
	if l.cfg.Rules != nil {
		l.cfg.Older = []*rules.Set{l.cfg.Rules}
	}
	l.cfg.Rules = set
	l.cfg.Version++
	l.cfg.RulesVersion++
	l.books.Follow(l.cfg)
	l.post(Command{Turn: l.books.Behind()})
}

func (l *bareLeader) post(p Command) {
	if err := l.books.Post(p); err != nil {
		l.t.Fatal(err)
	}
}

func (l *bareLeader) settle(regions ...string) {
	for range 3 {
		for _, name := range regions {
			l.round(name, nil)
		}
	}
}

// round books a batch of each line, with one token for each key.
func (l *bareLeader) round(region string, spent []quota.Key, wants ...usage.Want) Command {
	req := &usage.Request{Wall: began + l.now, Wants: wants}
	for shard := range usage.Shards {
		last := l.books.region(region).lines[shard].last
		req.Batches = append(req.Batches, usage.Batch{Shard: shard, ID: last + 1, Prev: last})
	}
	for _, k := range spent {
		b := &req.Batches[usage.ShardOf(k)]
		b.Entries = append(b.Entries, usage.Entry{Key: k, Net: quota.Token, Made: req.Wall, Latest: req.Wall})
	}
	command := l.planner.Receive(l.now, req.Wall, l.books, region, req)
	l.post(command)
	l.planner.Answer(l.now, l.books, region, req)
	return command
}

func monthlyBudgets(n, requests int) string {
	var text strings.Builder
	text.WriteString("domain: shop\ndescriptors:\n")
	for i := range n {
		fmt.Fprintf(&text, "- {key: k%d, rate_limit: {unit: month, requests_per_unit: %d}}\n", i, requests)
	}
	return text.String()
}

func TestARoundCostsNoMoreWhileARegionMissesAnEdit(t *testing.T) {
	l := newBareLeader(t, 5, monthlyBudgets(30, 100_000))
	var customers []quota.Key
	for i := range 200 {
		customers = append(customers, quota.Key(fmt.Sprint("shop|k0=c", i)))
	}
	round := func() { l.round("r0", customers) }
	usual := testing.AllocsPerRun(3, round)

	l.edit(monthlyBudgets(30, 100_000) + "- {key: ip, rate_limit: {unit: second, requests_per_unit: 5}}\n")
	if have := testing.AllocsPerRun(3, round); have > 1.1*usual {
		t.Errorf("a round takes %.0f allocations, and usually %.0f", have, usual)
	}
	command := l.round("r0", customers)
	for _, bk := range command.Bookings {
		if len(bk.Wishes.Defaults)+len(bk.Wishes.Exceptions) > 0 {
			t.Fatalf("the log gets proposals that change nothing: %+v", bk.Wishes)
		}
	}
}

func TestDefaultsFollowEditsWhileARegionIsDown(t *testing.T) {
	l := newBareLeader(t, 3, monthlyBudgets(2, 30_000))
	expect := func(when string, classes int, share uint64) {
		t.Helper()
		l.settle("r0", "r1")
		for shard := range usage.Shards {
			have := listOf(l.books.region("r0").lines[shard].defaults.now)
			if len(have) != classes || have[0].Tokens != quota.Whole(share) {
				t.Fatalf("%s: shard %d has %v, want %d defaults and first %d", when, shard, have, classes, share)
			}
		}
	}
	expect("at first", 2, 9000)
	l.edit(monthlyBudgets(3, 60_000))
	expect("after a raise and a new budget", 3, 18_000)
	l.edit(monthlyBudgets(1, 60_000))
	expect("while removed budgets are in use", 3, 18_000)
	l.cfg.Older = nil
	l.books.Follow(l.cfg)
	expect("when all regions have the edit", 1, 18_000)
}
