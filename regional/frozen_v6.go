package regional

// whyUnkept says why the coordinators would not keep the settlements of an agent that stops, and is empty if they do.
func (a *Agent) whyUnkept() string {
	if rules := a.enforcer.InForce(); a.clerk == nil || rules == nil || !keepsSettlements(rules.Cluster) {
		return "the agent stops, and only a cluster of version 7 would keep them"
	}
	return ""
}
