// Package fasttime has scenario tests of the whole system in virtual time, inside testing/synctest
// bubbles. Three coordinator nodes run real hashicorp/raft with files on disk. The agents are real,
// too. Both are built by the production packages coordinator and regional. Minutes of failures take
// a second or two.
//
//	load ──► regional.Agent ──gRPC──► coordinator.Node ──Raft── coordinator.Node
//	              │                        │
//	          memory.Store              bbolt, snapshots
//
// A goroutine that waits for a socket would stop virtual time, so three things are replaced: the
// network (in memory; each link has a delay and can be cut), the region's Redis (package
// memory) and the clocks. Everything else is what the binaries run.
//
// One test, TestRandomLeaderIsolationOverTCP, runs the same world for a few seconds in real time,
// over TCP through package netproxy.
//
// The files customers_*_test.go play random histories of customers, and compare what they see with
// package budgetmodel.
//
// Tests of rates end with the same check: an auditor that sees only admissions, with the bubble's
// clock, must find admitted <= B + R*W in every window, with no allowance. If a policy of a rule
// gives up the Bound, the test says by how much.
//
// FASTTIME_LOG=1 prints the logs of nodes and agents, in virtual time. `make isolation` isolates
// leaders for longer, in virtual time and over TCP.
//
// Goroutines run in a different order each time. So a failure here is real, but cannot be repeated
// from a seed. Runs of package sim can.
package fasttime
