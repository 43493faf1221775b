// Package bench measures how much of a limit a system uses, and by how much it exceeds it, for
// workloads that are difficult for global rate limits.
//
// Every system gets the same requests at the same times. quorate runs as in package sim: the
// production packages over a simulated network. It is compared with the usual solutions:
//
//	ideal        one central bucket that answers at once from everywhere: the
//	             reference for utilization
//	static       each region has 1/N of the limit
//	independent  each region has the whole limit
//	gossip       each region counts all admissions that it knows of, and sends
//	             its own to the others every 100 ms
//	local_first  quorate with that enforcement; otherwise its rate is strict
//
// Utilization is what a system admitted, as a part of what the ideal admitted. It includes what was
// admitted beyond the Bound, so it may be above 1. Overshoot is the worst of all windows, measured
// by package check.
package bench
