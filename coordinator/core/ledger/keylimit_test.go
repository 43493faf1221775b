package ledger

import (
	"errors"
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// limited allows bob so many requests a second.
func (d *driver) limited(requests int64) SetLimits {
	return SetLimits{Config: d.Current().Version, Set: []KeyLimit{{KeyLimit: quota.KeyLimit{Key: "api|user=bob", Requests: requests, Per: quota.Second}}}}
}

func (d *driver) unlimited() SetLimits {
	return SetLimits{Config: d.Current().Version, Remove: []KeyLimit{{KeyLimit: quota.KeyLimit{Key: "api|user=bob"}}}}
}

func (d *driver) adoptAll() {
	d.Helper()
	for _, r := range []string{"ap", "eu", "us"} {
		d.adopt(r)
	}
}

func TestALimitForOneKey(t *testing.T) {
	const tok = quota.Token
	d := thirds(t) // 30 of 100 each
	rules := d.Current().RulesVersion
	d.must(d.limited(200))
	if a := d.bob(); a.Limit().Burst != 200*tok || a.Level(d.Clock()) != 110*tok {
		t.Errorf("bob at once: have %v with %v in the pool, want 200 with 110: the regions still have 30 each", a.Limit(), a.Level(d.Clock()))
	}
	d.adoptAll()
	if a := d.bob(); a.Share("us") != perSecond(30) || a.Level(d.Clock()) != 110*tok {
		t.Errorf("bob in all regions: have a share of %v and %v in the pool, want 30 and 110", a.Share("us"), a.Level(d.Clock()))
	}
	if a := d.Opening("api|user=eve"); a.Limit().Burst != 100*tok || a.Share("us") != perSecond(30) {
		t.Errorf("eve: have %v, want 100", a.Limit())
	}
	d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(50, "second", 0.9)}}})
	if have := d.Current(); have.RulesVersion != rules+1 || have.Limits[0].Requests != 200 {
		t.Errorf("after an edit of the rules: have %v in version %d", have.Limits, have.RulesVersion)
	}
	d.must(d.unlimited())
	d.adoptAll()
	if a := d.bob(); a.Limit().Burst != 50*tok {
		t.Errorf("when it is over: have %v, want 50", a.Limit())
	}
}

// Bob has no account while his limit is lowered and raised. His regions may have spent their shares before each
// edit, so his account must not open with these tokens.
func TestALimitForOneKeyMakesNoTokens(t *testing.T) {
	const tok = quota.Token
	for _, requests := range []int64{0, 29, 99, 100} { // of 99 the shares are 29 each, so the pool has room for more
		d := thirds(t)
		d.must(d.limited(requests))
		d.adoptAll()
		d.must(d.unlimited())
		if have := d.bob().Level(d.Clock()); have > 10*tok {
			t.Errorf("%d and back: the pool opens with %v, and had 10", requests, have)
		}
		d.adoptAll()
		if have := d.bob().Level(d.Clock()); have > 10*tok {
			t.Errorf("%d and back in all regions: the pool opens with %v, and had 10", requests, have)
		}
	}
}

func TestTooManyLimitsForSingleKeys(t *testing.T) {
	d := thirds(t)
	op := SetLimits{Config: d.Current().Version}
	for i := range MaxKeyLimits {
		op.Set = append(op.Set, KeyLimit{KeyLimit: quota.KeyLimit{Key: quota.Key(fmt.Sprintf("api|user=u%d", i)), Requests: 5, Per: quota.Second}})
	}
	d.must(op)
	if err := d.do(op); !errors.Is(err, ErrVersion) {
		t.Errorf("from an old configuration: have %v", err)
	}
	if err := d.do(d.limited(7)); !errors.Is(err, ErrKeyLimits) {
		t.Errorf("one more: have %v", err)
	}
	again := SetLimits{Config: d.Current().Version, Set: op.Set[:1]}
	d.must(again)
	if d.Current().Version != again.Config {
		t.Error("the same limit again is no edit")
	}
}

func BenchmarkEditWithLimitsForSingleKeys(b *testing.B) {
	for _, n := range []int{0, MaxKeyLimits} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			d := foundWith(b, documents[8])
			op := SetLimits{Config: d.Current().Version}
			for i := range n {
				op.Set = append(op.Set, KeyLimit{KeyLimit: quota.KeyLimit{Key: quota.Key(fmt.Sprintf("api|user=u%d", i)), Requests: 5, Per: quota.Second}})
			}
			d.must(op)
			for i := range b.N {
				d.must(AddRegion{Region: "us", Weight: int64(1 + i%2)})
			}
		})
	}
}
