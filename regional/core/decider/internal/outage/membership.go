package outage

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// membership says whether this agent may use a part of the region's standing shares during a store outage. Agents split
// each share evenly. If two use half each and a third starts during the outage, its third would exceed the share. So an
// agent that the others have not counted has no part, until the coordinator grants it one.
type membership struct {
	// joined says that Join was called. From then on it has a part in every outage.
	joined bool
	// granted says that the coordinator has given it a part in this outage. The answer comes without a time, so the part
	// begins with the next StillDown.
	granted bool
	// begun says that the granted part is in use, and from says since when. It was empty then.
	begun bool
	from  time.Duration
}

// Join says that the agent has read rules from the store, and that the other agents count it.
func (o *Outage) Join() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.membership.joined = true
}

// updateMembership applies the agent count and the grant in a coordinator's answer. Once this agent has a part, the
// count only rises during an outage, because the rest may have been granted to a new agent. The caller holds the lock.
func (o *Outage) updateMembership(answer quota.Asleep) {
	if o.membership.needsGrant() || answer.Agents > o.Agents() {
		o.agents.Store(int64(answer.Agents))
	}
	if answer.Joins {
		o.membership.granted = true
	}
}

// needsGrant reports whether the agent has to ask the coordinator for a part.
func (m *membership) needsGrant() bool { return !m.joined && !m.granted }

func (m *membership) stillDown(now time.Duration) {
	if m.granted && !m.begun {
		m.begun = true
		m.from = now
	}
}

// hasPart reports whether the agent may use its part now. A grant ends with the outage, because the other agents then
// draw the whole share from the store again, even if this one cannot read rules there yet.
func (o *Outage) hasPart() bool { return o.membership.joined || o.membership.begun && o.Down() }

// emptyAt returns when the in-memory buckets began to fill: at the start of the outage or of the grant, if later.
func (o *Outage) emptyAt() time.Duration { return max(o.Since(), o.membership.from) }

// Agents returns how many agents the coordinator has counted in this outage, 0 for none.
func (o *Outage) Agents() int { return int(o.agents.Load()) }
