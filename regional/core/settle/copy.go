package settle

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A deferred settlement that exists only in an agent's memory is lost if the agent is killed, and the customer then
// pays the estimate. So the coordinators soon get a copy. The attempt stays in the queue, where it keeps its early
// refund and needs no coordinator to finish. It then competes for the second mark, like any adopter of the copy.

const (
	// copyAfter is how long the settlement of a budget may exist only in memory. Shorter failures cost no log entry.
	copyAfter = quota.Second
	// adoptCopyAfter is how long a copy is left to the agent that has made it. A store that is merely slow is often about
	// to fail over, and may then lose the winner's marks. An adopter that still competed would win too, and bill twice.
	adoptCopyAfter = 10 * quota.Second
)

// copyWaiting returns the copies that are due, up to handOverBytes.
func (s *Settler) copyWaiting() (copies []usage.Deferred) {
	if s.cfg.MayCopy == nil || !s.cfg.MayCopy() {
		return nil
	}
	for _, a := range s.dueForCopy() {
		req := s.cfg.Conceal(a.req)
		h := newHanded(a.marks, &req)
		h.ChargedBy = req.ChargedBy
		h.Copied = s.cfg.Wall()
		d := h.encode()
		s.noteCopied(a, d.ID, s.newAdoption(a.marks, req).marks)
		copies = append(copies, d)
	}
	return copies
}

func (s *Settler) dueForCopy() (due []*attempt) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.cfg.Now()
	bytes := 0
	for _, a := range s.queue {
		if bytes < handOverBytes && a.needsCopy() && now-a.began >= copyAfter {
			due = append(due, a)
			bytes += a.bytes
		}
	}
	return due
}

// needsCopy reports whether the attempt corrects a reserved budget, still waits for the store, and exists only here.
func (a *attempt) needsCopy() bool {
	isReserved := len(a.req.Accounts) > 0 || a.req.AfterReserve
	return isReserved && a.notBefore == 0 && a.adopted == 0
}

// noteCopied makes an attempt the first adopter of its own copy.
func (s *Settler) noteCopied(a *attempt, id uint64, marks []mark) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a.marks = marks
	a.sentLastMark = false
	a.adopted = id
	a.copied = true
	s.adopted[id] = true
}

// isCoveredByCopy reports whether the attempt can be dropped, because an adopter of its copy can win the second mark.
func (a *attempt) isCoveredByCopy() bool { return a.copied && !a.sentLastMark }

// isFreshCopy reports whether h is a copy that its own agent is probably still retrying. The clock of that agent may be
// ahead, which delays the adoption by at most another adoptCopyAfter.
func (h *handed) isFreshCopy(now quota.Micros) bool {
	age := now - h.Copied
	return h.Copied != 0 && -adoptCopyAfter < age && age < adoptCopyAfter
}
