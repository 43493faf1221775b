// Package live runs a small cluster of real parts on one machine, so that a program or a test can
// break it. Coordinators and agents are processes of their own. Each region has a Redis. There is a
// simulated wide-area network between them, real load, and an auditor.
//
//	load ──gRPC──► agent ──► the region's Redis           one per region
//	  │              │
//	  │              └─ link per agent and coordinator ─┐   delayed, can be cut
//	  ▼                                                 ▼
//	auditor                   coordinator ◄─link─► coordinator ◄─link─► …
//
// Nodes are processes so that faults are real. SIGKILL leaves no last report, no released lease and
// no orderly change of leader. SIGSTOP is like a frozen machine. The program starts itself again
// for each node, so it must call Main first. Nodes can also be the binaries of a release: see
// Options.Binaries.
//
// The auditor (package check) sees only what the load clients see, with one clock: when a request
// was sent and when its answer arrived. It knows nothing of leases.
//
// Everything listens on the loopback interface and ends with Close. If the process that started it
// dies, a reaper kills the process group of all nodes and servers, including suspended ones.
package live
