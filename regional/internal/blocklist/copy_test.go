package blocklist

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// texts is a Store.
type texts map[string]string

func (s texts) ReadBlocks(_ context.Context, names ...string) (all []string, _ error) {
	for _, name := range names {
		all = append(all, s[name])
	}
	return all, nil
}

func (s texts) SwapBlocks(_ context.Context, name, was string, more map[string]string) error {
	if s[name] == was {
		maps.Copy(s, more)
	}
	return nil
}

func newList() *List { return New(func(Contents) {}) }

// answer gives a list the state of a leader.
func (s state) answer(l *List) {
	sums, shards := l.Sums(), map[int]quota.BlockShard{}
	for i, shard := range s.shards {
		if shard.Sum != sums[i] {
			shards[i] = shard
		}
	}
	l.Take(sums, s.stamp.Config, s.stamp.Index, shards)
}

func (s state) same(o state) bool {
	return slices.EqualFunc(s.shards[:], o.shards[:], func(a, b quota.BlockShard) bool { return a.Sum == b.Sum && slices.Equal(a.Blocks, b.Blocks) })
}

func shardOf(n uint64) quota.BlockShard {
	if n == 0 {
		return quota.BlockShard{}
	}
	return quota.BlockShard{Sum: ^n, Blocks: []quota.Block{{Key: quota.Key(fmt.Sprint("api|user=", n)), Until: int64(n)}}}
}

// Whatever happens to the store, no agent goes back to older blocks, and one agent that reaches the leader is enough.
func TestAllAgentsGetTheNewestBlocks(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		leader, store, saved := state{stamp: Stamp{1, 50}}, texts{}, texts{}
		agents := []*List{newList(), newList(), newList()}
		for range 30 {
			i := rapid.IntRange(0, 2).Draw(t, "agent")
			switch was := agents[i].now().stamp; rapid.SampledFrom([]string{"change", "restore", "answer", "sync", "sync", "restart", "save", "lose"}).Draw(t, "step") {
			case "change":
				leader.shards[i] = shardOf(rapid.Uint64Range(0, 3).Draw(t, "content"))
				leader.stamp.Index++
			case "restore":
				leader.stamp, leader.shards[i] = Stamp{leader.stamp.Config + 1, 1}, shardOf(0)
			case "answer":
				leader.answer(agents[i])
			case "sync":
				if err := agents[i].Sync(t.Context(), store); err != nil || agents[i].now().stamp.compare(was) < 0 {
					t.Fatalf("from %v to %v: %v", was, agents[i].now().stamp, err)
				}
			case "restart":
				agents[i] = newList()
			case "save":
				saved = maps.Clone(store)
			case "lose":
				store = maps.Clone(saved)
			}
		}
		leader.answer(agents[0])
		for _, a := range slices.Concat(agents, agents, agents) {
			_ = a.Sync(t.Context(), store)
		}
		for i, a := range agents {
			if !a.now().same(leader) {
				t.Fatalf("agent %d differs from the leader", i)
			}
		}
	})
}

func TestADamagedCopyIsUsedAsFarAsItGoesAndWrittenAgain(t *testing.T) {
	leader, store, connected, starting := state{stamp: Stamp{1, 9}}, texts{}, newList(), newList()
	leader.shards[3], leader.shards[4] = shardOf(1), shardOf(2)
	leader.answer(connected)
	_ = connected.Sync(t.Context(), store)
	store["3"] = "{"
	if err := starting.Sync(t.Context(), store); err == nil || starting.Sums()[4] == 0 {
		t.Errorf("have %v, want an error and the other shard", err)
	}
	for _, l := range []*List{starting, connected, starting} {
		if err := l.Sync(t.Context(), store); err != nil {
			t.Fatal(err)
		}
	}
	if !starting.now().same(leader) {
		t.Error("the copy stays damaged")
	}
}

// Redis servers have these texts: they never change.
func TestTheFirstCopyIsReadForEver(t *testing.T) {
	store, l := texts{"head": `{"config":7,"index":8,"sums":[0,18446744073709551613]}`, "1": `{"sum":18446744073709551613,"blocks":{"api|user=2":2}}`}, newList()
	if err := l.Sync(t.Context(), store); err != nil || !l.now().same(state{shards: [quota.BlockShards]quota.BlockShard{1: shardOf(2)}}) {
		t.Errorf("have %v, %v", l.now(), err)
	}
}
