package leaderconn

import "slices"

// Round is the order in which one call tries the coordinators: each at most once, and a leader that a follower has
// named first. The zero value has none.
type Round struct{ queue, tried []string }

// NewRound returns a round over some addresses. Empty ones are skipped.
func NewRound(addresses ...string) Round { return Round{queue: addresses} }

// Next returns the next address, or false if all were tried.
func (r *Round) Next() (address string, ok bool) {
	for len(r.queue) > 0 {
		address = r.queue[0]
		r.queue = r.queue[1:]
		if address != "" && !slices.Contains(r.tried, address) {
			r.tried = append(r.tried, address)
			return address, true
		}
	}
	return "", false
}

// Redirect makes leader the next address.
func (r *Round) Redirect(leader string) { r.queue = append([]string{leader}, r.queue...) }
