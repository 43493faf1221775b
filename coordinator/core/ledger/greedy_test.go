package ledger

import (
	"cmp"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// A customer spends the standing shares, and then all that the pool has. No time passes. So he never gets more than the
// highest limit, in whatever order edits are adopted, leases begin and end, and regions go away.
func TestEditsGiveNoMoreThanTheHighestLimit(t *testing.T) {
	seeds := uint64(300)
	if os.Getenv("QUORATE_LONG") != "" {
		seeds = 20_000
	}
	for algorithm, key := range map[string]quota.Key{"token_bucket": "api|user=bob", "fixed_window": bobs(7), "sliding_window_log": "api|user=bob##log+60"} {
		t.Run(algorithm, func(t *testing.T) {
			gotAll := 0
			for seed := range seeds {
				g := &greedy{random: rand.New(rand.NewPCG(seed, 0)), algorithm: algorithm, key: key}
				g.driver = foundAt(t, []quota.ClusterVersion{quota.FirstVersion, quota.NewestVersion}[seed%2], g.anyRules())
				g.spent = g.account().split.Sum.Burst
				for step := range 100 {
					if g.step(); g.spent > g.highest {
						t.Fatalf("seed %d, step %d: %v tokens of %v", seed, step, g.spent, g.highest)
					}
				}
				if g.spent == g.highest {
					gotAll++
				}
			}
			if gotAll == 0 {
				t.Error("no customer got the whole limit, so none could have got more")
			}
		})
	}
}

// A key may have spent shares of 72 under a limit of 90. Smaller shares then make room in its pool, which a lower limit
// must not fill from the shares of regions that are away.
func TestALowerLimitFreesNoShareOfARegionThatIsAway(t *testing.T) {
	rulesOf := func(limit int, standing float64) []quota.Source {
		text := strings.Replace(windowDocument(limit, "minute", standing), "fixed_window", "token_bucket", 1)
		return []quota.Source{{Name: "api.yaml", Text: text}}
	}
	d := foundAt(t, quota.NewestVersion, rulesOf(90, 0.8))
	d.must(SetRules{Sources: rulesOf(90, 0.3)})
	version := d.Current().Version
	for _, region := range []string{"ap", "eu", "us"} {
		d.must(Offer{Region: region, Version: version}, Adopted{Region: region, Version: version})
		d.must(EndSession{Region: region, Session: d.session(region)})
	}
	d.must(SetRules{Sources: rulesOf(60, 0.3)})
	if have := d.Opening("api|user=bob").Level(d.Clock()); have > quota.Whole(90-72) {
		t.Errorf("the pool has %v tokens, beside the 72 of the old shares", have)
	}
}

// greedy is a ledger with one customer, who spends each token at once.
type greedy struct {
	*driver
	random         *rand.Rand
	algorithm      string
	key            quota.Key
	spent, highest quota.Tokens
}

func (g *greedy) account() *Account { return cmp.Or(g.Account(g.key), g.Opening(g.key)) }

func (g *greedy) anyRules() []quota.Source {
	limit := []int{30, 60, 90}[g.random.IntN(3)]
	g.highest = max(g.highest, quota.Whole(uint64(limit)))
	text := windowDocument(limit, "minute", []float64{0, 0.1, 0.3, 0.8}[g.random.IntN(4)])
	return []quota.Source{{Name: "api.yaml", Text: strings.Replace(text, "fixed_window", g.algorithm, 1)}}
}

// step proposes something at random. The ledger may refuse it.
func (g *greedy) step() {
	region, version := []string{"ap", "eu", "us"}[g.random.IntN(3)], g.Current().Version
	if g.Region(region).Session == nil {
		g.must(OpenSession{Region: region, Incarnation: region + "-1"})
	}
	switch g.random.IntN(11) {
	case 0:
		_ = g.do(SetRules{Sources: g.anyRules()})
	case 1, 2, 3:
		_ = g.do(Offer{Region: region, Version: version}, Adopted{Region: region, Version: version})
	case 4, 5:
		all := max(0, g.account().Level(g.Clock()))
		g.spend(g.inWindow(region, g.key, g.account().Reserved(region).Burst+all, all))
		g.spend(g.inWindow(region, g.key, 0, 0))
	case 6, 7:
		release := g.inWindow(region, g.key, 0, 0)
		release.Release = true
		g.spend(release)
	case 8:
		_ = g.do(Drop{Key: g.key})
	case 9:
		_ = g.do(EndSession{Region: region, Session: g.session(region)})
	case 10:
		op := Spend{Region: region, Session: g.session(region), Key: g.key, Tokens: quota.Whole(1 + g.random.Uint64N(20))}
		for g.spent <= g.highest && g.do(op) == nil {
			g.spent += op.Tokens
		}
	}
}

// spend spends the credit of an assignment, and confirms it without giving anything back.
func (g *greedy) spend(op Assign) {
	if g.do(op) != nil {
		return
	}
	g.spent += op.Credit
	h, _ := g.account().Holding(op.Region)
	g.must(Confirm{Region: op.Region, Session: op.Session, Key: g.key, Epoch: h.Epoch, InUse: g.spent})
}
