package redisbucket

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/allowance"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// spend asks for micro-tokens of a key of the class c.
func spend(key quota.Key, cost quota.Tokens) usage.Check {
	return usage.Check{Key: key, Class: "c", Cost: cost, Need: max(1, cost), Expires: 31 * day}
}

func sealAll(tb testing.TB, lines usage.Store) (batches []usage.Batch) {
	tb.Helper()
	repeat(tb, func() (err error) {
		batches, _, err = lines.Seal(context.Background(), usage.All, 0, rand.Uint64()|1)
		return err
	})
	return batches
}

// giveTables answers the lines without a table with a default for the class c, and with hints for keys.
func giveTables(tb testing.TB, lines usage.Store, allowance quota.Tokens, keys ...quota.Key) {
	tb.Helper()
	var answers []usage.Answer
	for _, b := range sealAll(tb, lines) {
		a := usage.Answer{
			Shard: b.Shard, To: b.ID, Last: 2, Table: usage.Table{Defaults: []usage.Allowance{{Name: "c", Tokens: allowance}}},
		}
		for _, k := range keys {
			if usage.ShardOf(k) == b.Shard {
				a.Hints = append(a.Hints, usage.Hint{Key: k, Used: 5000, Lasts: day, Next: day})
			}
		}
		if b.Prev == 0 {
			answers = append(answers, a)
		}
	}
	repeat(tb, func() error { return lines.Apply(context.Background(), answers) })
}

// book plays a round that changes no allowance, and returns what its batches have.
func book(tb testing.TB, lines usage.Store) map[quota.Key]quota.Tokens {
	tb.Helper()
	net := map[quota.Key]quota.Tokens{}
	var answers []usage.Answer
	for _, b := range sealAll(tb, lines) {
		for _, e := range b.Entries {
			net[e.Key] += e.Net
		}
		answers = append(answers, usage.Answer{Shard: b.Shard, To: b.ID, Last: b.ID})
	}
	repeat(tb, func() error { return lines.Apply(context.Background(), answers) })
	return net
}

func mustTake(tb testing.TB, lines usage.Store, asks ...usage.Check) []usage.Verdict {
	tb.Helper()
	verdicts, err := lines.Take(context.Background(), asks)
	if err != nil {
		tb.Fatal(err)
	}
	return verdicts
}

// headroomOf probes a key until the store answers.
func headroomOf(tb testing.TB, lines usage.Store, key quota.Key) quota.Tokens {
	tb.Helper()
	var verdicts []usage.Verdict
	repeat(tb, func() (err error) {
		verdicts, err = lines.Take(context.Background(), []usage.Check{spend(key, 0)})
		return err
	})
	return verdicts[0].Room
}

func TestShardsArePartitions(t *testing.T) {
	for _, k := range append(apart(partitions), twinKeys...) {
		if usage.ShardOf(k) != partitionOf(k) {
			t.Errorf("%s: shard %d, partition %d", k, usage.ShardOf(k), partitionOf(k))
		}
	}
}

func TestNamesOfLinesInLayout1(t *testing.T) {
	s, key := openAt(t, shared.URL(), nil), quota.Key("api|user=ann#month")
	lines, shard := s.Budgets(), usage.ShardOf(key)
	table := usage.Table{
		Defaults: []usage.Allowance{{Name: "c", Tokens: 10}}, Exceptions: []usage.Allowance{{Name: string(key), Tokens: 9}},
	}
	_, _, err := lines.Seal(t.Context(), usage.Only(shard), 0, 4)
	hints := []usage.Hint{{Key: key, Used: 1, Lasts: day, Next: 2}}
	if err := errors.Join(err,
		lines.Apply(t.Context(), []usage.Answer{{Shard: shard, To: 4, Last: 5, Table: table, Hints: hints}})); err != nil {
		t.Fatal(err)
	}
	mustTake(t, lines, spend(key, 3))
	head := fmt.Sprint(s.cfg.Prefix, "line:", shard)
	for want, words := range map[string][]any{
		"[5 5 4 0 <nil> 1 10]":           {"HMGET", head, "last", "broke", "era", "sealed", "turn", "exceptions", "default:c"},
		"[1 1 api|user=ann#month 3 3 0 ": {"HMGET", head + ":0", "#count", "#places", "#1", string(key)},
		"[api|user=ann#month 9]":         {"ZRANGE", head + ":exceptions", 0, -1, "WITHSCORES"},
		"4 1 86400000000 2 ":             {"GET", head + ":hint:" + string(key)},
	} {
		if have := fmt.Sprint(do(t, s, words...)); !strings.HasPrefix(have, want) {
			t.Errorf("%v: have %q, want %q", words, have, want)
		}
	}
	if life, _ := do(t, s, "PTTL", head+":hint:"+string(key)).(int64); life < 86_000_000 || life > 86_401_000 {
		t.Errorf("a hint of a day lives for %d ms", life)
	}
}

func TestABookedKeyTakesNoMemory(t *testing.T) {
	s := openAt(t, shared.URL(), nil)
	giveTables(t, s.Budgets(), 10)
	names := func() int { return len(do(t, s, "KEYS", s.cfg.Prefix+"*").([]any)) }
	before := names() + 1 // the batch queue's receipt
	mustTake(t, s.Budgets(), spend("a#day", 1), spend("b#day", 1))
	if book(t, s.Budgets()); names() != before {
		t.Errorf("have %d keys, want %d", names(), before)
	}
}

// A line with more keys than Lua unpacks at once, than a page lists, and than known keys have slots for.
func TestLargeBatchesAndAnswers(t *testing.T) {
	lines, shard := openAt(t, shared.URL(), nil).Budgets(), usage.ShardOf("a#")
	giveTables(t, lines, 10)
	added, answer, ending := usage.Batch{Shard: shard, ID: 1}, usage.Answer{Shard: shard}, usage.Answer{Shard: shard}
	for i := range 16_000 {
		k := quota.Key(fmt.Sprint("a#", i))
		added.Entries = append(added.Entries, usage.Entry{Key: k, Net: quota.Tokens(i), Chosen: 7})
		answer.Table.Exceptions = append(answer.Table.Exceptions, usage.Allowance{Name: string(k), Tokens: 20})
		ending.Table.Exceptions = append(ending.Table.Exceptions, usage.Allowance{Name: string(k), Tokens: usage.None})
		answer.Hints = append(answer.Hints, usage.Hint{Key: k, Used: 3, Lasts: day, Next: day})
	}
	round := func(id uint64, a usage.Answer) []usage.Entry {
		t.Helper()
		batches, _, err := lines.Seal(t.Context(), usage.All, usage.Only(shard), id)
		a.To, a.Last = id, id
		if err := errors.Join(err, lines.Apply(t.Context(), []usage.Answer{a})); err != nil || len(batches) != 1 {
			t.Fatalf("%d batches, %v", len(batches), err)
		}
		return batches[0].Entries
	}
	writeID := usage.WriteID{Series: 1}
	flush := func(entries []usage.Entry) {
		t.Helper()
		writeID.Number++
		f := usage.Flush{WriteID: writeID, Shard: shard, Entries: entries}
		for range 2 { // the first call finds the line's position
			positions, err := lines.Flush(t.Context(), []usage.Flush{f})
			if err != nil || positions[0] == 0 {
				t.Fatal(positions, err)
			}
			f.Position = positions[0]
		}
	}
	for part := range slices.Chunk(added.Entries, 500) {
		flush(part)
	}
	if have := round(10, answer); !reflect.DeepEqual(have, added.Entries) {
		t.Errorf("the batch has %d entries, or other ones", len(have))
	}
	if v := mustTake(t, lines, spend("a#15999", 0))[0]; v.Room != 20 || v.Used != 3 {
		t.Errorf("have %+v", v)
	}
	if round(11, ending); headroomOf(t, lines, "a#15999") != 10 {
		t.Error("the last exception has not ended")
	}
	flush([]usage.Entry{{Key: quota.Key("a#" + strings.Repeat("x", 64*(usage.MaxOpenKnown-1)-2)), Net: 1}})
	if last, over := mustTake(t, lines, spend("a#1", 1))[0], mustTake(t, lines, spend("a#2", 1))[0]; !last.Fits || !over.Crowded {
		t.Errorf("the last place for a known key: %+v, and one more: %+v", last, over)
	}
}

func TestConcurrentTakesKeepTheAllowance(t *testing.T) { testConcurrentTakes(t, shared.URL()) }

// Two agents ask for a common key and one of their caller's own, which is in another line.
func testConcurrentTakes(t *testing.T, url string) {
	first := openAt(t, url, nil)
	agents := []usage.Store{first.Budgets(), openAt(t, url, func(c *Config) { c.Prefix = first.cfg.Prefix }).Budgets()}
	giveTables(t, agents[0], 300)
	keys, admitted := apart(5), make([]atomic.Int64, 5)
	var wg sync.WaitGroup
	for caller := range 32 {
		wg.Go(func() {
			own := 1 + caller%4
			for range 10 {
				v, err := agents[caller/16].Take(t.Context(), []usage.Check{spend(keys[own], 1), spend(keys[0], 3)})
				if err != nil {
					t.Error(err)
				} else if v[0].Fits && v[1].Fits {
					admitted[own].Add(1)
					admitted[0].Add(3)
				}
			}
		})
	}
	wg.Wait()
	net := book(t, agents[1])
	for i, k := range keys {
		if int64(net[k]) != admitted[i].Load() || net[keys[0]] != 300 {
			t.Errorf("%s: %d admitted, and booked %v", k, admitted[i].Load(), net)
		}
	}
}

// testTakesApart compares requests across partitions with the reference: their verdicts, and what gets booked.
func testTakesApart(t *testing.T, c *redistest.Cluster) {
	lines, keys, random := openAt(t, c.URL(), nil).Budgets(), apart(3), rand.New(rand.NewPCG(1, 2))
	giveTables(t, lines, 20)
	for range 30 {
		var ref allowance.Lines
		for _, b := range ref.Seal(usage.All, 0, 1) {
			ref.Apply(0, []usage.Answer{{
				Shard: b.Shard, To: 1, Last: 2, Table: usage.Table{Defaults: []usage.Allowance{{Name: "c", Tokens: 20}}},
			}})
		}
		for range 6 {
			var asks []usage.Check
			for range 4 {
				a := spend(keys[random.IntN(len(keys))], quota.Tokens(random.IntN(8)))
				if random.IntN(4) == 0 {
					a.Need, a.MaxUsed = 0, 15
				}
				asks = append(asks, a)
			}
			if want, have := ref.Take(0, asks), mustTake(t, lines, asks...); !reflect.DeepEqual(want, have) {
				t.Fatalf("%+v:\nwant %+v\nhave %+v", asks, want, have)
			}
		}
		net := book(t, lines)
		for _, b := range ref.Seal(usage.All, 0, 3) {
			if e := b.Entries[0]; net[e.Key] != e.Net {
				t.Fatalf("%s: want %v booked, have %v", e.Key, e.Net, net[e.Key])
			}
		}
	}
}

func TestAnUnreadableLineHarmsNoOther(t *testing.T) {
	const key, neighbour = "a#day", "a#month"
	other := quota.Key("b#day")
	for name, tc := range map[string]struct {
		corrupt      []any // the second word follows the name of the head
		keepsTheLine bool
	}{
		"the head is a string":       {corrupt: []any{"SET", "", "x"}},
		"a default is a word":        {corrupt: []any{"HSET", "", "default:c", "nan"}},
		"the turn is a word":         {corrupt: []any{"HSET", "", "turn", "x"}},
		"an id is too long":          {corrupt: []any{"HSET", "", "last", "18446744073709551616"}},
		"the entries are a string":   {corrupt: []any{"SET", ":0", "x"}},
		"their count is a word":      {corrupt: []any{"HSET", ":0", "#count", "x"}},
		"the exceptions are a value": {corrupt: []any{"SET", ":exceptions", "x"}},
		"their count is huge":        {corrupt: []any{"HSET", ":0", "#count", "1000000000000"}},
		"an entry is a word":         {corrupt: []any{"HSET", ":0", key, "x"}, keepsTheLine: true},
	} {
		t.Run(name, func(t *testing.T) {
			var log bytes.Buffer
			s := openAt(t, shared.URL(), logInto(&log))
			lines := s.Budgets()
			giveTables(t, lines, 10)
			mustTake(t, lines, spend(key, 1), spend(neighbour, 2), spend(other, 3))
			tc.corrupt[1] = s.budgets.line(usage.ShardOf(key)).head + tc.corrupt[1].(string)
			do(t, s, tc.corrupt...)
			late := usage.Check{Key: key, Class: "c", Cost: 1, MaxUsed: 10}
			if v := mustTake(t, lines, late, spend(other, 1)); v[1].Room != 6 {
				t.Errorf("have %+v", v)
			}
			if tc.keepsTheLine {
				if net := book(t, lines); net[neighbour] != 2 || net[other] != 4 || net[key] == 0 {
					t.Errorf("booked %v", net)
				}
			} else {
				giveTables(t, lines, 10)
				if net := book(t, lines); net[other] != 4 {
					t.Errorf("booked %v", net)
				}
				giveTables(t, lines, 10)
			}
			if headroom := headroomOf(t, lines, key); headroom != 10 || !strings.Contains(log.String(), "cannot be read") {
				t.Errorf("after a round the room is %d, and the log:\n%s", headroom, &log)
			}
		})
	}
}

func TestLinesRefuseANewerLayout(t *testing.T) {
	s := openAt(t, shared.URL(), nil)
	lines, ctx := s.Budgets(), t.Context()
	giveTables(t, lines, 10)
	do(t, s, "HSET", s.names().state, "layout", "6")
	_, takeErr := lines.Take(ctx, []usage.Check{spend("a#day", 1)})
	_, reached, sealErr := lines.Seal(ctx, usage.All, usage.All, 1)
	_, flushErr := lines.Flush(ctx, []usage.Flush{{WriteID: usage.WriteID{Series: 1, Number: 1}, Position: 1}})
	applyErr := lines.Apply(ctx, []usage.Answer{{To: 1}})
	for op, err := range map[string]error{"take": takeErr, "seal": sealErr, "flush": flushErr, "apply": applyErr} {
		if !errors.Is(err, bucket.UnknownLayout("6")) || !errors.Is(err, enforce.ErrStoreDown) || reached != 0 {
			t.Errorf("%s: have %v", op, err)
		}
	}
}

func TestLinesGoOnAfterARestartWithoutScripts(t *testing.T) {
	r := redistest.Run(t)
	lines := openAt(t, r.URL(), nil).Budgets()
	flushed := func() usage.Store {
		if _, err := r.Do("SCRIPT", "FLUSH"); err != nil {
			t.Fatal(err)
		}
		return lines
	}
	giveTables(t, lines, 10)
	mustTake(t, flushed(), spend("a#day", 3))
	if err := errors.Join(r.Save(), r.Restart(true)); err != nil {
		t.Fatal(err)
	}
	if headroom, net := headroomOf(t, lines, "a#day"), book(t, flushed()); headroom != -3 || net["a#day"] != 3 {
		t.Errorf("have room %d, booked %v; want the usage of 3 without an allowance", headroom, net)
	}
}

func TestLinesGoOnAfterAFailOver(t *testing.T) {
	w := redistest.RunSentinels(t, 1, 1)
	s := openAt(t, w.URL(), nil)
	lines := s.Budgets()
	giveTables(t, lines, 10)
	mustTake(t, lines, spend("a#day", 3))
	sealed := sealAll(t, lines)
	mustTake(t, lines, spend("a#day", 4))
	do(t, s, "SET", "replicated", "yes")
	eventually(t, "the replica is up to date", func() bool { have, _ := w.Servers[1].Do("GET", "replicated"); return have == "yes" })
	if err := w.Servers[0].Kill(); err != nil {
		t.Fatal(err)
	}
	headroom := headroomOf(t, lines, "a#day")
	all := sealAll(t, lines)
	if len(all) != usage.Shards {
		t.Fatalf("%d lines report to find out whether they were rolled back, want all", len(all))
	}
	if again := all[sealed[0].Shard]; headroom != -7 || !reflect.DeepEqual(again, sealed[0]) {
		t.Errorf("have room %d and %+v, want the usage of 7 without an allowance, and %+v", headroom, again, sealed)
	}
}

func testLinesMoveWithTheirSlot(t *testing.T, c *redistest.Cluster) {
	lines, key := openAt(t, c.URL(), nil).Budgets(), apart(partitions)[2]
	giveTables(t, lines, 10, key)
	mustTake(t, lines, spend(key, 3))
	slot := slotOf(tags[usage.ShardOf(key)])
	from, to := c.Nodes[slot*3/clusterSlots], c.Nodes[(slot*3/clusterSlots+1)%3]
	if err := c.Move(slot, from, to); err != nil {
		t.Fatal(err)
	}
	if v := mustTake(t, lines, spend(key, 4))[0]; !v.Fits || v.Room != 3 || v.Used != 5007 {
		t.Errorf("have %+v", v)
	}
	if err := c.Move(slot, to, from); err != nil {
		t.Fatal(err)
	}
	if net := book(t, lines); net[key] != 7 {
		t.Errorf("booked %v", net)
	}
}

func testANodeDownLeavesOtherLines(t *testing.T, c *redistest.Cluster) {
	lines := openAt(t, c.URL(), func(cfg *Config) { cfg.Timeout, cfg.DialTimeout = 500*time.Millisecond, 500*time.Millisecond }).Budgets()
	giveTables(t, lines, 10)
	var down usage.Set
	for shard := range usage.All.Each() {
		if slotOf(tags[shard])*3/clusterSlots == 0 {
			down |= usage.Only(shard)
		}
	}
	if _, err := c.Nodes[0].Do("CLIENT", "PAUSE", "60000", "WRITE"); err != nil {
		t.Fatal(err)
	}
	defer c.Nodes[0].Do("CLIENT", "UNPAUSE") //nolint:errcheck // later tests would fail
	eventually(t, "the other lines are sealed", func() bool {
		batches, reached, err := lines.Seal(t.Context(), usage.All, usage.All, 5)
		if !errors.Is(err, enforce.ErrStoreDown) || reached&down != 0 {
			t.Fatalf("reached %b, %v", reached, err)
		}
		var sealed usage.Set
		for _, b := range batches {
			sealed |= usage.Only(b.Shard)
		}
		return reached == ^down && sealed == reached
	})
}
