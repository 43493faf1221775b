package rpc

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// setObstacle records an agent's reason why the cluster cannot be upgraded to budgets yet.
func (s *streams) setObstacle(st *stream, text string) {
	text = printable(text)
	s.mu.Lock()
	defer s.mu.Unlock()
	st.obstacle = text
}

// printable truncates text from an agent, and removes unprintable characters.
func printable(text string) string {
	const maxLength = 500
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return -1
		}
		return r
	}, text[:min(len(text), maxLength)])
}

// obstacles returns the agents that would lose customers' usage if the cluster were upgraded to budgets now.
func (s *streams) obstacles() (all []*quoratev1.UpgradeObstacle) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range slices.SortedFunc(maps.Keys(s.byAgent), agentID.compare) {
		if st := s.byAgent[id]; st.obstacle != "" {
			all = append(all, &quoratev1.UpgradeObstacle{Kind: "agent", Name: id.agent, Region: id.region, Protocol: uint32(st.protocol), Reason: st.obstacle})
		}
	}
	return all
}
