package allowance

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// copyBuffer holds an agent's copies of the writes whose write IDs the books have not confirmed yet (see
// usage.WriteID). It lets the books recover the reservations and refunds that Redis loses in a failover. The reporter's
// lock guards it.
type copyBuffer struct {
	lines [usage.Shards]writeIDSeries
	bytes int
	// leaderTime dates the requests that carry copies.
	leaderTime leaderTime
}

// writeIDSeries is the write IDs that the agent has issued for one line.
type writeIDSeries struct {
	// id is 0 until the first write ID, and last is the number of the newest one.
	id, last uint64
	// held is sorted by number. A write ID that is not held is released: the agent never sends a copy for it.
	held []heldCopy
	// urgentUpTo is the highest number whose copy is sent without waiting for sendCopyAfter.
	urgentUpTo uint64
}

// heldCopy is the copy of one write, kept until the books confirm its write ID.
type heldCopy struct {
	usage.WriteCopy
	// number is that of the write ID which went to the store. Only a reversal has another one in WriteCopy.
	number   uint64
	issuedAt quota.Micros
	state    copyState
}

// copyState says what the agent knows of a write. Only the last two states have a copy to send.
type copyState int

const (
	// callInFlight means that the agent waits for the store's answer.
	callInFlight copyState = iota
	// callAbandoned means that the request has given up, and a later round finds out what the store did.
	callAbandoned
	// writeAcked means that the store has made the write.
	writeAcked
	// writeUnacked means that only the books can tell: the copy is a reversal, or that of a write without an answer.
	writeUnacked
)

func (h heldCopy) isReady() bool { return h.state >= writeAcked }

const (
	// SendCopyAfter is how long an agent waits for a write ID to be booked. That normally takes about a second.
	SendCopyAfter = 3 * quota.Second
	// MaxCopiesPerLine and maxCopyBytes bound the buffer in a partition, and with it the write IDs in the store.
	MaxCopiesPerLine = 8192
	maxCopyBytes     = 32 << 20
)

// Each kind of write may fill the buffer up to this many eighths. Reservations stop getting write IDs at half, which
// leaves capacity for their refunds. The last eighth is for flushes, so that a long partition does not block them.
const reservationShare, refundShare, flushShare = 4, 7, 8

// hasSpace reports whether a line may get another write ID, for a write with some share.
func (buf *copyBuffer) hasSpace(shard, eighths int) bool {
	return len(buf.lines[shard].held) < MaxCopiesPerLine/8*eighths && buf.bytes < maxCopyBytes/8*eighths
}

// issueWriteID returns the write ID for a write that is about to be sent to the store. The caller holds the lock.
func (c *Reporter) issueWriteID(now quota.Micros, shard int, entries []usage.Entry) usage.WriteID {
	s := &c.CopyBuffer.lines[shard]
	if s.id == 0 {
		s.id = c.newID()
	}
	s.last++
	written := usage.WriteCopy{WriteID: usage.WriteID{Series: s.id, Number: s.last}, Shard: shard, Entries: entries}
	s.held = append(s.held, heldCopy{WriteCopy: written, number: s.last, issuedAt: now})
	c.CopyBuffer.bytes += written.Bytes()
	return written.WriteID
}

// writeIDFor returns the write ID of a check, which is zero unless it is a reservation, its settlement or a refund.
// Reservations need one because a recovered refund would otherwise cancel earlier usage. So if a reservation got none,
// neither does its refund. The caller holds the lock.
func (c *Reporter) writeIDFor(now quota.Micros, a *usage.Check) usage.WriteID {
	isReservedCost := a.Cost > 0 && a.Purpose.IsReserved()
	needsWriteID := isReservedCost || a.Cost < 0
	if !needsWriteID {
		return usage.WriteID{}
	}
	shard := usage.ShardOf(a.Key)
	share := refundShare
	if isReservedCost {
		share = reservationShare
	}
	refundsUnprotected := a.Cost < 0 && a.Unprotected
	if refundsUnprotected || !c.CopyBuffer.hasSpace(shard, share) {
		c.Config.Unprotected()
		return usage.WriteID{}
	}
	return c.issueWriteID(now, shard, []usage.Entry{a.Entry(a.Cost)})
}

// indexOf returns the index of a write ID in held, or -1.
func (s *writeIDSeries) indexOf(t usage.WriteID) int {
	byNumber := func(h heldCopy, number uint64) int { return cmp.Compare(h.number, number) }
	if i, found := slices.BinarySearchFunc(s.held, t.Number, byNumber); found {
		return i
	}
	return -1
}

// find returns the copy of a check if it has one in some state, and otherwise nil.
func (buf *copyBuffer) find(a *usage.Check, state copyState) *heldCopy {
	if a.WriteID.IsZero() {
		return nil
	}
	s := &buf.lines[usage.ShardOf(a.Key)]
	if i := s.indexOf(a.WriteID); i >= 0 && s.held[i].state == state {
		return &s.held[i]
	}
	return nil
}

// release gives up a write ID that is held, because the store has not made its write.
func (buf *copyBuffer) release(shard int, t usage.WriteID) {
	s := &buf.lines[shard]
	i := s.indexOf(t)
	buf.bytes -= s.held[i].Bytes()
	s.held = slices.Delete(s.held, i, i+1)
}

// resolve records that the store has added net for a check, and releases its write ID if that is 0. It does nothing
// unless the copy is in the state from.
func (buf *copyBuffer) resolve(a *usage.Check, from copyState, net quota.Tokens) {
	h := buf.find(a, from)
	switch {
	case h == nil:
	case net == 0:
		buf.release(h.Shard, h.WriteID)
	default:
		h.Entries[0].Net = net
		h.state = writeAcked
	}
}

// abandon keeps the write IDs of a call whose request has given up, until resolve or reverse.
func (buf *copyBuffer) abandon(checks []usage.Check) {
	for i := range checks {
		if h := buf.find(&checks[i], callInFlight); h != nil {
			h.state = callAbandoned
		}
	}
}

// reverse turns the copy of an abandoned ask into a reversal, which has the books cancel the write if they have booked
// it. It returns false if the check has no such copy.
func (buf *copyBuffer) reverse(a *usage.Check) bool {
	h := buf.find(a, callAbandoned)
	if h == nil {
		return false
	}
	s := &buf.lines[h.Shard]
	s.last++
	h.WriteID.Number = s.last
	h.Reverses = h.number
	h.Entries[0] = usage.Entry{Key: a.Key, Net: -a.Cost, Made: a.Made, Until: a.Until}
	h.state = writeUnacked
	buf.makeDue(usage.Only(h.Shard))
	return true
}

// makeDue makes the present copies of some lines due, without waiting for sendCopyAfter.
func (buf *copyBuffer) makeDue(lines usage.Set) {
	for shard := range lines.Each() {
		buf.lines[shard].urgentUpTo = buf.lines[shard].last
	}
}

func (s *writeIDSeries) dueAt(h *heldCopy) quota.Micros {
	if h.number <= s.urgentUpTo {
		return h.issuedAt
	}
	return h.issuedAt + SendCopyAfter
}

// nextDue returns when the next copy is to be sent. ok is false if there is none.
func (buf *copyBuffer) nextDue() (at quota.Micros, ok bool) {
	for shard := 0; buf.bytes > 0 && shard < usage.Shards; shard++ {
		s := &buf.lines[shard]
		oldest := slices.IndexFunc(s.held, heldCopy.isReady)
		if oldest < 0 {
			continue
		}
		if due := s.dueAt(&s.held[oldest]); !ok || due < at {
			at = due
			ok = true
		}
	}
	return at, ok
}

// Fill sets Released in a request, and as many of the due copies as fit.
func (buf *copyBuffer) Fill(now quota.Micros, r *usage.Request) {
	r.Released = nil
	r.Copies = nil
	r.SentAfter = buf.leaderTime.atLeast(now)
	bytes := 0
	for shard := range buf.lines {
		s := &buf.lines[shard]
		if len(s.held) == 0 {
			continue
		}
		r.Released = append(r.Released, usage.WriteID{Series: s.id, Number: s.held[0].number - 1})
		for _, h := range s.held {
			if !h.isReady() {
				continue
			}
			if s.dueAt(&h) > now || bytes >= maxRequest/2 {
				break
			}
			h.Age = now - h.issuedAt
			r.Copies = append(r.Copies, h.WriteCopy)
			bytes += h.Bytes()
		}
	}
}

// confirmCopies drops the copies that the books no longer need, and reports whether there were any.
func (c *Reporter) confirmCopies(now, wall quota.Micros, resp *usage.Response) (dropped bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	buf := &c.CopyBuffer
	buf.leaderTime.observe(now, wall, resp)
	seen := resp.Seen
	before := buf.bytes
	for shard := 0; buf.bytes > 0 && shard < usage.Shards; shard++ {
		s := &buf.lines[shard]
		i := slices.IndexFunc(seen, func(set usage.WriteIDSet) bool { return set.Series == s.id })
		if i < 0 {
			continue
		}
		s.held = slices.DeleteFunc(s.held, func(h heldCopy) bool {
			isDone := h.isReady() && seen[i].Has(h.WriteID)
			if isDone {
				buf.bytes -= h.Bytes()
			}
			return isDone
		})
	}
	return buf.bytes < before
}

// unacked returns the copies of a line whose amounts the store may not have.
func (s *writeIDSeries) unacked() (all []usage.WriteCopy) {
	for _, h := range s.held {
		if h.state == writeUnacked {
			all = append(all, h.WriteCopy)
		}
	}
	return all
}

// Unconfirmed returns the write IDs that the agent has sent to the store, and still keeps a copy for.
func (c *Reporter) Unconfirmed() (all []usage.WriteID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.CopyBuffer.lines {
		for _, h := range s.held {
			all = append(all, usage.WriteID{Series: s.id, Number: h.number})
		}
	}
	return all
}

// BooksTime estimates the Unix time by the books' clock, or returns 0 if no leader has told it. wall is the agent's.
func (c *Reporter) BooksTime(now, wall quota.Micros) quota.Micros {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.CopyBuffer.leaderTime.estimate(now, wall)
}

// leaderTime follows the clock of the books, so that an agent can date its copies even if its own wall clock is behind.
// The books ignore copies from before a restore, and a refund that is dated too early would be lost with them.
type leaderTime struct {
	// heard is the last Response.Now, and heardAt the reporter's time when it arrived.
	heard, heardAt quota.Micros
	// ahead is how far heard was ahead of the agent's Unix time.
	ahead quota.Micros
	// earlier is what heard was at the reporter's time earlierAt, just before a response.
	earlier, earlierAt quota.Micros
}

// catchUpTime is how long a region may need to book its backlog, once the leader answers.
const catchUpTime = 2 * quota.Second

func (t *leaderTime) observe(now, wall quota.Micros, resp *usage.Response) {
	if resp.Now <= 0 {
		return
	}
	if now-t.earlierAt >= catchUpTime {
		t.earlier = t.heard
		t.earlierAt = now
	}
	t.heard = resp.Now
	t.heardAt = now
	t.ahead = resp.Now - wall
}

// caughtUpTo returns Outcome.CaughtUpTo.
func (t *leaderTime) caughtUpTo(now quota.Micros) quota.Micros {
	if now-t.earlierAt < catchUpTime {
		return t.earlier
	}
	return t.heard
}

// atLeast returns a lower bound of the books' time, or 0 if no leader has told it.
func (t *leaderTime) atLeast(now quota.Micros) quota.Micros {
	if t.heard == 0 {
		return 0
	}
	elapsed := max(0, now-t.heardAt)
	return t.heard + elapsed - elapsed/usage.DriftDivisor
}

// estimate returns the likely time of the books, or 0 if no leader has told it. An idle agent makes no rounds, so
// atLeast falls behind by 36 s an hour. Syncs keep its wall time current, so the books are taken to be as far ahead of
// that as they were. The monotonic clock bounds the error if the wall time has been set since.
func (t *leaderTime) estimate(now, wall quota.Micros) quota.Micros {
	if t.heard == 0 {
		return 0
	}
	elapsed := max(0, now-t.heardAt)
	atMost := t.heard + elapsed + elapsed/usage.DriftDivisor
	return max(t.atLeast(now), min(wall+t.ahead, atMost))
}
