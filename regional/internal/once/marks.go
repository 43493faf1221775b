// Package once runs package settle in an agent: on its clocks, with a goroutine, a metric and a log. It also says how a
// store keeps the marks.
package once

import (
	"hash/fnv"
	"slices"
	"time"

	"github.com/quorate/quorate/regional/enforce"
)

// A mark is the idempotency record of a settlement. Marks are hashed into shards of bounded size: a shard keeps one for
// Life, or until more than PerShard later ones have come. So a region can expect to remember its latest 300,000
// settlements: that is 73 in a shard on average, and only one shard in three million gets 120 or more. Agents of
// different releases share marks, so the shards and the form of a mark never change.
const (
	Life     = enforce.MarkLife
	Shards   = 4096
	PerShard = 120 // up to 128 fields, a hash of Redis is compact
)

// ShardOf returns the shard of a mark's name.
func ShardOf(name string) int {
	h := fnv.New32a()
	_, _ = h.Write([]byte(name))
	return int(h.Sum32() % Shards)
}

// Table has marks in memory. The zero value is empty. It is not safe for concurrent use.
type Table struct {
	shards map[int][]mark // oldest first
}

type mark struct {
	name, value string
	until       int64 // Unix time
}

// Find returns the value of name, or "" if it has no unexpired mark.
func (t *Table) Find(now time.Time, name string) string {
	for _, m := range t.shards[ShardOf(name)] {
		if m.name == name && now.Unix() <= m.until {
			return m.value
		}
	}
	return ""
}

// Mark stores value under name unless that has an unexpired one, and returns the value that name now has.
func (t *Table) Mark(now time.Time, name, value string) (first string) {
	if t.shards == nil {
		t.shards = map[int][]mark{}
	}
	if found := t.Find(now, name); found != "" {
		return found
	}
	shard := ShardOf(name)
	marks := slices.DeleteFunc(t.shards[shard], func(m mark) bool { return m.until < now.Unix() })
	if len(marks) > PerShard {
		marks = slices.Delete(marks, 0, 1)
	}
	t.shards[shard] = append(marks, mark{name, value, now.Add(Life).Unix()})
	return value
}
