package ledger

import (
	"errors"
	"fmt"
	"maps"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestBlocksNeedTheirVersionAndAreNoConfiguration(t *testing.T) {
	l, op := New(), SetBlocks{Add: []quota.Key{"api|user=mal"}}
	if err := l.Apply(1, Batch{Ops: []Op{Found{Cluster: "c", Version: quota.BudgetVersion}, op}}).Err(1); !errors.Is(err, ErrNeedsUpgrade) {
		t.Errorf("before the upgrade: have %v", err)
	}
	l.Apply(2, Batch{Ops: []Op{Upgrade{Version: quota.CustomerVersion}}})
	if res := l.Apply(3, Batch{Ops: []Op{op}}); res.Err(0) != nil || res.Changed || !l.Blocks().Has(op.Add[0], 0) {
		t.Errorf("after it: have %+v", res)
	}
}

func TestBlocksAreAMapWhoseOldValuesStay(t *testing.T) {
	keys := rapid.SliceOfN(rapid.Map(rapid.IntRange(0, 100), func(i int) quota.Key { return quota.Key(fmt.Sprint("api|user=", i)) }), 0, 30)
	contents := func(b Blocks, now quota.Micros) map[quota.Key]int64 {
		all := map[quota.Key]int64{}
		for one := range b.At(now) {
			all[one.Key] = one.Until
		}
		return all
	}
	rapid.Check(t, func(t *rapid.T) {
		l, want := New(), map[quota.Key]int64{}
		l.Apply(1, Batch{Ops: []Op{Found{Cluster: "c", Version: quota.NewestVersion}}})
		for second := range int64(6) {
			op := SetBlocks{Add: keys.Draw(t, "add"), Remove: keys.Draw(t, "remove"), Until: rapid.Int64Range(0, 7).Draw(t, "until"), Now: quota.Micros(second) * quota.Second}
			before := l.Blocks()
			was := contents(before, 0)
			l.Apply(l.Index()+1, Batch{Ops: []Op{op}})
			for _, k := range op.Remove {
				delete(want, k)
			}
			for _, k := range op.Add {
				want[k] = op.Until
			}
			maps.DeleteFunc(want, func(_ quota.Key, until int64) bool { return until != 0 && until <= second })
			if have := contents(l.Blocks(), op.Now); !maps.Equal(have, want) || !maps.Equal(contents(before, 0), was) {
				t.Fatalf("have %v, want %v, and the value before it unchanged", have, want)
			}
		}
		if _, err := Restore(l.Snapshot()); err != nil {
			t.Fatal(err)
		}
	})
}

func TestTooManyBlocksAreRefusedWholeAndOneChangesOneShard(t *testing.T) {
	all := SetBlocks{Until: 10}
	for i := range MaxBlocks - 1 {
		all.Add = append(all.Add, quota.Key(fmt.Sprint("api|user=", i)))
	}
	full, err := Blocks{}.With(all)
	if err != nil {
		t.Fatal(err)
	}
	two := SetBlocks{Add: []quota.Key{"api|user=x", "api|user=y"}}
	if b, err := full.With(two); !errors.Is(err, ErrBlocks) || b.Has(two.Add[0], 0) {
		t.Errorf("two more: have %v", err)
	}
	one, err := full.With(SetBlocks{Add: two.Add[:1]})
	sent := 0
	for i := range quota.BlockShards {
		s, _ := one.Unless(i, full.shards[i].sum)
		sent += len(s.Blocks)
	}
	if err != nil || sent == 0 || sent > 2*MaxBlocks/quota.BlockShards {
		t.Errorf("one more: agents get %d blocks, %v", sent, err)
	}
	two.Now = 10 * quota.Second
	if _, err := one.With(two); err != nil {
		t.Errorf("when the others have ended: %v", err)
	}
}

func TestAShadowSwitchNeedsItsVersionButNoRoom(t *testing.T) {
	all := SetBlocks{}
	for i := range MaxBlocks {
		all.Add = append(all.Add, quota.Key(fmt.Sprint("api|user=", i)))
	}
	want := rules.ShadowSwitch{Domain: "api", Region: "eu"}
	on := SetBlocks{Add: []quota.Key{want.Key()}, Until: 10}
	l := New()
	res := l.Apply(1, Batch{Ops: []Op{Found{Cluster: "c", Version: quota.SettlementVersion}, all, on}})
	if res.Err(1) != nil || !errors.Is(res.Err(2), ErrNeedsUpgrade) {
		t.Errorf("before the upgrade: have %v", res.Errs)
	}
	if err := l.Apply(2, Batch{Ops: []Op{Upgrade{Version: quota.CommandsVersion}, on}}).Err(1); err != nil {
		t.Errorf("beside all blocks: have %v", err)
	}
	if have := l.Blocks().ShadowSwitches(0); len(have) != 1 || have[0].ShadowSwitch != want {
		t.Errorf("have %+v", have)
	}
	if have := l.Blocks().ShadowSwitches(10 * quota.Second); len(have) != 0 {
		t.Errorf("at its end: have %+v", have)
	}
}
