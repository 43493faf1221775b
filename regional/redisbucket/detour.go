package redisbucket

import (
	"time"

	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A group that the script for plain checks has not served takes a detour: a second round trip, to the general script. A
// flusher remembers such keys and lines for a while, and sends their requests to the general script at once.

// Why a group was not served. The first two are as in plain_call.lua.
const (
	unusualKey    = -1
	unusualLine   = -2
	unusualServer = -3
)

const (
	// forgetDetoursEvery is how often all agents try the plain script again, at the same moments of Unix time.
	forgetDetoursEvery = 15 * time.Second
	// keysRetryFor is how long they then keep trying it for a key. The general script gives a key an entry, which makes
	// it unusual until its line is sealed. So a busy key goes back to the plain script only if its first request after
	// a seal is sent there.
	keysRetryFor = 1500 * time.Millisecond
	// detourKeys is the size of the table of keys. A collision only sends a key to the slower script.
	detourKeys = 1 << 15
)

// detours remembers the groups that were not served.
type detours struct {
	since time.Time
	lines usage.Set
	keys  map[uint64]bool // by group.identity, modulo detourKeys
}

func (d *detours) forgetIfDue(now time.Time) {
	if since := now.Truncate(forgetDetoursEvery); !since.Equal(d.since) {
		*d = detours{since: since, keys: map[uint64]bool{}}
	}
}

func (d *detours) note(now time.Time, g *group, why int) {
	switch {
	case why == unusualServer:
		d.lines = usage.All
	case why == unusualLine:
		d.lines |= linesOf(g.budgets)
	case now.Sub(d.since) >= keysRetryFor:
		d.keys[g.identity%detourKeys] = true
	}
}

func (d *detours) has(g *group) bool {
	return d.lines != 0 && d.lines&linesOf(g.budgets) != 0 || d.keys[g.identity%detourKeys]
}

func linesOf(asks []usage.Check) (lines usage.Set) {
	for i := range asks {
		lines |= usage.Only(usage.ShardOf(asks[i].Key))
	}
	return lines
}

// route chooses the groups that go to the script for plain checks.
func (f *flusher) route(s *Store, groups []*group) {
	f.detours.forgetIfDue(time.Now())
	isEmbedded := s.cfg.ServerID != "" // that server's Lua has no struct library
	for _, g := range groups {
		g.isPlain = !isEmbedded && g.hasOnlyPlainChecks() && s.mayLogStrict(g.budgets) && !f.detours.has(g)
	}
}

// minLoggedRequests is how many requests a strict budget must hold to be logged. The default allowance of a smaller one
// holds hardly two, so most of its requests would take a detour.
const minLoggedRequests = 64

// mayLogStrict reports whether the strict budgets among some asks, if any, may go to the charge log. An evicted running
// total would give its key the allowance again.
func (s *Store) mayLogStrict(asks []usage.Check) bool {
	for i := range asks {
		a := &asks[i]
		if a.LocalFirst {
			continue
		}
		if !s.neverEvicts() || a.Need > a.Limit/minLoggedRequests {
			return false
		}
	}
	return true
}

// reroute returns the groups that the last round trip has not served, for the general script.
func (f *flusher) reroute() (groups []*group) {
	for _, c := range f.sent {
		for _, u := range c.plain.unserved {
			u.group.isPlain = false
			f.detours.note(time.Now(), u.group, u.why)
			groups = append(groups, u.group)
		}
		c.plain.unserved = nil
	}
	return groups
}
