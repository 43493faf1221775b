// Package rpc serves the coordinator's gRPC services. Agents call Lease, Budget and BlockFeed. Operators and billing
// systems call Admin, Cluster, Backups, Blocks, Accounts, Customers and Periods.
// It translates, and decides nothing about quota.
//
//	agent ─ Sync ─▶ one request at a time ─▶ Leader.Sync ─▶ answer
//	        ◀─────── pushes, newest per key ◀── Server.Push
//
// Every request of a stream is answered within a deadline, or the stream ends. So the agent
// knows that no late answer can come. If an agent reads too slowly, it gets only the newest
// assignments. If its queue is full, assignments are dropped, and the next answer repeats them.
//
// Only the leader serves. A follower answers FAILED_PRECONDITION with a LeaderHint in the
// status details. Only this package turns errors into status codes.
package rpc
