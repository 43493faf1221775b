package draw

import "math/rand/v2"

// WaitingCallers adds workers in every region that send blocking requests in a loop. The key Partner is reserved for
// them, because non-blocking requests bypass the queue.
var WaitingCallers = add(Feature{
	Name: "waiting callers", OneIn: 6,
	Plan: func(w *World, _ *rand.Rand) {
		w.Keys = append(w.Keys, key(rateKey, Partner))
		w.healFor(2 * minute)
	},
})

// Partner is the value of the key for which callers wait.
const Partner = "partner"
