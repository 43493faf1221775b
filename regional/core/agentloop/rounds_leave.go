package agentloop

import (
	"context"
	"slices"

	"github.com/quorate/quorate/coordinator/quota/usage"
)

// departure tracks the final rounds of a graceful shutdown. They report the remaining usage, which would otherwise be
// booked late or be lost. Failures are bounded, so that an outage cannot keep the agent from exiting.
type departure struct {
	// passes is how often all lines were made due, at most lastPasses.
	passes int
	// failures is how many rounds have failed.
	failures int
	// withoutBatches says that a request has had no response, and that only handovers have followed it.
	withoutBatches bool
}

const (
	// lastPasses is how many rounds each line has before its agent stops. The first one may only repeat a batch whose
	// answer was lost. In the second one a drained region gives up its allowances, and the third one confirms that.
	lastPasses = 3
	// lastTries is how many of these rounds may fail.
	lastTries = 3
)

// count records the outcome of a round. If the leader has accepted a handover, an error of the store is no failure.
func (d *departure) count(req *usage.Request, resp *usage.Response, err error) {
	taken := resp != nil && (resp.Taken || resp.Kept || hasSeenCopies(req, resp))
	if !taken && (handsOver(req) || err != nil) {
		d.failures++
	}
	isUnanswered := req != nil && resp == nil
	d.withoutBatches = isUnanswered || d.withoutBatches && taken
}

// handsOver reports whether a request, which may be nil, has something that would be lost with the agent.
func handsOver(req *usage.Request) bool {
	return req != nil && len(req.Handed)+len(req.Deferred)+len(req.Copies) > 0
}

func hasSeenCopies(req *usage.Request, resp *usage.Response) bool {
	hasFirst := func(seen usage.WriteIDSet) bool { return seen.Has(req.Copies[0].WriteID) }
	return req != nil && len(req.Copies) > 0 && slices.ContainsFunc(resp.Seen, hasFirst)
}

// trim returns the request that is sent for a round. After one without an answer, a handover travels without the
// batches: during a Redis failover, the leader refuses the whole request of an agent that reports for the old primary.
func (d *departure) trim(req *usage.Request) *usage.Request {
	if d == nil || !d.withoutBatches || !handsOver(req) {
		return req
	}
	handover := *req
	handover.Batches = nil
	handover.Wants = nil
	return &handover
}

// Leave says that the agent stops, and has made its last decision. Then run rounds until Left says that they are over.
// What they cannot add to the store, they hand to the leader. Reporter.Owed has what is left afterwards.
// Call it again for another attempt.
func (r *Rounds) Leave() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.departure = new(departure)
}

// SaveToStore writes to the store what is still in memory, after final rounds that have not booked everything. It has
// the store's timeout, also if ctx has ended.
func (r *Rounds) SaveToStore(ctx context.Context) error {
	return r.timed(ctx, "save usage from memory", func(ctx context.Context) error {
		return r.cfg.Reporter.SaveToStore(ctx, r.cfg.Now())
	})
}

// Left reports whether the final rounds are over, and whether all known usage is booked. If a pass is complete and more
// are needed, it starts the next.
func (r *Rounds) Left() (over, booked bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	d := r.departure
	if !r.cfg.InForce() {
		return true, true
	}
	if d.passes == 0 || r.cfg.Reporter.Settled() {
		if d.passes == lastPasses {
			return true, true
		}
		d.passes++
		r.cfg.Reporter.Nudge(usage.All)
	}
	return d.failures >= lastTries || !r.connected, false
}
