package redisbucket

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// pageEntries is how many entries one call lists, so that a long batch does not block the server. It is CHUNK in the scripts.
const pageEntries = 2000

// Seal implements budget.Store.
func (b *budgetStore) Seal(ctx context.Context, lines, force budget.Set, id uint64) (batches []budget.Batch, reached budget.Set, err error) {
	var sets [][]int
	listed := pageEntries
	if b.s.cluster != nil {
		listed /= 8 // a node has many lines
		for shard := range lines.Each() {
			sets = append(sets, []int{shard})
		}
	} else if lines != 0 {
		sets = append(sets, slices.Collect(lines.Each()))
	}
	calls := make([]lineCall, len(sets))
	for i, shards := range sets {
		calls[i] = b.sealCall(shards, force, id, listed)
	}
	err = b.send(ctx, b.s.scripts.budgetSeal, brief, calls)
	for i, c := range calls {
		if c.err != nil {
			continue
		}
		for _, shard := range sets[i] {
			reached |= budget.Only(shard)
		}
		for _, reply := range c.reply {
			l, ok := b.readSealed(sets[i], reply)
			if !ok {
				return nil, 0, misfit("budget_seal")
			}
			switch sealed, failed := l.complete(ctx); {
			case failed != nil:
				reached = reached &^ budget.Only(l.Shard)
				err = cmp.Or(err, failed)
			case sealed:
				batches = append(batches, l.Batch)
			}
		}
	}
	return batches, reached, err
}

func (b *budgetStore) sealCall(shards []int, force budget.Set, id uint64, listed int) lineCall {
	more := make([]any, 0, 4*len(shards))
	forced := make([]byte, len(shards))
	for i, shard := range shards {
		forced[i] = '0'
		if force.Has(shard) {
			forced[i] = '1'
		}
		if i > 0 {
			more = append(more, b.line(shard).own[:]...)
		}
	}
	return b.newCall(b.s.scripts.budgetSeal, shards[0], more, []any{id, forced, listed})
}

func misfit(op string) error {
	return fmt.Errorf("%s in regional store: the reply does not fit: %w", op, enforce.ErrStoreDown)
}

// listing is a sealed batch while its entries are read.
type listing struct {
	budget.Batch
	store       *budgetStore
	read, count int
	seen        map[quota.Key]bool // a key is numbered again when its entry could not be read
}

// readSealed reads one batch in the reply of budget_seal.lua.
func (b *budgetStore) readSealed(shards []int, reply any) (l *listing, ok bool) {
	words, _ := reply.([]any)
	if len(words) != 9 {
		return nil, false
	}
	line, _ := words[0].(int64)
	if line < 1 || int(line) > len(shards) {
		return nil, false
	}
	id := func(word any) uint64 {
		text, _ := word.(string)
		n, _ := strconv.ParseUint(text, 10, 64) // the script has checked it
		return n
	}
	count, _ := words[5].(int64)
	l = &listing{store: b, count: int(count), seen: map[quota.Key]bool{}}
	l.Shard = shards[line-1]
	l.ID = id(words[1])
	l.Prev = id(words[2])
	l.First = l.Prev != 0 && l.Prev == id(words[3])
	if words[4] == int64(1) {
		b.noteLostLine(l.Shard)
	}
	mark, _ := words[6].(string)
	l.Mark = parseHintMark(mark)
	l.add(words[7], words[8])
	return l, true
}

// add adds a page of keys and their entries.
func (l *listing) add(keysReply, entriesReply any) {
	keys, _ := keysReply.([]any)
	entries, _ := entriesReply.([]any)
	before := len(l.Entries)
	for i := range min(len(keys), len(entries)) {
		name, _ := keys[i].(string)
		text, _ := entries[i].(string)
		switch e, ok := parseEntry(quota.Key(name), text); {
		case !ok || budget.ShardOf(e.Key) != l.Shard:
			l.store.noteLostEntry(e.Key, l.Shard)
		case !l.seen[e.Key]:
			l.seen[e.Key] = true
			l.Entries = append(l.Entries, e.Listed())
		}
	}
	l.read += len(keys)
	if len(keys) == pageEntries && len(l.Entries) == before {
		l.count = l.read // the count is wrong, and could be of any size
	}
}

// complete reads the remaining entries. sealed is false if another agent has had the batch answered meanwhile.
func (l *listing) complete(ctx context.Context) (sealed bool, err error) {
	sc := l.store.s.scripts.budgetPage
	for l.read < l.count {
		calls := []lineCall{l.store.newCall(sc, l.Shard, nil, []any{l.ID, l.read + 1, min(l.count, l.read+pageEntries)})}
		if err := l.store.send(ctx, sc, brief, calls); err != nil || len(calls[0].reply) != 2 {
			return false, err
		}
		l.add(calls[0].reply[0], calls[0].reply[1])
	}
	return true, nil
}

// exact brings an amount or a span into the range that scripts compute with.
func exact[N ~int64](n N) int64 { return max(0, min(int64(n), int64(quota.MaxTokens))) }

// signed is exact for a cost, which is below 0 for a refund.
func signed(cost quota.Tokens) int64 { return int64(max(-quota.MaxTokens, min(cost, quota.MaxTokens))) }

// parseEntry reads "net load chosen at", and the times "made first latest netted" that may follow.
func parseEntry(key quota.Key, text string) (e budget.Entry, ok bool) {
	const undated, dated = 4, 8
	var n [dated]int64
	count := 0
	for word := range strings.SplitSeq(text, " ") {
		number, err := strconv.ParseInt(word, 10, 54)
		if err != nil || count == dated || count > 0 && number < 0 {
			return budget.Entry{Key: key}, false
		}
		n[count] = number
		count++
	}
	e = budget.Entry{Key: key, Net: quota.Tokens(n[0]), Chosen: quota.Tokens(n[2])}
	if n[4] != 0 {
		e.Made = quota.Micros(n[4])
		e.Latest = quota.Micros(n[6])
		e.Netted = quota.Micros(n[7])
	}
	return e, (count == undated || count == dated) && e.Net >= -quota.MaxTokens
}
