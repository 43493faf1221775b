package budget

import "slices"

// mailbox has what an agent has to tell the leader about deferred settlements.
type mailbox struct {
	// leaving are those that the books do not have yet.
	leaving []Deferred
	// finished are the ids of adopted ones that the agent is done with.
	finished []uint64
}

// Defer is for an agent that stops, before its last rounds. They take the settlements to the coordinators.
func (c *Clerk) Defer(all []Deferred) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mailbox.leaving = append(c.mailbox.leaving, all...)
}

// Unkept returns how many of the settlements that Defer has got the coordinators do not have.
func (c *Clerk) Unkept() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.mailbox.leaving)
}

// Finished says that the agent is done with a settlement that ClerkConfig.Adopt has got.
func (c *Clerk) Finished(id uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mailbox.finished = append(c.mailbox.finished, id)
	c.need(soon, Only(deferredLine))
}

// fill adds to a request as much as it has room for.
func (m *mailbox) fill(r *Request) {
	r.Deferred = firstDeferred(m.leaving)
	r.Settled = slices.Clip(m.finished)
}

// answered drops what the books have got of a request.
func (m *mailbox) answered(r *Request, resp *Response) {
	if resp.Kept {
		m.leaving = m.leaving[len(r.Deferred):]
	}
	if resp.Kept || len(resp.Answers) > 0 {
		m.finished = m.finished[len(r.Settled):]
	}
}
