package rpc

// uncounted returns for each region how much of its use of local-first rates the leader has not counted, in parts per
// million. That is the most that one of its agents has said.
func (s *streams) uncounted() map[string]uint32 {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string]uint32{}
	for id, st := range s.byAgent {
		all[id.region] = max(all[id.region], st.uncounted.Load())
	}
	return all
}
