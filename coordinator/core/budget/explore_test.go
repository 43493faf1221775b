package budget

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/core/allowance"
)

var worlds = flag.Int("worlds", 36, "how many random worlds TestRandomWorlds explores")

// exploration is a random world with its checker. The checker sees admissions and bookings, and reads no usage of the
// books.
type exploration struct {
	*world
	algorithm string
	requests  int
	highest   quota.Tokens // limit so far
	lossy     bool         // stores lose data, and books are restored
	replicas  map[string]*allowance.Lines
	admitted  map[quota.Key][]Slot
	charged   map[quota.Key]quota.Tokens
	bookings  map[quota.Key]quota.Tokens
}

var customers = []string{"ann", "bob"}

// TestRandomWorlds checks the bound, that each charge is booked once, that the last token can be spent after the
// faults, and that a snapshot gives the same books. In a third of the worlds the planner's proposals are random.
func TestRandomWorlds(t *testing.T) { randomWorlds(t, quota.NewestVersion, *worlds) }

func randomWorlds(t *testing.T, cluster quota.ClusterVersion, seeds int) {
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			x := &exploration{
				algorithm: []string{"fixed_window", "sliding_window_log", "token_bucket"}[seed%3], lossy: seed%4 == 3,
				replicas: map[string]*allowance.Lines{}, admitted: map[quota.Key][]Slot{},
				charged: map[quota.Key]quota.Tokens{}, bookings: map[quota.Key]quota.Tokens{},
			}
			x.world = newWorldAt(t, cluster, seed, "domain: shop", "ap", "eu", "us")
			x.requests, x.oneWay = 20+x.rand.IntN(300), step*quota.Micros(1+x.rand.IntN(10))
			x.editLimit(x.requests)
			x.booked = x.sawBooking
			if seed/3%3 == 0 {
				x.tamper = x.proposeWildly
			}
			for range 300 {
				x.step()
			}
			x.heal()
		})
	}
}

func (x *exploration) editLimit(requests int) {
	x.highest = max(x.highest, tokens(requests))
	x.edit(limit(requests, "day", fmt.Sprintf("algorithm: %s, standing_share: %v", x.algorithm, []float64{0, 0.1, 0.9, 1}[x.rand.IntN(4)])))
}

func (x *exploration) proposeWildly(p *Command) {
	for i := range p.Bookings {
		bk := &p.Bookings[i]
		bk.Wishes = usage.Table{Defaults: []usage.Allowance{{Name: "shop/user#", Tokens: tokens(x.rand.IntN(x.requests))}}}
		for _, name := range customers {
			if k := x.check(0, user(name)).Key; usage.ShardOf(k) == bk.Shard && x.rand.IntN(2) == 0 {
				bk.Wishes.Exceptions = append(bk.Wishes.Exceptions,
					usage.Allowance{Name: string(k), Tokens: max(usage.None, tokens(x.rand.IntN(3*x.requests)-x.requests))})
			}
		}
	}
}

func (x *exploration) step() {
	s, n := x.sites[x.rand.IntN(len(x.sites))], x.rand.IntN
	switch what := n(100); {
	case what < 40:
		x.request(s, 1+n(1+n(x.requests/2)))
	case what < 50: // a customer takes all that they can get, in all regions at once
		for _, s := range x.sites {
			x.request(s, 0)
		}
	case what < 82:
		x.pass(step * quota.Micros(1+n(12)))
	case what < 84:
		x.skip(hour * quota.Micros(1+n(20)))
	case what < 88:
		s.cut, s.lose = n(3) == 0, []float64{0, 0.3}[n(2)]
	case what < 90:
		x.elect()
	case what < 92:
		x.editLimit([]int{x.requests, x.requests, x.requests / 4, 1}[n(4)])
	case what < 94:
		x.weigh(s.name, int64(n(4)))
	case what < 96:
		x.reopen()
	case !x.lossy:
	case what < 97:
		s.lines = new(allowance.Lines)
	case what < 99 || x.replicas[s.name] == nil:
		x.replicas[s.name] = s.lines.Clone()
	default:
		s.lines = x.replicas[s.name].Clone()
	}
}

// reopen replaces the books by their snapshot.
func (x *exploration) reopen() {
	restored, err := Restore(x.books.Snapshot(), x.cfg)
	if err != nil || restored.Hash() != x.books.Hash() {
		x.t.Fatalf("the snapshot gives other books: %v", err)
	}
	x.books = restored
	x.elect()
}

// request asks for a cost, or with 0 for all the headroom that there is.
func (x *exploration) request(s *site, cost int) {
	a := x.check(cost, user(customers[x.rand.IntN(len(customers))]))
	if cost == 0 {
		a.Cost = max(quota.Token, s.take(a).Room)
		a.Need = a.Cost
	}
	if !s.take(a).Fits {
		return
	}
	x.charged[a.Key] += a.Cost
	x.admitted[a.Key] = append(x.admitted[a.Key], Slot{began + x.now, a.Cost})
	if !x.lossy {
		x.checkBound(a.Key)
	}
}

// checkBound tests every span that ends now.
func (x *exploration) checkBound(k quota.Key) {
	now, sum := began+x.now, quota.Tokens(0)
	for _, e := range slices.Backward(x.admitted[k]) {
		most := x.highest
		switch {
		case x.algorithm == "token_bucket":
			most += quota.Tokens(float64(x.highest)*float64(now-e.At)/float64(day)) + 1
		case x.algorithm == "fixed_window" && e.At/day != now/day, e.At <= now-day:
			return
		}
		if sum += e.Tokens; sum > most {
			x.t.Fatalf("%s: %v admitted in %v, at most %v", k, sum, (now - e.At).Duration(), most)
		}
	}
}

func (x *exploration) sawBooking(_ string, bk Booking) {
	for _, e := range bk.Entries {
		if x.bookings[e.Key] += e.Net; x.bookings[e.Key] > x.charged[e.Key] {
			x.t.Fatalf("%s: %v booked, and only %v charged", e.Key, x.bookings[e.Key], x.charged[e.Key])
		}
	}
}

func (x *exploration) heal() {
	for _, s := range x.sites {
		s.cut, s.lose = false, 0
	}
	x.tamper = nil
	x.editLimit(x.requests)
	x.pass(6 * quota.Second)
	if !x.lossy && !maps.Equal(x.bookings, x.charged) {
		x.t.Fatalf("charged %v, booked %v", x.charged, x.bookings)
	}
	x.booked = nil
	for _, name := range customers {
		k := x.check(0, user(name)).Key
		least := x.books.Usage(k).Left().Floor()
		have := int64(x.sites[x.rand.IntN(len(x.sites))].spend(1e6, 1+x.rand.IntN(x.requests), user(name)))
		if most := least + map[string]int64{"token_bucket": 1}[x.algorithm]; have < least || have > most {
			x.t.Fatalf("%s has spent %d of %d that were left", name, have, least)
		}
	}
}
