package ledger

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"iter"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// MaxBlocks is how many keys can be blocked at the same time, besides bans. Every agent has them all in memory.
const MaxBlocks = 50_000

// ErrBlocks means that more than MaxBlocks keys would be blocked.
var ErrBlocks = errors.New("too many blocks")

// SetBlocks blocks some keys and unblocks others, all or none. It is no edit of the configuration: no account changes,
// and regions adopt nothing.
type SetBlocks struct {
	Add, Remove []quota.Key
	// Until and Origin are those of the blocks of Add. They replace those of a key that is blocked already.
	Until  int64
	Origin Origin
	// Now is the leader's wall clock. Blocks that have ended by then may be forgotten.
	Now quota.Micros
	// ExtendOnly lets a key that is blocked already keep its origin, and its end if that is later. It needs
	// quota.FailoverVersion.
	ExtendOnly bool
}

// Block is a block, with who has set it and why.
type Block struct {
	quota.Block
	Origin Origin
}

// Blocks holds the blocks, bans and shadow switches of a ledger, including some that have expired. It is immutable
// (copy-on-write), so a reader may keep it while the ledger goes on.
type Blocks struct{ shards [quota.BlockShards]blockShard }

type blockShard struct {
	sorted []*Block // by key
	sum    uint64   // of their digests
	exempt int      // how many of them are bans or shadow switches, which do not count towards MaxBlocks
}

func (op SetBlocks) apply(l *Ledger) (err error) {
	needs := quota.CustomerVersion
	if op.ExtendOnly {
		needs = quota.FailoverVersion
	}
	if slices.ContainsFunc(op.Add, rules.IsShadowSwitch) {
		needs = quota.CommandsVersion
	}
	if err := l.Allows(needs); err != nil {
		return err
	}
	l.blocks, err = l.blocks.With(op)
	return err
}

// With returns the blocks after an operation, or b and the reason why it is refused. It copies only the shards that change.
func (b Blocks) With(op SetBlocks) (Blocks, error) {
	if op.Until < 0 || slices.Contains(op.Add, "") {
		return b, ErrInvalid
	}
	next := b
	var copied [quota.BlockShards]bool
	own := func(i int) *blockShard {
		if !copied[i] {
			next.shards[i], copied[i] = b.shards[i].withoutEnded(op.Now), true
		}
		return &next.shards[i]
	}
	for _, k := range op.Remove {
		own(blockShardOf(k)).remove(k)
	}
	for _, k := range op.Add {
		block := Block{quota.Block{Key: k, Until: op.Until}, op.Origin}
		if was, ok := next.Get(k, op.Now); ok && op.ExtendOnly {
			block.Origin = was.Origin
			if was.Outlasts(op.Until) {
				block.Until = was.Until
			}
		}
		own(blockShardOf(k)).add(&block)
	}
	for i := 0; i < quota.BlockShards && next.len() > MaxBlocks; i++ {
		own(i)
	}
	if n := next.len(); n > MaxBlocks {
		return b, fmt.Errorf("%w: there would be %d, and at most %d are allowed. Unblock some, or give new ones an expiry",
			ErrBlocks, n, MaxBlocks)
	}
	return next, nil
}

// blockShardOf returns the shard of a key. The state hash does not depend on it, but the sums that agents have stored do.
func blockShardOf(k quota.Key) int {
	if rules.IsShadowSwitch(k) {
		return shadowShard
	}
	return int(crc32.ChecksumIEEE([]byte(k)) % quota.BlockShards)
}

func (s *blockShard) withoutEnded(now quota.Micros) blockShard {
	next := blockShard{sorted: make([]*Block, 0, len(s.sorted)+1), sum: s.sum}
	for _, b := range s.sorted {
		if b.Over(now) {
			next.sum -= b.digest()
		} else {
			next.sorted = append(next.sorted, b)
			next.countExempt(b.Key, 1)
		}
	}
	return next
}

func (s *blockShard) find(k quota.Key) (int, bool) {
	return slices.BinarySearchFunc(s.sorted, k, func(b *Block, k quota.Key) int { return cmp.Compare(b.Key, k) })
}

func (s *blockShard) remove(k quota.Key) {
	if i, ok := s.find(k); ok {
		s.sum -= s.sorted[i].digest()
		s.sorted = slices.Delete(s.sorted, i, i+1)
		s.countExempt(k, -1)
	}
}

func (s *blockShard) add(b *Block) {
	s.remove(b.Key)
	i, _ := s.find(b.Key)
	s.sum += b.digest()
	s.sorted = slices.Insert(s.sorted, i, b)
	s.countExempt(b.Key, 1)
}

func (s *blockShard) countExempt(k quota.Key, change int) {
	if rules.IsBan(k) || rules.IsShadowSwitch(k) {
		s.exempt += change
	}
}

// digest is the block's part in the sum of its shard, and so in the state hash.
func (b *Block) digest() uint64 {
	d := sha256.Sum256(appendOrigin(appendInts(appendText(make([]byte, 0, 256), string(b.Key)), b.Until), b.Origin))
	return binary.LittleEndian.Uint64(d[:])
}

// len returns how many blocks count towards MaxBlocks. The leader bounds the bans, so they take no operator's place.
func (b Blocks) len() (n int) {
	for i := range b.shards {
		n += len(b.shards[i].sorted) - b.shards[i].exempt
	}
	return n
}

func (b Blocks) hash() (sum int64) {
	for i := range b.shards {
		sum += int64(b.shards[i].sum)
	}
	return sum
}

// Has reports whether a key is blocked at a Unix time.
func (b Blocks) Has(k quota.Key, now quota.Micros) bool {
	_, ok := b.Get(k, now)
	return ok
}

// Get returns the block of a key, if it has one at a Unix time.
func (b Blocks) Get(k quota.Key, now quota.Micros) (Block, bool) {
	s := &b.shards[blockShardOf(k)]
	i, ok := s.find(k)
	if !ok || s.sorted[i].Over(now) {
		return Block{}, false
	}
	return *s.sorted[i], true
}

// At returns the blocks that have not ended at a Unix time, in an order that depends only on their keys.
func (b Blocks) At(now quota.Micros) iter.Seq[Block] {
	return func(yield func(Block) bool) {
		for i := range b.shards {
			for _, one := range b.shards[i].sorted {
				if !one.Over(now) && !yield(*one) {
					return
				}
			}
		}
	}
}

// Unless is a conditional read, like one with an ETag. sum is the checksum of the copy that an agent has. If the shard
// has the same, differs is false and the blocks are left out.
func (b Blocks) Unless(shard int, sum uint64) (s quota.BlockShard, differs bool) {
	if s.Sum = b.shards[shard].sum; s.Sum == sum {
		return s, false
	}
	for _, one := range b.shards[shard].sorted {
		s.Blocks = append(s.Blocks, one.Block)
	}
	return s, true
}

func restoreBlocks(all []Block) (b Blocks) {
	for _, one := range all {
		b.shards[blockShardOf(one.Key)].add(&one)
	}
	return b
}
