// Package rpc has what the coordinator's gRPC services share: their ports to the node, the status codes of errors, and
// the identity of a caller. The services translate, and decide nothing about quota.
//
//	grpcserver        listens, and checks the role and the scope of every call
//	 ├─▶ adminapi     serves operators and billing systems
//	 │     ▼ what agents have reported, and questions to them
//	 └─▶ agentapi     serves agents
//
// Only the leader serves. A follower answers FAILED_PRECONDITION with a LeaderHint in the
// status details. Only this package and those below it turn errors into status codes.
package rpc
