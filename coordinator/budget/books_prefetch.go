package budget

import "slices"

// Reading an account misses the processor's cache about ten times, and each miss waits for the one before. Short loops
// over many accounts let these misses overlap. Go has no prefetch instruction, so these functions read a field of each
// cache line. Their results mean nothing, and only keep the compiler from removing the reads. With 100,000 records,
// this saves a quarter of the time that the planner and the books take for a booking.

// prefetchAtOnce is the number of accounts in one loop.
const prefetchAtOnce = 64

// prefetch loads the accounts and allowances of some entries into the processor's cache.
//
//go:noinline
func (b *Books) prefetch(entries []Entry) (sum int) { //nolint:unparam // The result keeps the reads.
	for part := range slices.Chunk(entries, prefetchAtOnce) {
		var hashes [prefetchAtOnce]uint32
		for i := range part {
			hashes[i] = b.byKey.hash(part[i].Key)
		}
		for i := range part {
			sum += int(b.byKey.slot(hashes[i]).address)
		}
		addresses := make([]uint32, 0, prefetchAtOnce)
		for i := range part {
			if address := b.byKey.likelyAddress(hashes[i]); address != 0 {
				addresses = append(addresses, address)
			}
		}
		sum += b.prefetchRows(addresses)
	}
	return sum
}

// prefetchInShard is prefetch for some rows of a shard.
//
//go:noinline
func (b *Books) prefetchInShard(shard int, rows []uint32) int { //nolint:unparam // The result keeps the reads.
	addresses := make([]uint32, 0, prefetchAtOnce)
	for _, row := range rows {
		addresses = append(addresses, row*Shards+uint32(shard))
	}
	return b.prefetchRows(addresses)
}

// likelyAddress returns the address of the first key with a hash, or 0.
func (x *keyIndex) likelyAddress(hash uint32) uint32 {
	i := hash
	for x.slot(i).address != 0 && x.slot(i).hash != hash {
		i++
	}
	return x.slot(i).address
}

func (b *Books) prefetchRows(addresses []uint32) (sum int) {
	accounts := make([]*account, 0, prefetchAtOnce)
	for _, address := range addresses {
		accounts = append(accounts, b.accountAt(address))
		for _, r := range b.regions {
			sum += int(r.lines[address%Shards].perKey.byRow.get(address / Shards))
		}
	}
	for _, a := range accounts {
		sum += len(a.key) + len(a.slots) + int(a.period.Paid) + len(a.timeline) + int(a.resumed)
	}
	for _, a := range accounts {
		c := a.customerOrZero()
		sum += int(c.Balance) + len(c.Corrections) + int(c.Refused) + len(c.Missing)
		if n := len(a.key); n > 0 {
			sum += int(a.key[0] + a.key[n-1])
		}
		if n := len(a.timeline); n > 0 {
			sum += int(a.timeline[0].From + a.timeline[n-1].To)
		}
	}
	for _, a := range accounts {
		if record := a.customerOrZero().Record; record != nil {
			sum += int(record.Limit) + len(record.TopUps)
		}
	}
	return sum
}
