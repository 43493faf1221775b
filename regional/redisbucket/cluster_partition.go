package redisbucket

import (
	"strconv"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// maxPartitions is the default number of partitions of a region in a cluster, and the largest: a line of budgets cannot
// be divided.
const maxPartitions = usage.Shards

// clusterSlots is the number of slots of a Redis Cluster.
const clusterSlots = 16384

// tags are the hash tags of 64 partitions. The slots are divided into equal ranges, one for each
// partition, and tag p is the least number whose slot is in range p. So primaries with equal ranges
// of slots have equal numbers of partitions.
var tags = func() (t [maxPartitions]string) {
	for n, left := 0, maxPartitions; left > 0; n++ {
		text := strconv.Itoa(n)
		if p := slotOf(text) / (clusterSlots / maxPartitions); t[p] == "" {
			t[p] = text
			left--
		}
	}
	return t
}()

// partitioning divides a region's keys in a cluster. It holds the hash tag of each partition. At most so many primaries
// share the load, and every renewal of the session costs so many script calls.
type partitioning []string

// newPartitioning cuts the 64 tags into count runs of nearly equal length, and takes the middle tag of each. The first
// partitions have one line more than the others, so they get the longer runs. Primaries with equal ranges of slots
// then have equal loads: with 12 partitions, three primaries have 22, 21 and 21 lines.
func newPartitioning(count int) partitioning {
	start := func(run int) int { return (run*maxPartitions + count - 1) / count }
	var longer, shorter partitioning
	for i := range count {
		run := tags[start(i):start(i+1)]
		middle := run[(len(run)-1)/2]
		if len(run) > maxPartitions/count {
			longer = append(longer, middle)
		} else {
			shorter = append(shorter, middle)
		}
	}
	return append(longer, shorter...)
}

func (n partitioning) count() int { return len(n) }

// of returns the partition of a key, which is that of its line. All limits of one descriptor are in one partition, so
// that a request with an hourly and a daily limit needs only one script call.
func (n partitioning) of(k quota.Key) int { return n.ofLine(usage.ShardOf(k)) }

// ofLine returns the partition of a line. Line p is in partition p, so a partition's number can stand for a line.
func (n partitioning) ofLine(shard int) int { return shard % n.count() }

// head returns what begins the names in the partition of a line. Regions with different counts share no name.
func (n partitioning) head(prefix string, shard int) string {
	head := prefix + "{" + n[n.ofLine(shard)] + "}"
	if n.count() == maxPartitions {
		return head
	}
	return head + strconv.Itoa(n.count()) + ":"
}

// slotOf returns the slot of a hash tag: CRC16 (XMODEM) modulo the number of slots.
func slotOf(tag string) int {
	var crc uint16
	for i := range len(tag) {
		crc ^= uint16(tag[i]) << 8
		for range 8 {
			if crc&0x8000 != 0 {
				crc = crc<<1 ^ 0x1021
			} else {
				crc <<= 1
			}
		}
	}
	return int(crc) % clusterSlots
}
