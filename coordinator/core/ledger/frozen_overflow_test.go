package ledger

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

const carolsRule = "  - {key: user, value: carol, rate_limit: {unit: minute, requests_per_unit: 200}}\n"

// raised returns a ledger whose limit was just raised from 100 to 200 a minute. Each of three standing shares has grown from 30 to 60.
// before and after are more rules.
func raised(t *testing.T, before, after string) *driver {
	d := foundAt(t, quota.FirstVersion, []quota.Source{{Name: "api.yaml", Text: document(100, "minute", 0.9) + before}})
	d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(200, "minute", 0.9) + after}}})
	d.adoptAll()
	return d
}

// wantOverflow checks the overflow of a user, to a tenth of a token.
func (d *driver) wantOverflow(when, user string, want float64) {
	d.Helper()
	have := d.Overflow(&d.Draft(userKey(d, user)).Account)
	if off := float64(have)/float64(quota.Token) - want; off > 0 || off < -0.1 {
		d.Errorf("%s: %s has an overflow of %v, want %v", when, user, have, want)
	}
}

func TestAnOverflowShrinksAsFastAsTheSharesRefill(t *testing.T) {
	d := raised(t, "", "")
	d.wantOverflow("at once", "bob", 90)
	d.now += 10 * quota.Second
	d.must()
	d.wantOverflow("after 10 s", "bob", 90-30*1.02)
	d.Apply(d.Index()+1, Batch{Term: 1, At: d.now, Stood: 10 * quota.Second})
	d.wantOverflow("after 10 s in which the clock has stood still", "bob", 90-60*1.02)
	if restored, err := Restore(d.Snapshot()); err != nil || restored.Hash() != d.Hash() {
		t.Errorf("restored: %v", err)
	}
	d.Apply(d.Index()+1, Batch{Term: 2})
	d.wantOverflow("under the next leader", "bob", 0)
}

func TestAnOverflowIsSpentOnce(t *testing.T) {
	spendOverflow(t, raised(t, "", ""))

	d := foundWith(t, []quota.Source{{Name: "api.yaml", Text: document(100, "minute", 0.9)}})
	d.rollOutRules([]quota.Source{{Name: "api.yaml", Text: document(200, "minute", 0.9)}})
	spendOverflow(t, d)
}

func spendOverflow(t *testing.T, d *driver) {
	bob := userKey(t, "bob")
	lease := func(burst, credit uint64, release bool) {
		op := d.inWindow("us", bob, quota.Whole(burst), quota.Whole(credit))
		op.Lease.Rate, op.Release = d.Draft(bob).Share("us").Rate, release
		d.must(op, Confirm{Region: "us", Session: op.Session, Key: bob, Epoch: d.Region("us").Session.Epochs + 1})
	}
	lease(30, 0, false)
	if have := d.Account(bob).Level(d.Clock()); have != 50*quota.Token {
		t.Errorf("when a region has given back 30 of its burst, the pool has %v tokens, want 50", have)
	}
	lease(0, 30, true)
	d.wantOverflow("after the release", "bob", 60)
	if err := d.do(Drop{Key: bob}); !errors.Is(err, ErrNotIdle) {
		t.Errorf("a new account would have an overflow of 90: have %v, want %v", err, ErrNotIdle)
	}
	d.now += 30 * quota.Second
	d.must(Drop{Key: bob})
}

// Carol's shares are full, because she had 200 before.
func TestAKeyFromAnotherRuleGetsNoOverflow(t *testing.T) {
	raised(t, carolsRule, "").wantOverflow("her rule is removed in the same edit", "carol", 0)

	d := raised(t, carolsRule, carolsRule)
	d.wantOverflow("she keeps her rule", "carol", 0)
	d.wantOverflow("she keeps her rule", "bob", 90)
	d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(200, "minute", 0.9)}}})
	d.wantOverflow("her rule is removed later", "carol", 0)

	raised(t, "", carolsRule).wantOverflow("her rule is new, so her shares grow", "carol", 90)

	for wait, want := range map[quota.Micros]float64{30: 0, 70: 90} {
		d = foundAt(t, quota.FirstVersion,
			[]quota.Source{{Name: "api.yaml", Text: document(100, "minute", 0.9) + carolsRule}})
		for _, limit := range []int{100, 200} {
			d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(limit, "minute", 0.9)}}})
			d.adoptAll()
			d.now += wait * quota.Second
		}
		d.wantOverflow(fmt.Sprintf("her rule was removed %d s before", wait), "carol", want)
	}
}

// Regions begin with full shares of a rule that comes back.
func TestAnOverflowEndsWithItsRule(t *testing.T) {
	d, bob := raised(t, "", ""), userKey(t, "bob")
	op := d.inWindow("us", bob, quota.Whole(61), quota.Whole(1))
	op.Lease.Rate = d.Draft(bob).Share("us").Rate
	d.must(op)
	for _, key := range []string{"usr", "user"} {
		d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: strings.Replace(document(200, "minute", 0.9), "user", key, 1)}}})
		d.must(Offer{Region: "eu", Version: d.Current().Version})
	}
	d.wantOverflow("with an account", "bob", 0)
	d.wantOverflow("without one", "ann", 0)
}

// Carol had half of the limit for a moment, and may have spent what she lost then. So she does not get what the others have.
func TestAKeyThatHadALimitOfItsOwnKeepsItsOwnOverflow(t *testing.T) {
	d := foundAt(t, quota.FirstVersion, []quota.Source{{Name: "api.yaml", Text: document(200, "minute", 0.45)}})
	own := []KeyLimit{{KeyLimit: quota.KeyLimit{Key: userKey(t, "carol"), Per: 60 * quota.Second, Requests: 100}}}
	for _, op := range []Op{
		SetLimits{Set: own}, SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(200, "minute", 0.9)}}}, SetLimits{Remove: own},
	} {
		d.must(op)
		d.adoptAll()
	}
	d.wantOverflow("in the end", "bob", 90)
	d.wantOverflow("in the end", "carol", 35)
}

// A region that is away refills by its old, higher limit.
func TestNoOverflowWhileARegionHasAHigherLimit(t *testing.T) {
	d := foundAt(t, quota.FirstVersion, []quota.Source{{Name: "api.yaml", Text: document(1000, "minute", 0.1)}})
	d.must(EndSession{Region: "eu", Session: d.session("eu")})
	for _, standing := range []float64{0.1, 0.9} {
		d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(100, "minute", standing)}}})
		d.adopt("ap")
		d.adopt("us")
	}
	d.wantOverflow("the shares of the others have grown", "bob", 0)
}
