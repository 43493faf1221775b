package settle

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/enforce"
)

// A settlement's amounts survive a loss of the store's data, in the books or in their agent's copies. So must its mark,
// or a repeat would be billed again. Each agent therefore keeps the marks that it has written, and writes them to each
// new incarnation of the store, the newest first. Meanwhile all agents defer settlements.
//
// A repeat still counts twice if the agent with the mark has exited, or reaches the new store much later than others.

const (
	// AwaitMarksFor is how long an agent leaves the others to notice a new incarnation, and to write their newest marks.
	AwaitMarksFor = 3 * quota.Second
	// marksPerCall bounds one call of Marks.Mark, and with it the delay of the checks behind it.
	marksPerCall = 500
)

// keptMark is a mark that this agent has written. It has no pointers, so that the garbage collector skips all of them.
type keptMark struct {
	name      [nameLength]byte
	value     [contentsLength + randomLength]byte
	partition int8
	at        quota.Micros // on Config.Now
}

func (k *keptMark) mark() enforce.Mark {
	return mark{Name: string(k.name[:]), Value: string(k.value[:])}.in(int(k.partition))
}

// keptMarks is an agent's memory of its marks. The settler's lock guards it.
type keptMarks struct {
	// all has the oldest first. Together the agents keep as many as the store does, so that restoring old marks does not
	// displace new ones.
	all []keptMark
	// incarnation is the store's, and missing are the marks that it may lack, the oldest first.
	incarnation string
	missing     []keptMark
	// restores counts how often missing was listed anew.
	restores int
	// awaitUntil is when the other agents have had their time, or 0 if that has passed.
	awaitUntil quota.Micros
}

func (k *keptMarks) isRestoring() bool { return len(k.missing) > 0 || k.awaitUntil != 0 }

// keep remembers a mark that was written to some incarnation of the store.
func (s *Settler) keep(m enforce.Mark, incarnation string) {
	kept := keptMark{partition: int8(m.Partition), at: s.cfg.Now()}
	copy(kept.name[:], m.Name)
	copy(kept.value[:], m.Value)
	capacity := enforce.MarksPerRegion / s.cfg.Agents()

	s.mu.Lock()
	defer s.mu.Unlock()
	k := &s.kept
	k.all = append(k.all[max(0, len(k.all)+1-capacity):], kept)
	if incarnation != k.incarnation { // the answer has come after the change
		k.missing = append(k.missing, kept)
		s.cfg.Wake()
	}
}

// NoteIncarnation begins to restore the marks if Config.Incarnation has changed. Call it whenever that may be so.
func (s *Settler) NoteIncarnation() {
	s.mu.Lock()
	defer s.mu.Unlock()
	incarnation := s.cfg.Incarnation()
	if incarnation == "" || incarnation == s.kept.incarnation {
		return
	}
	if s.kept.incarnation != "" {
		s.beginRestore()
	}
	s.kept.incarnation = incarnation
}

// NoteNewServer begins to restore the marks, because the store is another process now. Under redis_durable that begins
// no incarnation. So no take is refused as stale, and one that is under way can overtake the marks.
func (s *Settler) NoteNewServer() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.beginRestore()
}

// beginRestore takes all marks for missing. The caller holds the lock.
func (s *Settler) beginRestore() {
	now := s.cfg.Now()
	s.kept.missing = s.kept.toRestore(now, enforce.MarksPerPartition/s.cfg.Agents())
	s.kept.awaitUntil = now + AwaitMarksFor
	s.kept.restores++
	s.cfg.Wake()
}

// toRestore returns the marks that have not expired, with only the newest of each partition.
func (k *keptMarks) toRestore(now quota.Micros, perPartition int) (marks []keptMark) {
	var counts [usage.Shards]int
	for _, m := range slices.Backward(k.all) {
		if now-m.at >= quota.MicrosOf(enforce.MarkLife) {
			break
		}
		if m.partition != enforce.SharedMark {
			counts[m.partition]++
			if counts[m.partition] > perPartition {
				continue
			}
		}
		marks = append(marks, m)
	}
	slices.Reverse(marks)
	return marks
}

// awaitsMarks reports whether the store may still lack the marks of earlier settlements.
func (s *Settler) awaitsMarks() bool {
	s.NoteIncarnation()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.kept.isRestoring()
}

// restoreMarks writes the missing marks, until the store fails.
func (s *Settler) restoreMarks(ctx context.Context) {
	for ctx.Err() == nil {
		marks, restore := s.takeMissing()
		if len(marks) == 0 {
			break
		}
		batch := make([]enforce.Mark, len(marks))
		for i := range marks {
			batch[i] = marks[i].mark()
		}
		if _, err := s.cfg.Marks.Mark(ctx, batch); err != nil {
			s.returnMissing(marks, restore)
			break
		}
	}
	s.advanceAwait()
}

// takeMissing removes and returns the newest missing marks. Settlements keep waiting while they are written.
func (s *Settler) takeMissing() (marks []keptMark, restore int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	k := &s.kept
	rest := max(0, len(k.missing)-marksPerCall)
	marks = slices.Clone(k.missing[rest:])
	k.missing = k.missing[:rest]
	if len(marks) > 0 {
		k.awaitUntil = max(k.awaitUntil, 1)
	}
	if rest == 0 {
		k.missing = nil
	}
	return marks, k.restores
}

// returnMissing undoes takeMissing, unless a later restore has listed all marks anew.
func (s *Settler) returnMissing(marks []keptMark, restore int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if restore == s.kept.restores {
		s.kept.missing = append(s.kept.missing, marks...)
	}
}

// advanceAwait ends the wait for the other agents when it is due. If the store fails before, they cannot have written
// their marks either, and the wait begins again.
func (s *Settler) advanceAwait() {
	isDown := s.cfg.StoreIsDown()
	s.mu.Lock()
	defer s.mu.Unlock()
	k := &s.kept
	switch now := s.cfg.Now(); {
	case k.awaitUntil == 0:
	case now >= k.awaitUntil:
		k.awaitUntil = 0
	case isDown:
		k.awaitUntil = now + AwaitMarksFor
	}
}
