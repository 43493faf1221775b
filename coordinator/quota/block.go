package quota

// Block denies the requests of a customer, whatever their limits say.
type Block struct {
	// Key has a domain and some entries, sorted, and neither limit nor span: see rules.Set.BlockKeys.
	Key Key
	// Until is when it ends, in seconds of Unix time. It is 0 for never.
	Until int64
}

// Over reports whether the block has ended at a Unix time.
func (b Block) Over(now Micros) bool { return b.Until != 0 && int64(now/Second) >= b.Until }

// Outlasts reports whether the block ends after a Unix time in seconds, where 0 is never.
func (b Block) Outlasts(until int64) bool { return until != 0 && (b.Until == 0 || b.Until > until) }

// BlockShards is the number of parts in which the blocks travel, so that a change sends few of them.
const BlockShards = 64

// BlockShard is one part of the blocks. It never changes.
type BlockShard struct {
	// Sum is 0 without blocks. Shards with the same sum have the same blocks.
	Sum    uint64
	Blocks []Block
}
