package redisbucket

import (
	"context"
	"slices"
	"strconv"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/once"
)

// This file stores the idempotency records (marks) of settlements, so that a settlement counts once even if it is
// retried at another agent. They are spread over shards, each a pair of hashes that mark_shard.lua rotates to bound
// their memory. Marks grant no tokens, so they stay valid across incarnations.
//
//	<prefix>settled:{<shard>}a and b        the shared marks
//	<prefix>{<tag>}settled:<shard>a and b   the same in a Redis Cluster, where a shard is in one of the partitions
//	<prefix>{<tag>}applied:<shard>a and b   the marks that are written with the keys of that partition

// markScript has no #!lua line, so that every kind of server can run it. A server that is out of memory refuses its
// first HSET, and then no mark was written.
var markScript = assemble(stripShebang, "mark_shard mark")

// shardsPerLine is how many shards of its own a partition has for each of its lines, so that it keeps at least
// enforce.MarksPerPartition. More would let the marks of 64 partitions outgrow a small Redis.
const shardsPerLine = 256

// Partitions implements enforce.Marks. It is for quorate's own use.
func (s *Store) Partitions() int {
	if s.cluster == nil {
		return 1
	}
	return s.partitioning.count()
}

// placeOf returns the partition of a mark, and the keys of its shard.
func (s *Store) placeOf(m enforce.Mark) (partition int, keys [2]string) {
	shard := once.ShardOf(m.Name)
	partition = shard % s.Partitions()
	var head string
	switch {
	case m.Partition != enforce.SharedMark:
		partition = m.Partition
		head = s.head(partition) + "applied:" + strconv.Itoa(shard%(shardsPerLine*maxPartitions/s.Partitions()))
	case s.cluster != nil || s.sharded():
		head = s.head(partition) + "settled:" + strconv.Itoa(shard)
	default:
		head = s.cfg.Prefix + "settled:{" + strconv.Itoa(shard) + "}"
	}
	return partition, [2]string{head + "a", head + "b"}
}

// Mark implements enforce.Marks. It takes Config.Timeout at most for a single mark, and is for quorate's own use.
func (s *Store) Mark(ctx context.Context, marks []enforce.Mark) (first []string, err error) {
	wait := lengthy
	if len(marks) == 1 {
		wait = brief
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, s.cfg.Timeout)
		defer cancel()
	}
	calls, carried := s.markCalls(marks)
	if err := s.budgets.send(ctx, markScript, wait, calls); err != nil {
		return nil, err
	}
	first = make([]string, len(marks))
	for i, c := range calls {
		if len(c.reply) != len(carried[i]) {
			return nil, misfit(markScript.name)
		}
		for j, index := range carried[i] {
			first[index], _ = c.reply[j].(string)
		}
	}
	return first, nil
}

// markCalls returns the calls of mark.lua for some marks, and for each call the indexes of its marks.
func (s *Store) markCalls(marks []enforce.Mark) (calls []lineCall, carried [][]int) {
	keys := make([][2]string, len(marks))
	byPartition := make([][]int, s.Partitions())
	for i, m := range marks {
		var partition int
		partition, keys[i] = s.placeOf(m)
		byPartition[partition] = append(byPartition[partition], i)
	}
	for partition, all := range byPartition {
		for indexes := range slices.Chunk(all, maxCallBuckets) {
			var names []string
			argv := []any{once.PerShard, once.Life.Milliseconds()}
			for _, i := range indexes {
				names = append(names, keys[i][:]...)
				argv = append(argv, marks[i].Name, marks[i].Value)
			}
			calls = append(calls, lineCall{shard: partition, words: evalsha(markScript, names, argv)})
			carried = append(carried, indexes)
		}
	}
	return calls, carried
}

func (g *group) isMarked() bool { return !g.mark.IsZero() }

// budgetAsks returns the group's part of call.budgetAsks. A mark counts as one, because it needs their script.
func (g *group) budgetAsks() int { return len(g.budgets) + int(flag(g.isMarked())) }

// appendMarkKeys appends the KEYS of take_marks.lua.
func (c *call) appendMarkKeys() {
	for _, g := range c.groups {
		_, keys := c.store.placeOf(g.mark)
		c.args = append(c.args, keys[0], keys[1])
	}
}

// appendMarks appends the ARGV of take_marks.lua.
func (c *call) appendMarks() {
	for _, g := range c.groups {
		c.args = append(c.args, &g.mark.Name, &g.mark.Value)
	}
	c.args = append(c.args, once.PerShard, once.Life.Milliseconds(), &c.to.incarnation, len(c.groups))
}
