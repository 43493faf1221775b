package draw

import "math/rand/v2"

// WaitingCallers are workers in every region who wait for turn after turn. They have the key Partner to themselves,
// because a request that does not wait may take any token.
var WaitingCallers = add(Feature{
	Name: "waiting callers", OneIn: 6,
	Plan: func(w *World, _ *rand.Rand) {
		w.Keys = append(w.Keys, key(rateKey, Partner))
		w.healFor(2 * minute)
	},
})

// Partner is the value of the key for which callers wait.
const Partner = "partner"
