// Package agentbench measures the cost of an agent's decision, and compares it with an RLS handler
// that decides nothing (the cost of gRPC alone), an agent that makes one script call for each
// request, and an agent without prefetched tokens. Another RLS server can be measured, too.
//
//	load (this process) ──gRPC or HTTP over loopback──► server (a process) ──► redis-server (one process, or three)
//
// The limits are rates. One more agent gets the same requests on budgets. It has a real coordinator, so
// its figures include the rounds and hints of its one region.
//
// Server and Redis are processes of their own, so that the kernel measures each of them: their CPU
// time is read before and after each measurement. Each round measures all systems in
// turn, and the figures are medians over the rounds. On a shared machine only their ratios are
// meaningful.
//
// A run of workloads fails unless every figure is of the decisions that its workload names: an error, an answer
// without a limit, an unexpected denial or a decision by a fallback ends it.
//
// RunJobs measures a whole installation instead: three regions, each with an agent and a Redis, and three
// coordinators. It counts the CPU time of all nine processes, and reports each round that had a denial or a fallback.
// Some jobs put distances between the regions, to show how long a decision takes far from the leader.
//
// RunFloods offers one server more than it can decide, and RunTraceFloods does so with and without trace ids.
package agentbench
