package settle

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A deferred settlement that exists only in an agent's memory is lost if the agent is killed, and its call is then not
// billed. So the coordinators soon get a copy. The attempt stays in the queue, where it keeps its early refund and
// needs no coordinator to finish. An adopter of the copy uses the same mark, so only one of them is applied.

const (
	// copyAfter is how long the settlement of a budget may exist only in memory. Shorter failures cost no log entry.
	copyAfter = quota.Second
	// adoptCopyAfter is how long a copy is left to the agent that has made it, so that a short outage does not make all
	// agents of the region repeat each other's work.
	adoptCopyAfter = 10 * quota.Second
)

// copyWaiting returns the copies that are due, up to handOverBytes.
func (s *Settler) copyWaiting() (copies []usage.Deferred) {
	if s.cfg.MayCopy == nil || !s.cfg.MayCopy() {
		return nil
	}
	for _, a := range s.dueForCopy() {
		req := s.cfg.Conceal(a.req)
		h := newHanded(a, &req)
		h.ChargedBy = req.ChargedBy
		h.Copied = s.cfg.Wall()
		d := h.encode()
		s.noteCopied(a, d.ID)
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

// needsCopy reports whether the attempt corrects a reserved budget, and exists only here.
func (a *attempt) needsCopy() bool {
	isReserved := len(a.req.Accounts) > 0 || a.req.AfterReserve
	return isReserved && a.adopted == 0
}

// noteCopied makes an attempt the first adopter of its own copy.
func (s *Settler) noteCopied(a *attempt, id uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a.adopted = id
	a.copied = true
	s.adopted[id] = true
}

// isFreshCopy reports whether h is a copy that its own agent is probably still retrying. The clock of that agent may be
// ahead, which delays the adoption by at most another adoptCopyAfter.
func (h *handed) isFreshCopy(now quota.Micros) bool {
	age := now - h.Copied
	return h.Copied != 0 && -adoptCopyAfter < age && age < adoptCopyAfter
}
