package rpc

// uncounted returns the fraction of each region's local-first rate limit usage that the leader has not counted, in
// parts per million. It is the maximum over the region's agents.
func (s *streams) uncounted() map[string]uint32 {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string]uint32{}
	for id, st := range s.byAgent {
		all[id.region] = max(all[id.region], st.uncounted.Load())
	}
	return all
}
