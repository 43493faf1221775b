// Package health compares what the coordinators say about themselves, and finds the problems of the cluster.
package health

import (
	"crypto/x509"
	"slices"

	"github.com/quorate/quorate/cmd/quoratectl/internal/show"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Node is the status of one endpoint. Scripts depend on the JSON names.
type Node struct {
	Endpoint      string   `json:"endpoint"`
	Reachable     bool     `json:"reachable"`
	Error         string   `json:"error"`
	Node          string   `json:"node"`
	Cluster       string   `json:"cluster"`
	Role          string   `json:"role"`
	Leader        string   `json:"leader"`
	LeaderAddress string   `json:"leader_address"`
	Ready         bool     `json:"ready"`
	Term          uint64   `json:"term"`
	AppliedIndex  uint64   `json:"applied_index"`
	CommitIndex   uint64   `json:"commit_index"`
	StateHash     string   `json:"state_hash"`
	Accounts      int64    `json:"accounts"`
	Version       string   `json:"version"`
	Members       []Member `json:"members"`
	// ClusterVersion is the version of the cluster as the node has it, and Protocol the newest one that the node
	// knows. Both are 0 if it does not answer.
	ClusterVersion uint32 `json:"cluster_version"`
	Protocol       uint32 `json:"protocol"`
	// Waiting are the nodes that ask this leader to be admitted.
	Waiting []Waiting `json:"waiting"`
	// Missing are the nodes without which a new cluster does not start.
	Missing []string `json:"missing"`
	// RulesProblem says why the rules of the node's --rules are not in force, or is empty.
	RulesProblem string `json:"rules_problem"`
	// WorstHeadroom is the smallest distance to the Bound in all usage reports, or null if
	// there were none. If it is negative, the Bound was broken.
	WorstHeadroom *show.Tokens `json:"worst_headroom_tokens"`
	// TimeZoneData says where the node's time zones come from. Releases up to 0.2.0 do not say.
	TimeZoneData string `json:"time_zone_data,omitempty"`

	Zones        map[string]string        `json:"-"` // digests of the zones in the rules
	Certificates []*x509.Certificate      `json:"-"` // that the node has shown
	Webhook      *quoratev1.WebhookStatus `json:"-"` // nil unless the node leads, and has a webhook
	CrowdedRules []string                 `json:"-"` // only a leader has any
	StuckRegions []string                 `json:"-"` // they reach this follower, but not the leader

	Revocations *quoratev1.RevocationStatus `json:"-"` // nil unless the node has a revoked_file
}

// Member is a node with its data directory.
type Member struct {
	ID          string `json:"id"`
	Node        string `json:"node"`
	RaftAddress string `json:"raft_address"`
	Voter       bool   `json:"voter"`
	// Answers is set at a leader that the member has answered lately.
	Answers bool `json:"answers"`
}

// Waiting is a node that asks to be admitted.
type Waiting struct {
	Node        string `json:"node"`
	RaftAddress string `json:"raft_address"`
}

// Status is the result of `cluster status`.
type Status struct {
	Healthy  bool     `json:"healthy"`
	Problems []string `json:"problems"`
	Leader   string   `json:"leader"`
	Voters   int      `json:"voters"`
	// FailureTolerance is how many of the voters that answer the leader may fail. It is negative
	// without a leader.
	FailureTolerance int    `json:"failure_tolerance"`
	Nodes            []Node `json:"nodes"`
	// Unreached are the nodes that other coordinators hear, but this machine does not. Each is one of Problems.
	Unreached []string `json:"-"`
	Version
}

// MembersCalled returns the members with the name of a node, or with an id.
func (n Node) MembersCalled(name string) []Member {
	return slices.DeleteFunc(slices.Clone(n.Members), func(m Member) bool { return m.Node != name && m.ID != name })
}
