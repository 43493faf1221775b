package tolerance

// For gateways that send probes and late costs to rules without `costs: after`.
var (
	GuessedCost = add(Tolerance{
		// If a rule gets probes on Envoy's protocol, agents guess that its costs are for work that is done. One customer's
		// probe is enough for that.
		Name:   "a denied cost is taken for a late one, because its rule gets probes",
		Needs:  noFault,
		Amount: "that cost, unbilled, of a rate limit or a budget without `costs: before`",
	})
	RefilledProbe = add(Tolerance{
		// A denied cost uses up only the whole hits that are left. The next probe passes on the first fraction of a token
		// that the bucket refills, so the gateway is never stopped.
		Name:   "a probe passes on the refill of a spent budget",
		Needs:  noFault,
		Amount: "all calls under a budget that is a token bucket, and has no `costs`",
	})
)
