package rpc

// setOverload notes for which bottleneck the agent of a stream says that it sheds requests, "" for none.
func (s *streams) setOverload(st *stream, bottleneck string) {
	if bottleneck != "" && bottleneck != "redis" {
		bottleneck = "agent"
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	st.overload = bottleneck
}

// overloads returns these bottlenecks, by region and agent.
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
