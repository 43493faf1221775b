package rpc

import (
	"maps"
	"slices"
	"strings"
	"unicode"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// setObstacle notes what the agent of a stream says is in the way of budgets.
func (s *streams) setObstacle(st *stream, text string) {
	text = printable(text)
	s.mu.Lock()
	defer s.mu.Unlock()
	st.obstacle = text
}

// printable shortens an agent's text, and leaves out what a terminal would not show.
func printable(text string) string {
	const most = 500
	return strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return -1
		}
		return r
	}, text[:min(len(text), most)])
}

// obstacles returns the agents that could not keep the counts of customers if the cluster got budgets now.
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
