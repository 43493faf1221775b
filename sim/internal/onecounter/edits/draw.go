package edits

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/quorate/quorate/sim/internal/onecounter/ratemodel"
)

// Profile narrows what Draw makes. The zero value draws everything.
type Profile struct {
	// Focus makes each edit change the number of requests, or the rule, of one tenant's bots. Only they send requests.
	Focus bool
	// Dip implies Focus. The first edit moves the bots to a rule with a lower limit, and the second raises their limit.
	Dip bool
	// Algorithm is that of the first rules, or "" for any.
	Algorithm string
}

// generator draws one series.
type generator struct {
	Profile
	rand   *rand.Rand
	series Series
	rules  ruleHistory
	// usual is the limit that rules vary, and numbers are their requests per unit. There are few, so that keys often
	// move between equal limits.
	usual   ratemodel.Limit
	numbers []int64
	// selectors are those of all possible rules.
	selectors []ratemodel.Key
	// customers send the requests. The first two also get limits of their own.
	customers []ratemodel.Key
	regions   int
}

func oneOf[T any](g *generator, all ...T) T { return all[g.rand.IntN(len(all))] }

func (g *generator) oneIn(n int) bool { return g.rand.IntN(n) == 0 }

// Draw returns the series of a seed.
func Draw(seed uint64, p Profile) Series {
	p.Focus = p.Focus || p.Dip
	random := rand.New(rand.NewPCG(seed, 1))
	for {
		g := &generator{Profile: p, rand: random}
		g.drawSetUp()
		if g.drawEdits() {
			g.drawEnd()
			return withPairs(g.series, rand.New(rand.NewPCG(seed, 2)))
		}
	}
}

// withPairs lets a greedy pair ask beside some of the greedy customers.
func withPairs(series Series, random *rand.Rand) (all Series) {
	for _, s := range series {
		all = append(all, s)
		if s.verb == greedy && random.IntN(4) == 0 {
			all = append(all, step{verb: greedyPair, key: s.key})
		}
	}
	return all
}

func (g *generator) add(s step) {
	g.series = append(g.series, s)
	g.rules = g.rules.after(s)
}

func (g *generator) sleep(d time.Duration) { g.add(step{verb: sleep, pause: d}) }

func regionName(i int) string { return fmt.Sprint("r", i) }

func (g *generator) drawSetUp() {
	g.regions = oneOf(g, 1, 2, 2, 3, 3, 3, 3, 5)
	for i := 1; i < g.regions; i++ {
		g.add(step{verb: addRegion, region: regionName(i), number: oneOf[int64](g, 1, 1, 1, 3)})
	}
	if g.oneIn(5) {
		g.add(step{verb: setAgents, number: 2})
	}
	g.drawUsualLimit()
	g.drawNames()
	for _, selector := range g.selectors {
		isGeneral := selector.Tenant == ratemodel.Any && selector.User == ratemodel.Any
		if isGeneral || g.oneIn(2) {
			g.add(step{verb: setRule, key: selector, limit: g.resized(g.usual)})
		}
	}
	g.add(step{verb: start})
}

// drawNames draws the selectors and the customers. Most selectors overlap at the bots of apex-trial.
func (g *generator) drawNames() {
	key := func(domain, tenant, user string) ratemodel.Key {
		return ratemodel.Key{Domain: domain, Tenant: tenant, User: user}
	}
	overrides := []ratemodel.Key{
		key("api", "a*", "*"), key("api", "*-trial", "*"), key("api", "apex-trial", "*"),
		key("api", "*", "bot-*"), key("api", "a*", "bot-*"),
	}
	if !g.Focus {
		overrides = append(overrides, key("api", "acme", "*"), key("api", "*", "1"), key("api2", "a*", "*"),
			key("api", "10.9.0.0/16", "*"), key("api", "10.9.1.0/24", "*"))
	}
	g.selectors = []ratemodel.Key{key("api", "*", "*"), key("api2", "*", "*")}
	for _, i := range g.rand.Perm(len(overrides))[:5] {
		g.selectors = append(g.selectors, overrides[i])
	}
	for id := 1; id <= 6; id++ {
		bot := fmt.Sprint("bot-", id)
		if g.Focus || id <= 3 {
			g.customers = append(g.customers, key("api", "apex-trial", bot))
		}
		tenant := oneOf(g, "acme", "acme", "apex-trial", "zen-trial", "globex", "10.9.1.1")
		other := key(oneOf(g, "api", "api", "api2"), tenant, oneOf(g, bot, fmt.Sprint(id)))
		if !g.Focus && !slices.Contains(g.customers, other) {
			g.customers = append(g.customers, other)
		}
	}
}

// drawEdits draws the edits and the requests between them. It reports false if they cannot fit the profile.
func (g *generator) drawEdits() bool {
	for _, k := range g.regulars() {
		if !g.oneIn(3) {
			g.spendQuietly(k)
		}
	}
	g.sleep(oneOf(g, time.Second, 5*time.Second, 20*time.Second))
	edits := 2 + g.rand.IntN(6)
	if g.Focus {
		edits = 2 + g.rand.IntN(3)
	}
	for i := range edits {
		s, found := g.fittingEdit(i)
		if !found {
			return false
		}
		g.add(s)
		g.drawRequests(12)
		if g.oneIn(4) { // the next edit meets this one's rollout
			g.sleep(oneOf(g, 10*time.Millisecond, 100*time.Millisecond, 3*time.Second))
			continue
		}
		g.sleep(ratemodel.Rollout + time.Second)
		g.drawRequests(5)
		g.sleep(g.pause())
	}
	return true
}

// regulars returns the customers who may send requests before the end. The others are new then.
func (g *generator) regulars() []ratemodel.Key { return g.customers[:len(g.customers)-2] }

// pause is mostly short. Sometimes, a limit refills in part or in full.
func (g *generator) pause() time.Duration {
	switch {
	case g.oneIn(60):
		return g.usual.Unit * oneOf[time.Duration](g, 5, 11) / 10
	case g.oneIn(6):
		return oneOf(g, 30*time.Second, 75*time.Second)
	}
	return oneOf(g, time.Second, 5*time.Second)
}

// spendQuietly stays below half of a standing share, so that the coordinators do not hear of the key.
func (g *generator) spendQuietly(k ratemodel.Key) {
	percent := int64(45 * g.rules.current.Match(k).Limit.StandingShare)
	g.add(step{verb: spend, key: k, number: percent, region: oneOf(g, everywhere, everywhere, everywhere, homeRegion)})
}

// drawRequests lets about one in n customers do something.
func (g *generator) drawRequests(n int) {
	for _, k := range g.regulars() {
		switch g.rand.IntN(4 * n) {
		case 0:
			g.spendQuietly(k)
		case 1:
			g.add(step{verb: spend, key: k, number: 85, region: oneOf(g, everywhere, homeRegion)})
		case 2:
			g.add(step{verb: greedy, key: k})
		case 3:
			g.add(step{verb: patient, key: k})
		}
	}
}

// drawEnd lets each customer ask for everything. If the quorum is lost, some have waited for that.
func (g *generator) drawEnd() {
	everybody := func(v verb, keys []ratemodel.Key, pause time.Duration) {
		for _, k := range keys {
			g.add(step{verb: v, key: k})
		}
		g.sleep(pause)
	}
	if !g.oneIn(4) {
		g.sleep(ratemodel.Rollout + g.pause())
		everybody(patient, g.customers, 5*time.Second)
		everybody(greedy, g.customers, greed)
		return
	}
	early := slices.DeleteFunc(slices.Clone(g.customers), func(ratemodel.Key) bool { return g.oneIn(2) })
	everybody(greedy, early, oneOf(g, 50*time.Millisecond, time.Second, 2*greed))
	g.add(step{verb: loseQuorum})
	everybody(greedy, g.customers, oneOf(g, 15*time.Second, 70*time.Second)) // leases end, and lent shares return
	everybody(greedy, g.customers, greed)
}
