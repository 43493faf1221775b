package blocklist

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/quorate/quorate/coordinator/quota"
)

// Store is the part of a region's Redis that holds a copy of the blocklist, as named strings. Agents that start or
// cannot reach the leader get their blocks from it.
type Store interface {
	// ReadBlocks returns texts as they were at one moment, "" for one that is missing.
	ReadBlocks(ctx context.Context, names ...string) ([]string, error)
	// SwapBlocks is a compare-and-swap: it writes all texts atomically, if the text called name still equals was.
	SwapBlocks(ctx context.Context, name, was string, texts map[string]string) error
}

// The copy has a head with its version and the checksum of each shard, and one text for each shard, named by its
// number. So only changed shards are transferred. Both are JSON, which agents of later releases must read.
const headName = "head"

type head struct {
	Config uint64                    `json:"config"`
	Index  uint64                    `json:"index"`
	Sums   [quota.BlockShards]uint64 `json:"sums"`
}

func (h head) stamp() Stamp { return Stamp{h.Config, h.Index} }

func (s state) head() head {
	h := head{Config: s.stamp.Config, Index: s.stamp.Index}
	for i := range s.shards {
		h.Sums[i] = s.shards[i].Sum
	}
	return h
}

type storedShard struct {
	Sum    uint64              `json:"sum"`
	Blocks map[quota.Key]int64 `json:"blocks"` // their ends
}

// Sync compares the list with the store's copy, and updates whichever is older. If it loses a race with another agent's
// write, the next call catches up.
func (l *List) Sync(ctx context.Context, store Store) error {
	texts, err := store.ReadBlocks(ctx, headName)
	if err != nil {
		return fmt.Errorf("read blocks: %w", err)
	}
	var theirs head
	if json.Unmarshal([]byte(texts[0]), &theirs) != nil { // it is missing, or nobody can use it
		theirs = head{}
	}
	mine := l.now()
	switch {
	case theirs.Sums == mine.head().Sums:
		return nil
	case theirs.stamp().compare(mine.stamp) > 0:
		return l.load(ctx, store, mine, texts[0], theirs)
	}
	return mine.save(ctx, store, texts[0], theirs)
}

// save writes the shards that the copy does not have. was is the text of its head.
func (s state) save(ctx context.Context, store Store, was string, theirs head) error {
	texts := map[string]string{headName: encode(s.head())}
	for i, shard := range s.shards {
		if shard.Sum == theirs.Sums[i] {
			continue
		}
		stored := storedShard{Sum: shard.Sum, Blocks: make(map[quota.Key]int64, len(shard.Blocks))}
		for _, b := range shard.Blocks {
			stored.Blocks[b.Key] = b.Until
		}
		texts[strconv.Itoa(i)] = encode(stored)
	}
	if err := store.SwapBlocks(ctx, headName, was, texts); err != nil {
		return fmt.Errorf("store blocks: %w", err)
	}
	return nil
}

func encode(v any) string {
	text, _ := json.Marshal(v) // it has only numbers and texts
	return string(text)
}

// load reads the shards that the list does not have. If one of them is damaged, it takes the others, and removes the head, so that an
// agent writes everything again.
func (l *List) load(ctx context.Context, store Store, mine state, was string, theirs head) error {
	names, numbers := []string{headName}, []int{}
	for i, sum := range theirs.Sums {
		if sum != mine.shards[i].Sum {
			names, numbers = append(names, strconv.Itoa(i)), append(numbers, i)
		}
	}
	texts, err := store.ReadBlocks(ctx, names...)
	if err != nil {
		return fmt.Errorf("read blocks: %w", err)
	}
	if texts[0] != was {
		return l.Sync(ctx, store)
	}
	shards, stamp := map[int]quota.BlockShard{}, theirs.stamp()
	for j, i := range numbers {
		if shard, ok := decode(texts[j+1], theirs.Sums[i]); ok {
			shards[i] = shard
		} else {
			stamp = Stamp{mine.stamp.Config, max(mine.stamp.Index, 1)} // still later than that of an agent which has nothing
		}
	}
	l.mu.Lock()
	if l.stamp == mine.stamp { // else the leader has answered meanwhile
		l.replace(stamp, shards)
	}
	l.mu.Unlock()
	if len(shards) == len(numbers) {
		return nil
	}
	_ = store.SwapBlocks(ctx, headName, was, map[string]string{headName: ""}) // the next call tries again
	return fmt.Errorf("read blocks: %d of %d parts are damaged and unavailable until an agent with a copy rewrites "+
		"them", len(numbers)-len(shards), quota.BlockShards)
}

// decode reads a shard. ok is false unless it has this sum.
func decode(text string, sum uint64) (s quota.BlockShard, ok bool) {
	var stored storedShard
	if sum != 0 && (json.Unmarshal([]byte(text), &stored) != nil || stored.Sum != sum) {
		return s, false
	}
	for key, until := range stored.Blocks {
		s.Blocks = append(s.Blocks, quota.Block{Key: key, Until: until})
	}
	s.Sum = sum
	return s, true
}
