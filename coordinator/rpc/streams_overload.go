package rpc

// setOverload records the bottleneck that makes an agent shed load, or "" if there is none.
func (s *streams) setOverload(st *stream, bottleneck string) {
	if bottleneck != "" && bottleneck != "redis" {
		bottleneck = "agent"
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	st.overload = bottleneck
}

// overloads returns the bottlenecks of overloaded agents, by region and agent.
func (s *streams) overloads() map[string]map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string]map[string]string{}
	for id, st := range s.byAgent {
		if st.overload == "" {
			continue
		}
		if all[id.region] == nil {
			all[id.region] = map[string]string{}
		}
		all[id.region][id.agent] = st.overload
	}
	return all
}
