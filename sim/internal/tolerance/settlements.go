package tolerance

var (
	// RepeatedSettlement is the only tolerance that lets an account of final costs be too high. The manual's
	// other exceptions, half a script and two primaries, do not happen to a simulated store.
	RepeatedSettlement = add(Tolerance{
		Name:   "a settlement is repeated without its mark",
		Needs:  allOf(StoreLoss),
		Within: anyTime, // once for each time that a mark of that very settlement is lost
		Amount: "that settlement once more: its whole cost, or its difference if the estimate was charged",
		Row:    "A client repeated a settlement that Redis had forgotten",
	})
	LateAnswer = add(Tolerance{
		Name:   "a request is admitted after its caller's deadline",
		Needs:  allOf(ClientFailure),
		Amount: "its cost or its estimate, which a meter may lack",
		Row:    "a request that timed out at the gateway is billed only if",
	})
	WaivedFinalCost = add(Tolerance{
		Name:   "an agent has stopped before its store answered a final cost",
		Needs:  allOf(AgentStop, StoreFailure),
		Amount: "that cost, which the invoice may lack",
		Row:    "final costs, can go unbilled if their Redis call has no answer yet",
	})
	AbandonedSettlement = add(Tolerance{
		Name:   "a client has given up a settlement",
		Needs:  allOf(ClientFailure),
		Amount: "that settlement: the invoice lacks the cost, or keeps an estimate from before cluster version 15",
		Row:    "If a client crashes or gives up before it has settled",
	})
)
