package regional

// whyUnkept says why the coordinators would not keep the settlements of an agent that stops, and is empty if they do.
func (a *Agent) whyUnkept() string {
	if rules := a.enforcer.InForce(); a.clerk == nil || rules == nil || !keepsSettlements(rules.Cluster) {
		return "the agent is stopping, and preserving them requires cluster version 7"
	}
	return ""
}
