package rpc

import (
	"context"
	"crypto/tls"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/identity/callercerts"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// ObserveCaller records the verified certificate of a call at another port of this node, so that NodeStatus and the
// metrics can warn of its expiry.
func (s *Server) ObserveCaller(state tls.ConnectionState) {
	if _, err := identity.Peer(state, s.domain); err == nil {
		s.callerCerts.Observe(identity.Chain(state))
	}
}

// addOwnAccess adds this node's revocation list and callers to its status.
func (s *Server) addOwnAccess(ctx context.Context, resp *quoratev1.NodeStatusResponse) {
	if s.cfg.TLS == nil {
		return
	}
	caller, _ := s.scopeOf(ctx)
	resp.Access = callercerts.ForScope(s.callerCerts.Report(), caller.Scope)
}

// setAccess records an agent's report. nil means that it has not changed.
func (st *stream) setAccess(report *quoratev1.AccessReport) {
	if report != nil {
		callercerts.Sanitize(report)
		st.access.Store(report)
	}
}

// access returns what a caller with this scope may see of the agents' reports, sorted.
func (s *streams) access(scope string) (agents []*quoratev1.AgentAccess, seen []*quoratev1.CallerCertificate) {
	s.mu.Lock()
	byAgent := maps.Clone(s.byAgent)
	s.mu.Unlock()
	for _, id := range slices.SortedFunc(maps.Keys(byAgent), agentID.compare) {
		report := byAgent[id].access.Load()
		if report == nil {
			continue
		}
		shown := callercerts.ForScope(report, scope)
		seen = append(seen, shown.GetCallers()...)
		shown.Callers = nil
		agents = append(agents, &quoratev1.AgentAccess{Region: id.region, Agent: id.agent, Report: shown})
	}
	return agents, callercerts.Merge(seen)
}
