package envoyrls

import "runtime"

// decisionStack is about how many bytes of stack a decision needs when it asks the store.
const decisionStack = 10 << 10

// reserveStack makes room for a decision on the caller's stack. A request that finds all workers busy has a new
// goroutine, whose stack is small. To grow it, the runtime must adjust each frame on it: few now, many in a decision.
// The runtime makes room for the whole frame when the function begins. Callers pass false, so that nothing clears it.
//
//go:noinline
func reserveStack(touch bool) {
	if touch {
		var room [decisionStack]byte
		runtime.KeepAlive(&room)
	}
}
