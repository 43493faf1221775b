package rpc

// maxPolicyLength is longer than the name of any maxmemory-policy.
const maxPolicyLength = 64

// setEviction records the Redis eviction policy that an agent reports, or "" if keys are never evicted.
func (s *streams) setEviction(st *stream, policy string) {
	policy = printable(policy[:min(len(policy), maxPolicyLength)])
	s.mu.Lock()
	defer s.mu.Unlock()
	st.eviction = policy
}

// evictions returns, by region, an eviction policy reported by any of its agents.
func (s *streams) evictions() map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	all := map[string]string{}
	for id, st := range s.byAgent {
		all[id.region] = max(all[id.region], st.eviction)
	}
	return all
}
