package world

import (
	"context"
	"slices"
	"strconv"
	"strings"
)

// Roster implements the agent roster of package agentloop. It does not survive a new store incarnation.
func (p port) Roster(_ context.Context, remove []string, add string) ([]string, error) {
	if err := p.reach(); err != nil {
		return nil, err
	}
	r := p.a.region
	r.roster = slices.DeleteFunc(r.roster, func(entry string) bool {
		return entry == add || slices.Contains(remove, entry)
	})
	if add != "" {
		r.roster = append(r.roster, add)
	}
	p.a.rounds.meetPeers()
	return slices.Clone(r.roster), nil
}

// meetPeers records which other agents the process has seen in the roster.
func (r *rounds) meetPeers() {
	if r == nil {
		return
	}
	for _, peer := range r.a.region.agents {
		isPeer := func(entry string) bool { return strings.HasPrefix(entry, strconv.Quote(peer.name)) }
		if peer != r.a && slices.ContainsFunc(r.a.region.roster, isPeer) {
			r.peers[peer.name] = true
		}
	}
}

// sharers returns among how many agents the process must divide its region's budgets without the store. Whatever it
// has counted itself, these include each running agent that it has met. So together they admit one allowance, and only
// an agent that has started since adds a part.
func (r *rounds) sharers() int {
	met := 1
	for _, peer := range r.a.region.agents {
		if r.peers[peer.name] && !peer.hasLeft {
			met++
		}
	}
	return max(met, r.a.local.Agents())
}
