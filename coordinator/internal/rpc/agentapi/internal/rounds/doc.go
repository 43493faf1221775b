// Package rounds converts the messages of a budget round, in which an agent reports usage and the leader answers with
// allowances, between protobuf and the types of package budget.
//
// A request is untrusted. The books must accept every batch that Decode lets pass, and the planner must not panic on
// it.
package rounds
