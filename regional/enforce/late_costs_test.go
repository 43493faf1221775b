package enforce

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// cancellableStore refuses calls whose context has ended, as Redis's client does.
type cancellableStore struct{ Store }

func (s cancellableStore) Take(ctx context.Context, t Take) (TakeResult, error) {
	if err := ctx.Err(); err != nil {
		return TakeResult{}, err
	}
	return s.Store.Take(ctx, t)
}

// decideAfterHangUp decides a request whose caller is gone.
func (w *budgetWorld) decideAfterHangUp(ds ...Descriptor) error {
	w.e.cfg.Store = cancellableStore{w.e.cfg.Store}
	ctx, hangUp := context.WithCancel(w.t.Context())
	hangUp()
	_, err := w.e.Decide(ctx, w.now, Request{Domain: "api", Descriptors: ds, LooksFirst: true})
	return err
}

func TestALateCostOutlivesItsCaller(t *testing.T) {
	for name, fault := range map[string]func(*budgetWorld){
		"healthy":     func(*budgetWorld) {},
		"store down":  func(w *budgetWorld) { w.fail = ErrStoreDown },
		"late answer": func(w *budgetWorld) { w.late = ErrStoreDown },
	} {
		for _, kind := range accountKinds {
			for _, others := range [][]Descriptor{nil, {d("calls=a")}} {
				t.Run(fmt.Sprint(name, " ", kind, " ", len(others)), func(t *testing.T) {
					w := newAccountWorld(t, "costs: after")
					fault(w)
					for range 4 {
						if err := w.decideAfterHangUp(append(others, d(kind+"=a", 700))...); err != nil {
							t.Fatal(err)
						}
					}
					w.fail = nil
					w.late = nil
					w.book()
					w.wantCounted(keyOfKind(kind), 2800)
				})
			}
		}
	}
}

func TestAHangUpCancelsACheckButNotALateCost(t *testing.T) {
	w := newAccountWorld(t, "costs: after")
	if err := w.decideAfterHangUp(d("rate=a"), d("early=a", 700)); !errors.Is(err, context.Canceled) {
		t.Errorf("the check has the error %v", err)
	}
	if err := w.decideAfterHangUp(d("rate=a", 700)); err != nil {
		t.Fatal(err)
	}
	w.wantCounted("api|early=a", 0)
	if have := w.decide(1, d("rate=a")).Statuses[0].Remaining; have != 299 {
		t.Errorf("have %d left, want 299", have)
	}
}

func TestOnlyAnOperatorsBlockKeepsALateCostFree(t *testing.T) {
	now := int64(newAccountWorld(t, "").wall() / quota.Second)
	ban := quota.Block{Key: "api|rate=a#ban", Until: now + 600}
	for name, c := range map[string]struct {
		blocks []quota.Block
		want   int64
	}{
		"ban":                     {[]quota.Block{ban}, 2100},
		"ban and an ended block":  {[]quota.Block{ban, {Key: "api|rate=a", Until: now - 1}}, 2100},
		"block":                   {[]quota.Block{{Key: "api|rate=a"}}, 0},
		"ban and a shorter block": {[]quota.Block{ban, {Key: "api|rate=a", Until: now + 60}}, 0},
		"ban and another's block": {[]quota.Block{ban, {Key: "api|calls=a"}}, 0},
	} {
		for _, kind := range accountKinds {
			t.Run(name+" "+kind, func(t *testing.T) {
				w := newAccountWorld(t, "costs: after")
				w.block(c.blocks...)
				for _, hits := range []uint32{1, 700, 700, 700} {
					dec := w.gateway(hits, d("rate=a"), d(kind+"=a"), d("early=a"), d("calls=a", 1))
					if !dec.Over || dec.Statuses[0].Reason != Blocked {
						t.Fatalf("have %+v", dec)
					}
				}
				w.wantCounted(keyOfKind(kind), c.want)
				w.wantCounted("api|early=a", 0)
				w.block()
				w.want("the calls are unspent", false, w.decide(3, d("calls=a")))
			})
		}
	}
}

func TestABanKeepsALateCostFreeUntilTheUpgrade(t *testing.T) {
	w := newWorldOf(t, quota.StrictVersion-1, accountRules)
	w.block(quota.Block{Key: "api|late=a#ban"})
	w.gateway(700, d("late=a"))
	w.wantCounted("api|late=a", 0)
}
