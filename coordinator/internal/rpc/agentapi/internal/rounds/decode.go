package rounds

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// maxBatchEntries and maxBatchBytes are twice the limits on a line's open entries. A batch of that size still fits
	// in one Raft log entry.
	maxBatchEntries = 2 * usage.MaxOpenKnown
	maxBatchBytes   = 64 * maxBatchEntries
	// maxWants is twice the number of allowance requests that an agent sends at most.
	maxWants = 16_384
)

// Decode converts and validates an agent's request in a round. Its errors wrap protoconv.ErrMalformed.
func Decode(m *quoratev1.BookRequest) (usage.Request, error) {
	req := usage.Request{Read: usage.Set(m.GetRead()), Wall: quota.Micros(m.GetWallUs()), Leaving: m.GetLeaving()}
	req.SentAfter = quota.Micros(m.GetSentAfterUs())
	req.RecoversFor = quota.Micros(m.GetRecoversForUs())
	if err := checkRange("recovers_for_us", m.GetRecoversForUs(), 0); err != nil {
		return req, err
	}
	if err := checkRange("wall_us", m.GetWallUs(), 0); err != nil {
		return req, err
	}
	if n := len(m.GetWants()); n > maxWants {
		return req, malformed("wants", "has %d elements; the maximum is %d", n, maxWants)
	}
	var lines usage.Set
	seen := keySet{}
	for i, b := range m.GetBatches() {
		batch, err := toBatch(b, seen)
		if err == nil && lines.Has(batch.Shard) {
			err = malformed("shard", "%d has two batches", batch.Shard)
		}
		if err != nil {
			return req, fmt.Errorf("decode batches[%d]: %w", i, err)
		}
		req.Batches = append(req.Batches, batch)
		lines = lines | usage.Only(batch.Shard)
	}
	for i, b := range m.GetHanded() {
		batch, err := toBatch(b, keySet{})
		if err != nil {
			return req, fmt.Errorf("decode handed[%d]: %w", i, err)
		}
		req.Handed = append(req.Handed, batch)
	}
	req.Settled = m.GetSettled()
	for i, d := range m.GetDeferred() {
		if d.GetId() == 0 || len(d.GetBody()) == 0 {
			return req, malformed("deferred", "element %d has no id or no body", i)
		}
		req.Deferred = append(req.Deferred, usage.Deferred{ID: d.GetId(), Body: d.GetBody()})
	}
	clear(seen)
	for i, w := range m.GetWants() {
		k, err := seen.add(w.GetKey(), lines)
		least := w.GetLeastMicrotokens()
		total := w.GetTotalMicrotokens()
		chosen := w.GetChosenMicrotokens()
		err = cmp.Or(err, checkRange("least_microtokens", least, 0), checkRange("total_microtokens", total, 0),
			checkRange("chosen_microtokens", chosen, 0), checkRange("plan", int64(w.GetPlan()), 0))
		if err != nil {
			return req, fmt.Errorf("decode wants[%d]: %w", i, err)
		}
		denied := w.GetDeniedMicrotokens()
		if err := cmp.Or(checkRange("denied_microtokens", denied, 0), checkRange("made_us", w.GetMadeUs(), 0)); err != nil {
			return req, fmt.Errorf("decode wants[%d]: %w", i, err)
		}
		req.Wants = append(req.Wants, usage.Want{
			Key: k, Least: quota.Tokens(least), Total: quota.Tokens(total), Chosen: quota.Tokens(chosen),
			Denied: quota.Tokens(denied), Made: quota.Micros(w.GetMadeUs()), Plan: rules.PlanID(w.GetPlan()),
		})
	}
	err := cmp.Or(addLookups(&req, m), addCopies(&req, m))
	return req, err
}

// addLookups decodes and validates the lookups and doubts of a request.
func addLookups(req *usage.Request, m *quoratev1.BookRequest) error {
	if n := len(m.GetLookups()) + len(m.GetDoubts()); n > maxWants {
		return malformed("lookups", "has %d elements including doubts; the maximum is %d", n, maxWants)
	}
	for i, key := range m.GetLookups() {
		k, err := protoconv.ToKey(key)
		if err != nil {
			return fmt.Errorf("decode lookups[%d]: %w", i, err)
		}
		req.Lookups = append(req.Lookups, k)
	}
	for i, e := range m.GetDoubts() {
		k, err := protoconv.ToKey(e.GetKey())
		net := e.GetNetMicrotokens()
		made := e.GetMadeUs()
		err = cmp.Or(err, checkRange("net_microtokens", net, 1), checkRange("made_us", made, 1))
		if err != nil {
			return fmt.Errorf("decode doubts[%d]: %w", i, err)
		}
		req.Doubts = append(req.Doubts, usage.Entry{Key: k, Net: quota.Tokens(net), Made: quota.Micros(made)})
	}
	return nil
}

// addCopies decodes and validates the copies and the released write IDs of a request.
func addCopies(req *usage.Request, m *quoratev1.BookRequest) error {
	if n := len(m.GetReleased()); n > usage.Shards {
		return malformed("released", "has %d elements; the maximum is %d", n, usage.Shards)
	}
	for _, t := range m.GetReleased() {
		req.Released = append(req.Released, toWriteID(t))
	}
	for i, c := range m.GetCopies() {
		writeID := toWriteID(c.GetTicket())
		batch, err := toBatch(&quoratev1.Batch{Shard: c.GetShard(), Id: writeID.Series, Entries: c.GetEntries()}, keySet{})
		err = cmp.Or(err, checkRange("age_us", c.GetAgeUs(), 0))
		if err != nil {
			return fmt.Errorf("decode copies[%d]: %w", i, err)
		}
		req.Copies = append(req.Copies, usage.WriteCopy{
			WriteID: writeID, Shard: batch.Shard, Entries: batch.Entries,
			Reverses: c.GetReverses(), Age: quota.Micros(c.GetAgeUs()),
		})
	}
	return nil
}

func toWriteID(m *quoratev1.Ticket) usage.WriteID {
	return usage.WriteID{Series: m.GetSeries(), Number: m.GetNumber()}
}

func toBatch(m *quoratev1.Batch, seen keySet) (usage.Batch, error) {
	b := usage.Batch{Shard: int(m.GetShard()), ID: m.GetId(), Prev: m.GetPrev(), First: m.GetFirst()}
	switch {
	case m.GetShard() >= usage.Shards:
		return b, malformed("shard", "%d is above %d", m.GetShard(), usage.Shards-1)
	case b.ID == 0 || b.ID == b.Prev:
		return b, malformed("id", "is 0, or the same as the previous batch's")
	case len(m.GetEntries()) > maxBatchEntries:
		return b, malformed("entries", "has %d elements; the maximum is %d", len(m.GetEntries()), maxBatchEntries)
	}
	if err := checkRange("mark.at_us", m.GetMark().GetAtUs(), 0); err != nil {
		return b, err
	}
	b.PrevNumber = m.GetPrevNumber()
	if b.PrevNumber > uint64(quota.MaxTokens) {
		return b, malformed("prev_number", "it must be below 2^53")
	}
	b.Mark = usage.Mark{At: quota.Micros(m.GetMark().GetAtUs()), Classes: m.GetMark().GetClasses()}
	for _, s := range m.GetTickets() { // validated by the books
		b.WriteIDs = append(b.WriteIDs, usage.WriteIDSet{Series: s.GetSeries(), Bounds: s.GetBounds()})
	}
	b.Entries = slices.Grow(b.Entries, len(m.GetEntries()))
	keyBytes := 0
	for i, e := range m.GetEntries() {
		made := e.GetMadeUs()
		latest := e.GetLatestUs()
		netted := e.GetNettedUs()
		k, err := decodeKey(e.GetKey(), usage.Only(b.Shard))
		err = cmp.Or(err, checkRange("made_us", made, 0), checkRange("latest_us", latest, 0),
			checkRange("netted_us", netted, 0), checkRange("until_us", e.GetUntilUs(), 0),
			checkRange("plan", int64(e.GetPlan()), 0))
		err = cmp.Or(err, seen.checkIfVersion6(e, b.Shard))
		net := e.GetNetMicrotokens()
		chosen := e.GetChosenMicrotokens()
		err = cmp.Or(err, checkRange("net_microtokens", net, -quota.MaxTokens), checkRange("chosen_microtokens", chosen, 0))
		if err != nil {
			return b, fmt.Errorf("decode entries[%d]: %w", i, err)
		}
		keyBytes += len(k)
		if keyBytes > maxBatchBytes {
			return b, malformed("entries", "their keys exceed %d bytes", maxBatchBytes)
		}
		b.Entries = append(b.Entries, usage.Entry{
			Key: k, Net: quota.Tokens(net), Chosen: quota.Tokens(chosen),
			Made: quota.Micros(made), Latest: quota.Micros(latest), Netted: quota.Micros(netted),
			Plan: rules.PlanID(e.GetPlan()), Until: quota.Micros(e.GetUntilUs()),
		})
	}
	return b, nil
}

type keySet map[quota.Key]struct{}

// add decodes a key, which must not be in s yet and must belong to one of the lines.
func (s keySet) add(key []byte, lines usage.Set) (quota.Key, error) {
	if _, isDuplicate := s[quota.Key(key)]; isDuplicate {
		return "", malformed("key", "repeated")
	}
	k, err := decodeKey(key, lines)
	if err == nil {
		s[k] = struct{}{}
	}
	return k, err
}

// decodeKey decodes a key, which must belong to one of the lines.
func decodeKey(key []byte, lines usage.Set) (quota.Key, error) {
	k, err := protoconv.ToKey(key)
	if err == nil && !lines.Has(usage.ShardOf(k)) {
		return "", malformed("key", "it belongs to a batch of shard %d", usage.ShardOf(k))
	}
	return k, err
}

func checkRange(field string, value int64, minimum quota.Tokens) error {
	if n := quota.Tokens(value); n < minimum || n > quota.MaxTokens {
		return malformed(field, "%d is outside %d…%d", value, minimum, quota.MaxTokens)
	}
	return nil
}

func malformed(field, format string, args ...any) error {
	return fmt.Errorf("%w: field %s: %s", protoconv.ErrMalformed, field, fmt.Sprintf(format, args...))
}
