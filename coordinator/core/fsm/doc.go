// Package fsm puts the ledger behind hashicorp/raft: it decodes log entries,
// applies them, and writes and reads snapshots.
//
//	          Apply (one entry)                 View (readers)
//	raft ─────────────────────▶ ledger under a lock ◀───────── leader, rpc
//	          Snapshot                    │
//	     ◀──────────────── immutable copy ┘ ─▶ records ─▶ hash at the end
//	          Restore
//	     ─────────────────▶ decode all, check the hashes, then swap
//
// After the same log index, every node has the same state (I8 of package ledger), also if it
// started from a snapshot. The package publishes the index of the last entry and the hash of
// the state, so that nodes can be compared. A node stops at an entry or at stored rules that it
// cannot read, because its state would differ from the others'. Entries have a checksum, so that it also stops at a
// damaged one that still decodes. A snapshot that it cannot decode completely changes nothing.
//
// The format on disk is in proto/ledger/v1. Only this package knows it.
package fsm
