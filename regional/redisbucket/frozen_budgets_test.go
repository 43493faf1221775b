package redisbucket

import (
	"archive/zip"
	"encoding/json"
	"io/fs"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/internal/blocklist"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// frozenBudgets is a sample with what its release had of budgets and blocks. Amounts are requests.
type frozenBudgets struct {
	frozenRegion
	Budgets []struct {
		Key, Value string
		// Allowance is what the coordinator had given the region, and Unbooked what was spent of that afterwards.
		Allowance float64
		Unbooked  uint64
		// Left is what the customer has left, as far as the region can know.
		Left uint64
	}
	Blocked []string
	// unheard is what a customer had spent in another region, and the leader had not told this one yet.
	unheard map[quota.Key]quota.Tokens
}

// unheardInSingle has frozenBudgets.unheard by sample. The sample's own release reads the same from it.
var unheardInSingle = map[string]map[quota.Key]quota.Tokens{"285d69d5.zip": {"shop|seller=later": 3 * quota.Token}}

// This test knows nothing of the layout: whatever a later one is, it must answer the same.
func TestFrozenSamplesOfBudgets(t *testing.T) {
	t.Parallel()
	archives, err := filepath.Glob("../../deployments/upgrade/testdata/*.zip")
	if err != nil || len(archives) < 2 {
		t.Fatalf("the samples are %v: %v", archives, err)
	}
	c := redistest.RunCluster(t, 3, false)
	for _, path := range archives {
		if filepath.Base(path) == "2816024.zip" { // it has no budgets
			continue
		}
		t.Run(filepath.Base(path)+"/single", func(t *testing.T) {
			f := readFrozenBudgets(t, path, "redis/single.json")
			f.unheard = unheardInSingle[filepath.Base(path)]
			f.check(t, f.open(t, redistest.Run(t).URL()))
		})
		t.Run(filepath.Base(path)+"/cluster", func(t *testing.T) {
			f := readFrozenBudgets(t, path, "redis/cluster.json")
			f.check(t, f.open(t, emptied(t, c).URL()))
		})
	}
}

func readFrozenBudgets(t *testing.T, path, name string) (f frozenBudgets) {
	t.Helper()
	archive, err := zip.OpenReader(path)
	succeed(t, err)
	defer archive.Close()
	text, err := fs.ReadFile(archive, name)
	succeed(t, err, json.Unmarshal(text, &f))
	if len(f.Budgets) == 0 || len(f.Blocked) == 0 {
		t.Fatalf("the sample has %d budgets and %d blocks", len(f.Budgets), len(f.Blocked))
	}
	return f
}

func (f frozenBudgets) check(t *testing.T, s *Store) {
	st := state(t, s)
	current, prev, err := s.Config(t.Context())
	succeed(t, err)
	adopted, err := lease.Adopt(f.Region, st, current, prev)
	succeed(t, err)

	batches, reached, err := s.Budgets().Seal(t.Context(), usage.All, 0, 1)
	if err != nil || reached != usage.All {
		t.Fatalf("the lines %x were sealed: %v", reached, err)
	}
	unbooked := f.checkAllowances(t, s.Budgets(), adopted.Set, holdsIn(batches))
	// A line may have had a sealed batch and open entries. The next batch has those.
	var answers []usage.Answer
	for _, b := range batches {
		answers = append(answers, usage.Answer{Shard: b.Shard, To: b.ID, Last: b.ID})
	}
	succeed(t, s.Budgets().Apply(t.Context(), answers))
	more, _, err := s.Budgets().Seal(t.Context(), usage.All, 0, 2)
	succeed(t, err)
	for _, b := range append(batches, more...) {
		for _, e := range b.Entries {
			unbooked[e.Key] -= e.Net
		}
	}
	for key, rest := range unbooked {
		if rest != 0 {
			t.Errorf("the batches have %v less of %s than was spent", rest, key)
		}
	}
	f.checkBlocks(t, s)
}

// holdsIn returns the holds of each key in some batches. A sample's reservations are all settled, but a hold that was
// sealed before its release counts until that is booked.
func holdsIn(batches []usage.Batch) map[quota.Key]quota.Tokens {
	held := map[quota.Key]quota.Tokens{}
	for _, b := range batches {
		for _, e := range b.Entries {
			if e.IsHold() {
				held[e.Key] += max(0, e.Net)
			}
		}
	}
	return held
}

// checkAllowances probes each budget without a charge, and returns what is not booked of each key.
func (f frozenBudgets) checkAllowances(
	t *testing.T, lines usage.Store, set *rules.Set, held map[quota.Key]quota.Tokens,
) map[quota.Key]quota.Tokens {
	t.Helper()
	unbooked := map[quota.Key]quota.Tokens{}
	for _, b := range f.Budgets {
		entries := []rules.Entry{{Key: b.Key, Value: b.Value}}
		rule := set.Match("shop", entries)
		limit := &rule.Limits[0]
		key := quota.Key(rule.AppendBudgetKey(nil, "shop", entries, 0))
		unbooked[key] = quota.Whole(b.Unbooked)
		headroom := quota.Tokens(b.Allowance*float64(quota.Token)+0.5) - unbooked[key] - held[key]

		probe := func(need quota.Tokens) usage.Verdict {
			ask := usage.Check{Key: key, Class: limit.Class(), Need: need, Limit: limit.Burst}
			verdicts, err := lines.Take(t.Context(), []usage.Check{ask})
			succeed(t, err)
			return verdicts[0]
		}
		v := probe(headroom)
		if !v.Fits || probe(headroom+1).Fits {
			t.Errorf("%s has not exactly %v of room: %+v", key, headroom, v)
		}
		left := v.Terms.Total(limit.Burst) - v.Used + held[key] - f.unheard[key]
		if left/quota.Token != quota.Tokens(b.Left) {
			t.Errorf("%s has %v left, want %d: %+v", key, left, b.Left, v)
		}
	}
	return unbooked
}

func (f frozenBudgets) checkBlocks(t *testing.T, s *Store) {
	t.Helper()
	var blocks *rules.Blocks
	var count int
	list := blocklist.New(func(c blocklist.Contents) {
		blocks = c.Blocks
		count = c.Count
	})
	succeed(t, list.Sync(t.Context(), s))
	if count != len(f.Blocked) {
		t.Fatalf("have %d blocks, want %v", count, f.Blocked)
	}
	blocked := false
	blocks.Each("shop", []rules.Entry{{Key: "customer", Value: "fraud"}}, func(quota.Block) bool {
		blocked = true
		return true
	})
	if !blocked {
		t.Error("customer=fraud is not blocked")
	}
}
