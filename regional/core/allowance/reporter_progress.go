package allowance

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// sealNumber counts an agent's calls of Store.Seal, and its claims of sweeps. It orders charges and batches without a
// clock: what the store had before a call is in the batch which that call seals, or in an earlier one.
type sealNumber uint64

// progress tracks how far each line is booked. The in-memory fallback must subtract unbooked charges from an allowance,
// but not booked ones, which the allowance already reflects. For example, a charge made after the agent's 7th Seal is
// tagged 7, and counts until its line's booked reaches 8.
type progress struct {
	// sealed is the number of the last call that has begun.
	sealed sealNumber
	lines  [usage.Shards]lineProgress
	// hadTable has the lines for which the agent has ever seen a table in the store. It tells a store that has lost its
	// data from that of a new region.
	hadTable usage.Set
}

type lineProgress struct {
	// booked is a watermark: all that the line held before the call with this number is booked, or lost.
	booked sealNumber
	// batch is the id of the sealed batch that the call seenBy returned, or 0. Once that batch is booked, booked advances
	// to covers.
	batch          uint64
	seenBy, covers sealNumber
	// last is the id of the last booked batch, according to the leader's last answer.
	last uint64
}

// position is the progress of one line at some moment.
type position struct{ sealed, booked sealNumber }

func (p *progress) of(k quota.Key) position {
	return position{p.sealed, p.lines[usage.ShardOf(k)].booked}
}

// noteSealed records the result of the latest Seal. Batches with the given id are new; others were sealed earlier,
// perhaps by another agent.
func (p *progress) noteSealed(id uint64, batches []usage.Batch, reached usage.Set) {
	var ids [usage.Shards]uint64
	withTable := reached
	for _, b := range batches {
		ids[b.Shard] = b.ID
		if b.Prev == 0 {
			withTable &^= usage.Only(b.Shard)
		}
	}
	p.hadTable |= withTable
	for shard := range reached.Each() {
		l := &p.lines[shard]
		switch ids[shard] {
		case 0: // other agents have had it all booked
			l.booked = p.sealed
		case id:
			l.covers = p.sealed
		case l.batch: // it is sent again
		default: // it was sealed after this agent's previous call
			l.covers = l.seenBy
		}
		l.batch = ids[shard]
		l.seenBy = p.sealed
	}
}

// noteAnswer advances a line's watermark if the leader has booked its batch.
func (p *progress) noteAnswer(a *usage.Answer) {
	l := &p.lines[a.Shard]
	l.last = a.Last
	if a.Last == a.To {
		l.booked = max(l.booked, l.covers)
	}
}

// noteBooked advances the watermark of some lines to call, after another agent's sweep.
func (p *progress) noteBooked(lines usage.Set, call sealNumber) {
	for shard := range lines.Each() {
		p.lines[shard].booked = max(p.lines[shard].booked, call)
	}
}

// bookedBy returns the lines whose watermark has reached call.
func (p *progress) bookedBy(call sealNumber) (lines usage.Set) {
	for shard := range p.lines {
		if p.lines[shard].booked >= call {
			lines |= usage.Only(shard)
		}
	}
	return lines
}

// numbered is an amount that was charged after the Seal with the number after, and before the next.
type numbered struct {
	tokens quota.Tokens
	after  sealNumber
}

// since returns the amount, unless it is booked.
func (n numbered) since(booked sealNumber) quota.Tokens {
	if n.after < booked {
		return 0
	}
	return n.tokens
}

// splitSum is a sum of charges in two parts, as a line has them: those since the last call of Seal, and the rest.
type splitSum struct{ newer, older numbered }

func (t *splitSum) add(tokens quota.Tokens, after sealNumber) {
	if tokens <= 0 {
		return
	}
	if after != t.newer.after {
		t.older = numbered{t.since(0), t.newer.after}
		t.newer = numbered{after: after}
	}
	t.newer.tokens = usage.Add(t.newer.tokens, tokens)
}

// since returns the part that may not be booked.
func (t *splitSum) since(booked sealNumber) quota.Tokens {
	return usage.Add(t.newer.since(booked), t.older.since(booked))
}

// drop forgets the part that is booked.
func (t *splitSum) drop(booked sealNumber) {
	t.newer.tokens = t.newer.since(booked)
	t.older.tokens = t.older.since(booked)
}
