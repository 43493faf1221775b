package budget

import "github.com/quorate/quorate/coordinator/quota"

// AppendKeys appends the keys of a shard's accounts, including those that no rule counts.
func (b *Books) AppendKeys(dst []quota.Key, shard int) []quota.Key {
	for k := range b.shards[shard].accounts.all {
		dst = append(dst, k)
	}
	return dst
}
