// Package agentbench measures the cost of a check on real processes, and compares it with another RLS server.
//
//	load (this process) ──gRPC over loopback──► servers ──► redis-server
//
// The kernel measures each process: its CPU time is read before and after each round. Each round measures all systems
// in turn, and the figures are medians over the rounds. On a shared machine only their ratios are meaningful.
//
// RunJobs measures a whole installation: three regions, each with an agent and a Redis, and three
// coordinators. It counts the CPU time of all nine processes, and reports each round that had a denial or a fallback.
// Some jobs put distances between the regions, to show how long a decision takes far from the leader.
//
// RunFloods offers one server more than it can decide, and RunTraceFloods does so with and without trace ids.
package agentbench
