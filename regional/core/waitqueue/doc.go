// Package waitqueue orders the requests that wait for tokens. It is for quorate's own use: agents and the simulator
// run it. It has no clock, goroutine or socket, and gets these from a Caller.
//
//	ask ─► admitted
//	 │ denied, or others wait already
//	 ▼
//	queue ─► head ─► yield to an older claim ─► ask ─► admitted
//	                          ▲                  │ denied
//	                          └─ pause ◄─ claim ◄┘
//
// An agent has one queue for each name, which stands for the descriptors of a request. Only the head asks for tokens.
// Its denial says what the limit can supply, and whoever cannot be served from that in time is told at once.
//
// The agents of a region agree through claims in their store. A head that is denied claims the name, and younger heads
// at other agents do not ask meanwhile. A claim gives nobody tokens, so one that is lost only changes the order.
//
// All times are readings of the agent's monotonic clock.
package waitqueue
