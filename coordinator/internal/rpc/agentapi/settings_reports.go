package agentapi

import (
	"fmt"
	"maps"
	"slices"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// maxReportedSettings bounds what the leader keeps of one agent's settings.
const maxReportedSettings = 32

// setSettings records an agent's settings, which only the first message of a stream has.
func (st *stream) setSettings(reported map[string]string) {
	if len(reported) == 0 || len(reported) > maxReportedSettings {
		return
	}
	settings := map[string]string{}
	for name, value := range reported {
		settings[fmt.Sprintf("%.64s", name)] = fmt.Sprintf("%.256s", value)
	}
	st.settings.Store(&settings)
}

// Settings returns the settings of the connected agents that have reported them, sorted by agent.
func (s *Streams) Settings() (all []*quoratev1.AgentSettings) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range slices.SortedFunc(maps.Keys(s.byAgent), AgentID.Compare) {
		if settings := s.byAgent[id].settings.Load(); settings != nil {
			all = append(all, &quoratev1.AgentSettings{Region: id.Region, Agent: id.Agent, Settings: *settings})
		}
	}
	return all
}
