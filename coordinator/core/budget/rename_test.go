package budget

import (
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/allowance"
)

// rollout is a world in which each region gets the rules at a time of its own. ann may spend 1,000 on the plan free.
type rollout struct {
	*world
	adopted map[string]*rules.Set
}

// twoPlans returns rules with the name and the block `quota` of the plans free and pro.
func twoPlans(name, free, pro string) string {
	const plan = "{key: plan, value: %s, descriptors: [{key: user, rate_limits: [{name: %s, unit: month, " +
		"requests_per_unit: %d, quota: {algorithm: fixed_window, %s}}]}]}"
	return fmt.Sprintf("{domain: shop, descriptors: ["+plan+", "+plan+"]}",
		"free", name, 1000, free, "pro", name, 50000, pro)
}

func wallet(name string) string {
	return "{domain: shop, descriptors: [{key: plan, value: free, descriptors: [{key: user, " +
		"rate_limits: [{name: " + name + ", quota: {prepaid: true}}]}]}]}"
}

const largeShare = "standing_share: 0.9"

// renamings are the rules before and after some edits, at the default share unless their name says otherwise.
var renamings = map[string][]string{
	"a new name":          {twoPlans("a", "", ""), twoPlans("b", "", "")},
	"one counter":         {twoPlans("a", "", ""), twoPlans("a", "counter: c", "counter: c")},
	"a new counter":       {twoPlans("a", "counter: c", "counter: c"), twoPlans("a", "counter: d", "counter: d")},
	"two counters in one": {twoPlans("a", "counter: c", "counter: d"), twoPlans("a", "counter: e", "counter: e")},
	"no counter any more": {twoPlans("a", "counter: c", ""), twoPlans("a", "", "")},
	"there and back":      {twoPlans("a", "", ""), twoPlans("b", "", ""), twoPlans("a", "", "")},
	"prepaid":             {wallet("a"), wallet("b")},
	"large shares": {
		twoPlans("a", largeShare, ""), twoPlans("b", largeShare, ""), twoPlans("b", largeShare+", counter: c", ""),
	},
}

func newRollout(t *testing.T, seed uint64, document string) *rollout {
	x := &rollout{world: newWorld(t, seed, "domain: shop", "ap", "eu", "us"), adopted: map[string]*rules.Set{}}
	x.oneWay = 40 * millisecond
	x.edit(document)
	x.adopt("ap", "eu", "us")
	x.pass(quota.Second / 2)
	if x.cfg.Rules.Budgets()[0].Limit.Prepaid() {
		if err := x.amend(Change{Key: x.askIn("us", 0).Key, ID: "order", TopUp: tokens(1000)}); err != nil {
			t.Fatal(err)
		}
	}
	x.pass(quota.Second / 2)
	return x
}

func (x *rollout) propose(document string) {
	x.cfg.Older = append(x.cfg.Older, x.cfg.Rules)
	x.cfg.UpToDate = nil
	x.edit(document)
}

func (x *rollout) adopt(regions ...string) {
	for _, name := range regions {
		x.adopted[name] = x.cfg.Rules
	}
	isBehind := func(name string) bool { return x.adopted[name] != x.cfg.Rules }
	x.cfg.UpToDate = slices.DeleteFunc(slices.Clone(x.cfg.Regions), isBehind)
	if len(x.cfg.UpToDate) == len(x.cfg.Regions) {
		x.cfg.Older = nil
	}
	x.books.Follow(x.cfg)
}

// askIn returns a request of ann by the rules of a region.
func (x *rollout) askIn(region string, cost int) usage.Check {
	there := *x.world
	there.cfg.Rules = x.adopted[region]
	return there.check(cost, customer("plan=free,user=ann")...)
}

// takeAll spends the whole allowance of a region.
func (x *rollout) takeAll(s *site) int {
	headroom := int(s.take(x.askIn(s.name, 0)).Room.Floor())
	if headroom > 0 && s.take(x.askIn(s.name, headroom)).Fits {
		return headroom
	}
	return 0
}

func (x *rollout) mustServe(region string, cost int, within quota.Micros) {
	x.t.Helper()
	if o, waited := x.site(region).await(x.askIn(region, cost), within); !o.Fits {
		x.t.Fatalf("%s denies %d after %v: %+v", region, cost, waited.Duration(), o)
	}
}

// act does something at random, and returns what ann has got.
func (x *rollout) act() (got int) {
	s := x.sites[x.rand.IntN(len(x.sites))]
	switch what := x.rand.IntN(20); {
	case what < 4:
		if cost := 1 + x.rand.IntN(120); s.take(x.askIn(s.name, cost)).Fits {
			return cost
		}
	case what < 5:
		return x.takeAll(s)
	case what < 7 && !s.cut && x.books.Behind() == 0:
		x.adopt(s.name)
	case what == 7:
		s.cut = !s.cut && s.name == "ap"
	default:
		x.pass(step * quota.Micros(1+x.rand.IntN(25)))
	}
	return 0
}

// followWithSnapshot checks that books from a snapshot take each command alike. With wild, the proposals are huge.
func (x *rollout) followWithSnapshot(wild bool) {
	x.tamper = func(p *Command) {
		for i := 0; wild && i < len(p.Bookings); i++ {
			if k := x.askIn(p.Region, 0).Key; usage.ShardOf(k) == p.Bookings[i].Shard {
				p.Bookings[i].Wishes.Exceptions = []usage.Allowance{{Name: string(k), Tokens: tokens(1000)}}
			}
		}
		if x.rand.IntN(8) > 0 {
			return
		}
		twin, err := Restore(x.books.Snapshot(), x.cfg)
		if err != nil || twin.Post(*p) != nil || x.books.Post(*p) != nil || twin.Hash() != x.books.Hash() {
			x.t.Fatalf("books from a snapshot differ after %+v: %v", p, err)
		}
	}
}

func TestARenamedBudgetAdmitsExactlyItsLimit(t *testing.T) {
	for name, documents := range renamings {
		for seed := range uint64(*worlds / 9) {
			t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) {
				x := newRollout(t, seed, documents[0])
				x.followWithSnapshot(seed%4 == 3)
				got := 0
				for i, document := range documents {
					if i > 0 {
						x.propose(document)
					}
					for range x.rand.IntN(15 + 45*i) {
						got += x.act()
					}
				}
				x.tamper = nil
				x.site("ap").cut = true
				x.pass(TickEvery + step)
				x.adopt("eu", "us")
				for range 6 {
					if cost := max(1, (1000-got)/2); x.site("us").take(x.askIn("us", cost)).Fits {
						got += cost
					}
					x.pass(quota.Second / 5)
					got += x.takeAll(x.site("us")) + x.takeAll(x.site("eu"))
				}
				got += x.takeAll(x.site("ap"))
				x.site("ap").cut = false
				x.adopt("ap")
				x.pass(2 * quota.Second)
				got += x.site("eu").spend(2000, 256, customer("plan=free,user=ann")...)
				if got != 1000 {
					t.Errorf("ann has got %d of 1000", got)
				}
			})
		}
	}
}

func TestAPartitionedRegionKeepsOnlyItsOwnFormerAllowance(t *testing.T) {
	for name, documents := range renamings {
		t.Run(name, func(t *testing.T) {
			x := newRollout(t, 1, documents[0])
			x.site("ap").take(x.askIn("ap", 400)) // denied, which leaves a per-key allowance to an unused account
			x.pass(quota.Second)
			x.site("ap").cut = true
			for _, document := range documents[1:] {
				x.propose(document)
				x.pass(4 * quota.Second)
				x.adopt("eu", "us")
			}
			here := x.site("us").spend(2000, 256, customer("plan=free,user=ann")...)
			if there := x.takeAll(x.site("ap")); there < 400 || here+there != 1000 {
				t.Errorf("ann has got %d in the partitioned region and %d elsewhere, want 1000 together", there, here)
			}
		})
	}
}

// The leader splits a tick that closes many accounts into many commands, which one log entry holds.
func TestTheCommandsOfATickScanOneShardForOldKeys(t *testing.T) {
	x := newRollout(t, 1, renamings["a new name"][0])
	x.propose(renamings["a new name"][1])
	x.pass(quota.Second)
	x.adopt("ap", "eu", "us")
	x.pass(3 * quota.Second)
	x.books.renames.perKey = usage.All

	commands := make([]Command, 10)
	commands[0].Now = x.books.now + TickEvery
	for _, p := range commands {
		if err := x.books.Post(p); err != nil {
			t.Fatal(err)
		}
	}
	if scanned := usage.All &^ x.books.renames.perKey; scanned != usage.Only(0) {
		t.Errorf("scanned the shards %b, want only the first", scanned)
	}
}

func TestRequestsAreServedThroughoutARename(t *testing.T) {
	for _, name := range []string{"a new name", "one counter", "a new counter", "no counter any more"} {
		t.Run(name, func(t *testing.T) {
			x := newRollout(t, 1, renamings[name][0])
			twoRounds := 4*x.oneWay + 4*allowance.MinPause
			for _, s := range x.sites { // so that the regions hold nearly all that is left
				x.mustServe(s.name, 100, quota.Second)
			}
			x.pass(quota.Second)
			x.propose(renamings[name][1])
			var offered []string
			for range 30 {
				x.pass(quota.Second / 10)
				x.adopt(offered...)
				for _, s := range x.sites {
					x.mustServe(s.name, 1, 0)
					if x.books.Behind() == 0 && !x.books.AwaitsRename(s.name) && s.name != "ap" {
						offered = append(offered, s.name)
					}
				}
			}
			if len(x.cfg.UpToDate) != 2 {
				t.Fatalf("only %v have got the new rules", x.cfg.UpToDate)
			}
			x.mustServe("us", 100, twoRounds)
			x.mustServe("ap", 450, quota.Second)
			x.adopt("ap")
			x.pass(3 * quota.Second)
			for range usage.Shards {
				x.skip(TickEvery)
			}
			if x.books.renames.mayBeHeld() {
				t.Errorf("bookings still look for former keys: %+v", x.books.renames)
			}
		})
	}
}
