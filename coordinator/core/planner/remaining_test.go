package planner

import (
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAgentsHearOfTheCreditThatIsOnItsWay(t *testing.T) {
	d := newDesk(t, document(100, "minute", 100, "0.9"), "eu", "us")
	d.sync("us", uses(asks(shop, 100, 0, 5*quota.Token)))
	d.sync("eu", uses(greedy(shop)))
	d.round()
	h := holdingOf(d.l.Account(shop), "eu")
	have, _ := d.term.tokensOutside(d.at(), d.l, d.term.schedule.entries[shop], d.term.regions["eu"])
	if h.Flight == nil || have.Arriving == 0 || have.Arriving != h.Flight.Credit || have.Epoch != h.Epoch {
		t.Errorf("have %+v, want the credit and epoch of %+v", have, h)
	}
}

// An agent is told what there is in the pool and in other regions of the keys that it has reported,
// if others use them.
func TestAgentsHearWhatThereIsElsewhere(t *testing.T) {
	d := newDesk(t, document(1000, "hour", 1000, "0.9"), "eu", "us")
	used := func(k quota.Key, level int64) quota.Usage {
		return quota.Usage{
			Key: k, Window: 200 * time.Millisecond, Admitted: quota.Token, Largest: quota.Token,
			Level: quota.Tokens(level) * quota.Token, Burst: 450 * quota.Token,
		}
	}
	const bob = quota.Key("shop|user=bob")
	if have := d.sync("eu", uses(used(shop, 200), used(bob, 200))).Elsewhere; have != nil {
		t.Errorf("nobody else has used them: have %v", have)
	}
	want := []quota.Elsewhere{{Key: shop, Tokens: (100 + 200) * quota.Token}}
	if have := d.sync("us", uses(used(shop, 300))).Elsewhere; !slices.Equal(have, want) {
		t.Errorf("have %v, want %v", have, want)
	}
	if have := d.sync("us").Elsewhere; have != nil {
		t.Errorf("nothing was reported, and it hears %v", have)
	}
	want[0].Tokens += 100 * quota.Token
	if have := d.sync("eu", uses(used(shop, 200), used(bob, 200))).Elsewhere; !slices.Equal(have, want) {
		t.Errorf("have %v, want %v", have, want)
	}
}
