package bookcheck

import (
	"iter"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// Flushing records that an agent flushes its in-memory usage. Call added if the store accepts it, and ended when the
// agent gets a reply or times out.
func (s *Store) Flushing(agent string, f *usage.Flush) (added func(), ended func(refused, unanswered bool)) {
	if s == nil {
		return func() {}, func(bool, bool) {}
	}
	own := &s.memory(agent)[f.Shard]
	id := f.WriteID.Series + f.WriteID.Number
	own.resume(id)
	if own.seal(id) {
		own.reopenOmitted(f.Entries)
	}
	charges := own.sealed
	s.ticketed[f.WriteID] = charges
	added = func() {
		l := &s.lines[f.Shard]
		for _, ch := range charges {
			ch.hasWriteID = true
			ch.excused = ch.excused || !s.sound.Has(f.Shard) && s.faults > 0
			l.open = append(l.open, ch)
		}
	}
	ended = func(refused, unanswered bool) {
		own.refused = refused
		if !refused {
			own.sealed = nil
		}
		for i := 0; unanswered && i < len(charges); i++ {
			charges[i].excused = true // the world checks that its copy is kept
			own.unanswered = append(own.unanswered, charges[i])
		}
	}
	return added, ended
}

// forgetUnanswered handles an agent's exit. Nobody in the region knows a flush that has not reached the store, so it
// can be admitted again, even if the books recover it from a copy.
func (s *Store) forgetUnanswered(agent string) {
	if s.agents[agent] == nil {
		return
	}
	for _, l := range s.agents[agent] {
		for _, ch := range l.unanswered {
			if !ch.hasWriteID && ch.booked == 0 {
				ch.checked = 0
			}
		}
	}
}

// LoseCopy records that an agent exited while holding the copy of an unconfirmed write.
func (s *Store) LoseCopy(t usage.WriteID) {
	if s == nil {
		return
	}
	for _, ch := range s.ticketed[t] {
		ch.loseWithAgent()
	}
}

// reopenOmitted leaves the keys to the next flush that have not fitted into this one.
func (l *line) reopenOmitted(entries []usage.Entry) {
	omitted := map[quota.Key]quota.Tokens{}
	for _, ch := range l.sealed {
		omitted[ch.key] += ch.net
	}
	for _, e := range entries {
		delete(omitted, e.Key)
	}
	all := l.sealed
	l.sealed = nil
	for _, ch := range all {
		if omitted[ch.key] != 0 {
			l.open = append(l.open, ch)
		} else {
			l.sealed = append(l.sealed, ch)
		}
	}
}

// resume assigns a new ID to sealed charges that the store rejected, if there are any.
func (l *line) resume(id uint64) {
	if l.refused {
		l.refused = false
		l.sealedID = id
	}
}

// recovered returns the charges that a booking recovers from parked copies.
func (s *Store) recovered(bk *budget.Booking) (all []*charge) {
	isOfRemovedRegion := bk.Prev == 0 && len(bk.Recovered) > 0
	if isOfRemovedRegion { // its refunds are booked in doubt, and come again if the region returns with them
		return s.chargesOf(bk.Entries)
	}
	for t := range WriteIDs(bk.Recovered) {
		all = append(all, s.chargesOf(s.reversals[t].Entries)...)
		for _, ch := range s.ticketed[t] {
			if s.faults > 0 { // the store lost it, and may have admitted the same amount again
				ch.checked = 0
				ch.recovered = ch.hasWriteID
			}
			all = append(all, ch)
		}
	}
	return all
}

func (s *Store) chargesOf(entries []usage.Entry) (all []*charge) {
	for _, e := range entries {
		if ch := s.charge(&usage.Check{Key: e.Key, Cost: e.Net}, new(usage.Verdict)); ch != nil {
			all = append(all, ch)
		}
	}
	return all
}

// WriteIDs iterates over the write IDs in sets.
func WriteIDs(sets []usage.WriteIDSet) iter.Seq[usage.WriteID] {
	return func(yield func(usage.WriteID) bool) {
		for _, set := range sets {
			for i := 0; i < len(set.Bounds); i += 2 {
				for n := set.Bounds[i]; n < set.Bounds[i+1]; n++ {
					if !yield(usage.WriteID{Series: set.Series, Number: n}) {
						return
					}
				}
			}
		}
	}
}
