package redisbucket

import (
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// partitions and partitionOf are those of a URL without the option.
const partitions = maxPartitions

var partitionOf = newPartitioning(partitions).of

func TestPartitionsAndLinesSpreadEvenlyOverPrimaries(t *testing.T) {
	for count := 1; count <= maxPartitions; count++ {
		n := newPartitioning(count)
		if len(slices.Compact(slices.Sorted(slices.Values(n)))) != count {
			t.Errorf("%d partitions have the tags %v", count, n)
		}
		for primaries := 1; primaries <= 8; primaries++ {
			if count%primaries != 0 || count > maxPartitions/2 {
				continue
			}
			lines := make([]int, primaries)
			for shard := range usage.Shards {
				lines[slotOf(n[n.ofLine(shard)])*primaries/clusterSlots]++
			}
			if slices.Max(lines)-slices.Min(lines) > 1 {
				t.Errorf("with %d partitions, the primaries have %v lines", count, lines)
			}
		}
	}
}

// Stored data has these names.
func TestNamesOfPartitions(t *testing.T) {
	if !slices.Equal(newPartitioning(64), tags[:]) {
		t.Errorf("64 partitions have the tags %v", newPartitioning(64))
	}
	n := newPartitioning(12)
	have := strings.Join(n, " ") + " " + clusterNames("q:", n).lines[13].head
	if want := "113 112 111 110 69 58 68 59 173 142 172 143 q:{112}12:line:13"; have != want {
		t.Errorf("have %s, want %s", have, want)
	}
}

func TestAWrongNumberOfPartitionsIsRefused(t *testing.T) {
	const seed = "redis+cluster://localhost?partitions="
	for _, url := range []string{
		seed, seed + "0", seed + "65", seed + "-1", seed + "twelve", seed + "12&partitions=6",
		"redis://localhost?partitions=12", "redis+sentinel://localhost/name?partitions=12",
	} {
		if err := (Config{URL: url}).Validate(); err == nil || !strings.Contains(err.Error(), "from 1 to 64") {
			t.Errorf("%s: have %v", url, err)
		}
	}
}

func withPartitions(c *redistest.Cluster, count int) string {
	return c.URL() + "?partitions=" + strconv.Itoa(count)
}

// dump returns all data under a prefix.
func dump(t *testing.T, c *redistest.Cluster, prefix string) map[string]string {
	data := map[string]string{}
	for _, node := range c.Nodes {
		names, err := node.Do("KEYS", prefix+"*")
		succeed(t, err)
		for name := range strings.FieldsSeq(names) {
			data[name], err = node.Do("DUMP", name)
			succeed(t, err)
		}
	}
	return data
}

func testTwelvePartitions(t *testing.T, c *redistest.Cluster) {
	url := withPartitions(c, 12)
	access := restricted(t, c.Nodes...)
	s := openAt(t, url, func(cfg *Config) { cfg.Access = access })
	everything(t, s)
	testOneOwner(t, url)
	testConcurrentTakes(t, url)
	testCarryOver(t, url)

	var asks []usage.Check
	for _, k := range apart(usage.Shards) {
		asks = append(asks, usage.Check{Key: k, Cost: quota.Token, MaxUsed: quota.Token})
	}
	if have := scriptCalls(t, c, func() { succeed(t, second(s.budgets.Take(t.Context(), asks))) }); have != 12 {
		t.Errorf("a charge to all lines makes %d calls, want 12", have)
	}
	batches, _, err := s.budgets.Seal(t.Context(), usage.All, 0, 1)
	isWrong := func(b usage.Batch) bool { return len(b.Entries) != 1 }
	if err != nil || len(batches) != usage.Shards || slices.ContainsFunc(batches, isWrong) {
		t.Errorf("want one entry in each line, have %+v, %v", batches, err)
	}
}

func testOtherPartitions(t *testing.T, c *redistest.Cluster) {
	ctx := t.Context()
	for _, tc := range []struct{ recorded, own int }{{64, 12}, {12, 64}, {12, 6}, {1, 64}} {
		right := openAt(t, withPartitions(c, tc.recorded), nil)
		connected(t, right)
		prefix := right.cfg.Prefix
		before := dump(t, c, prefix)

		var log journal
		wrong := openAt(t, withPartitions(c, tc.own), func(cfg *Config) { cfg.Prefix = prefix; log.attach(cfg) })
		want := bucket.UnknownLayout(strconv.Itoa(tc.recorded) + " partitions")
		_, stateErr := wrong.State(ctx)
		_, checkErr := Check(ctx, wrong.cfg)
		if !errors.Is(stateErr, want) || !errors.Is(checkErr, want) {
			t.Errorf("%+v: have %v, and from the check %v", tc, stateErr, checkErr)
		}
		_, reached, _ := wrong.budgets.Seal(ctx, usage.All, usage.All, 1)
		if _, err := wrong.Roster(ctx, nil, "wrong"); err == nil || reached != 0 {
			t.Errorf("%+v: it reaches %d lines, and the roster says %v", tc, reached.Len(), err)
		}
		if strings.Count(log.String(), "?partitions="+strconv.Itoa(tc.recorded)) != 1 {
			t.Errorf("%+v: the log is\n%s", tc, &log)
		}
		succeed(t, second(Check(ctx, right.cfg)))
		if after := dump(t, c, prefix); !maps.Equal(after, before) {
			t.Errorf("%+v: the data has changed, from %d keys to %d", tc, len(before), len(after))
		}

		succeed(t, second(c.Nodes[1].Do("FLUSHALL")))
		if _, err := wrong.State(ctx); !errors.Is(err, want) {
			t.Errorf("%+v: beside an empty node, have %v", tc, err)
		}
		succeed(t, second(right.State(ctx)))
	}
}
