package agentapi

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/identity/callercerts"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// setAccess records an agent's report. nil means that it has not changed.
func (st *stream) setAccess(report *quoratev1.AccessReport) {
	if report != nil {
		callercerts.Sanitize(report)
		st.access.Store(report)
	}
}

// Access returns what a caller with this scope may see of the agents' reports, sorted.
func (s *Streams) Access(scope string) (agents []*quoratev1.AgentAccess, seen []*quoratev1.CallerCertificate) {
	s.mu.Lock()
	byAgent := maps.Clone(s.byAgent)
	s.mu.Unlock()
	for _, id := range slices.SortedFunc(maps.Keys(byAgent), AgentID.Compare) {
		report := byAgent[id].access.Load()
		if report == nil {
			continue
		}
		shown := callercerts.ForScope(report, scope)
		seen = append(seen, shown.GetCallers()...)
		shown.Callers = nil
		agents = append(agents, &quoratev1.AgentAccess{Region: id.Region, Agent: id.Agent, Report: shown})
	}
	return agents, callercerts.Merge(seen)
}
