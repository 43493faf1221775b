// Package former imports a data directory of release 271c4cd.
//
// The log and the snapshots of that release carry the format number 1, as later ones do, but some of their field
// numbers have another meaning, and its members have other ids. So Raft cannot go on from them. The package reads
// the rules and regions, moves the old files into a folder, and keeps a backup in the new store. A new cluster
// with the old id begins from it. Leases and pools are not imported.
//
//	raft.db, snapshots ─ read ─▶ import.json ─▶ move them to 271c4cd/ ─▶ new raft.db with the import ─▶ delete import.json
//
// A crash at any point loses nothing, and the next start goes on. If the files cannot be read, they stay where
// they are.
package former
