package rpc

// maxPolicy is longer than the name of any maxmemory-policy.
const maxPolicy = 64

// setEviction notes by which policy the agent of a stream says that its region's Redis may evict keys, "" for none.
func (s *streams) setEviction(st *stream, policy string) {
	policy = printable(policy[:min(len(policy), maxPolicy)])
	s.mu.Lock()
	defer s.mu.Unlock()
	st.eviction = policy
}

// evictions returns such a policy for each region in which some agent has seen one.
func (s *streams) evictions() map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string]string{}
	for id, st := range s.byAgent {
		all[id.region] = max(all[id.region], st.eviction)
	}
	return all
}
