// Package once runs package settle in an agent: on its clocks, with a goroutine, a metric and a log. It also says how a
// store keeps the marks.
package once

import (
	"hash/fnv"
	"slices"
	"time"
)

// Marks are kept in shards, which bounds their memory. A shard keeps a mark for Life, or until PerShard later ones have come. So a region
// remembers its latest 300,000 settlements: these are 73 in a shard on average, and 120 or more in one of three million.
// Agents of different releases share marks, so the shards and the form of a mark never change.
const (
	Life     = 24 * time.Hour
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

// Mark is settle.Marks.Mark at the time now.
func (t *Table) Mark(now time.Time, name, value string) (first string) {
	if t.shards == nil {
		t.shards = map[int][]mark{}
	}
	shard := ShardOf(name)
	marks := t.shards[shard]
	if i := slices.IndexFunc(marks, func(m mark) bool { return m.name == name && now.Unix() <= m.until }); i >= 0 {
		return marks[i].value
	}
	marks = slices.DeleteFunc(marks, func(m mark) bool { return m.until < now.Unix() })
	if len(marks) > PerShard {
		marks = slices.Delete(marks, 0, 1)
	}
	t.shards[shard] = append(marks, mark{name, value, now.Add(Life).Unix()})
	return value
}
