// Package raftnode runs one hashicorp/raft node: its stores on disk, its connections to the
// other nodes, its first start, and its shutdown.
//
//	Open ─ stores, listener, join or resume ─▶ raft runs
//	Run  ─ until ctx ends, or the first fatal error ─▶ transfer, shut down, close
//
//	Propose ─▶ applied | ErrNotApplied | ErrUnknown   (always within a deadline)
//	Verify  ─▶ this node led at some moment after the call
//	Barrier ─▶ everything committed before is applied here
//
// What the package adds to raft, and why:
//
//   - Every call has a deadline, because raft's own timeouts cover only the time until a
//     request is queued. After the deadline the outcome is unknown, not failed.
//   - Heartbeats go through raft's main loop. Raft has a faster path, but with it a deposed
//     leader could write an entry in its successor's term.
//   - Verify needs answers of a quorum to messages that were sent after the call. Raft's
//     VerifyLeader also counts answers to earlier messages.
//   - A node stops if it cannot write its log, or if it leads and cannot commit. Raft would
//     keep its followers waiting for ever. It does not start before its log can grow (disk_space.go).
//   - A member is healthy only if it has lately stored the log. Before the members or the leader change, a majority
//     has to store a new entry (health.go).
//   - Messages are limited by size, and their deadlines grow with it, so that a follower catches up over a slow link.
//     A snapshot whose sender falls silent is abandoned (slow_links.go).
//   - A connection that a firewall has silently dropped is replaced within seconds (lost_connections.go).
//   - Leadership is transferred only to a voter that has just answered, because a leader refuses all
//     writes while it waits for its successor.
//   - An election begins after exactly one heartbeat timeout, and candidates give way to the best one (election.go).
//     With raft's random timers, an election across regions can outlast the leases.
//   - A node that has lost its data directory does not vote.
//   - After a recovery, the nodes that it has left behind cannot depose the survivor (dropped.go).
//
// # A lost data directory
//
// Such a node has forgotten its votes and the entries that it acknowledged. With its vote,
// nodes that lack an acknowledged entry could elect a leader. So every data directory has a
// random id, and a member of the cluster is a node together with its directory (see members.go).
// A node with an empty directory is therefore nobody's member. It waits until somebody admits
// it, catches up, and only then gets a vote.
//
// # The first start
//
// It needs all nodes of the new cluster. A majority is not enough: two empty nodes cannot know
// whether the third one is new as well, or has entries that they have lost. Each node writes the
// ids of all other directories to disk before it takes part, so all of them begin with the same
// members.
//
// A directory that was restored from a copy is not detected: its id is right, but it lacks
// everything that came after the copy. Never restore the directory of one node while the others
// go on.
package raftnode
