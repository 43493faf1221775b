package agentapi

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// setUndeclaredCosts records the rules that seem to an agent to lack `costs: after`.
func (s *Streams) setUndeclaredCosts(st *stream, ids []string) {
	var kept []string
	for _, id := range ids[:min(len(ids), quota.MaxUndeclaredCosts)] {
		kept = append(kept, printable(id))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	st.undeclaredCosts = kept
}

// UndeclaredCosts returns the sorted IDs of those rules, by region. Unless scope is empty, it has only that domain's.
func (s *Streams) UndeclaredCosts(scope string) map[string][]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string][]string{}
	for agent, st := range s.byAgent {
		for _, id := range st.undeclaredCosts {
			if scope == "" || rules.IsInDomain(id, scope) {
				all[agent.Region] = append(all[agent.Region], id)
			}
		}
	}
	for region, ids := range all {
		slices.Sort(ids)
		all[region] = slices.Compact(ids)
	}
	return all
}
