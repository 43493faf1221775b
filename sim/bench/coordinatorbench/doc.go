// Package coordinatorbench measures what keys cost at the coordinators.
//
//	fake regions (this process) ──gRPC over loopback──► three coordinators (processes, with Raft and fsync)
//
// Each region has one agent, which is played here.
//
// For rates it reports the usage of its keys, and applies and confirms assignments. Each key is busy in
// one region, which needs twice its standing share. So every key has an account, a lease for this region,
// and shares that sleep in the others. First all keys become busy, then nothing changes for a while, and
// then all their requests move to another region.
//
// For budgets it keeps its session, and runs rounds at the pace of an agent. First each customer spends a
// token in one region, which opens an account. Then customers spend further tokens in turn, while all nodes
// take a snapshot, and while the leader is killed.
//
// For customers, the regions book in the same way all the time. A billing system imports records, changes
// them, lets all their periods end at once, and exports these.
//
// On a shared machine only CPU time, bytes and ratios are meaningful.
package coordinatorbench
