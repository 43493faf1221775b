package tolerance

var (
	// RepeatedSettlement is the only tolerance that lets an account of final costs be too high. The
	// other exceptions, half a script and two primaries, do not happen to a simulated store.
	RepeatedSettlement = add(Tolerance{
		// The mark that deduplicates a settlement is in the store, and its agent restores it after a loss. That fails
		// if the agent has exited. A repeat can also overtake it: at an agent that has started after the loss, or if the
		// new store fails for longer than the agents wait for each other. Under redis_durable a loss begins no
		// incarnation, so nothing stops a take that is under way, and in a Redis Cluster no mark is restored.
		Name:   "a settlement is repeated before its lost mark is restored",
		Needs:  allOf(StoreLoss),
		Within: anyTime, // once for each time that a mark of that very settlement is lost
		Amount: "that settlement once more: its whole cost, or its difference if the estimate was charged",
	})
	LateAnswer = add(Tolerance{
		// An agent answers before a deadline that it knows, so this takes an answer that is delayed in transit.
		Name:   "a request is admitted after its caller's deadline",
		Needs:  allOf(ClientFailure),
		Amount: "its cost or its estimate, which a meter may lack",
	})
	AbandonedSettlement = add(Tolerance{
		// Only the client knows the actual cost, and a hold is never billed.
		Name:   "a client has given up a settlement",
		Needs:  allOf(ClientFailure),
		Amount: "that settlement, whose cost the invoice lacks",
	})
)
