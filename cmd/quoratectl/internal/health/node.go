// Package health compares the statuses that the coordinators report, and diagnoses problems in the cluster.
package health

import (
	"crypto/x509"
	"slices"
	"time"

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
	// ClusterVersion is the cluster version as seen by this node, and Protocol the newest version it supports. Both are
	// 0 if it is unreachable.
	ClusterVersion uint32 `json:"cluster_version"`
	Protocol       uint32 `json:"protocol"`
	// Waiting lists the nodes that have asked this leader to join.
	Waiting []Waiting `json:"waiting"`
	// Missing lists the nodes that a new cluster still needs in order to bootstrap.
	Missing []string `json:"missing"`
	// RulesProblem explains why the node's --rules are not in effect, or is empty.
	RulesProblem string `json:"rules_problem"`
	// WorstHeadroom is the smallest margin to the overshoot bound in any usage report, or null if there were none. A
	// negative value means that the bound was exceeded.
	WorstHeadroom *show.Tokens `json:"worst_headroom_tokens"`
	// TimeZoneData is the source of the node's time zone database.
	TimeZoneData string `json:"time_zone_data,omitempty"`

	Zones        map[string]string        `json:"-"` // digests of the zones in the rules
	Certificates []*x509.Certificate      `json:"-"` // presented by the node
	Webhook      *quoratev1.WebhookStatus `json:"-"` // nil unless the node is the leader and has a webhook
	CrowdedRules []string                 `json:"-"` // set only on the leader
	Clock        time.Time                `json:"-"`
	BooksTime    time.Time                `json:"-"` // by which billing periods end; zero without accounts
	StuckRegions []string                 `json:"-"` // they reach this follower, but not the leader
	DiskProblem  string                   `json:"-"` // why it waits for disk space

	MigrationProblem string `json:"-"` // for what the leader waits before it migrates old data

	Access *quoratev1.AccessReport `json:"-"` // nil unless the node identifies its callers
}

// Member is a Raft member. A node that restarts with an empty data directory is a new member.
type Member struct {
	ID          string `json:"id"`
	Node        string `json:"node"`
	RaftAddress string `json:"raft_address"`
	Voter       bool   `json:"voter"`
	// Answers is set if the member is healthy: it responds to the leader, and has recently stored the whole log. Only
	// the leader reports it.
	Answers bool `json:"answers"`
}

// Waiting is a node that has asked to join the cluster.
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
	// FailureTolerance is how many more voters can fail without a loss of quorum. It is negative without a leader.
	FailureTolerance int    `json:"failure_tolerance"`
	Nodes            []Node `json:"nodes"`
	// Unreached lists the nodes that other coordinators can reach, but this machine cannot. Each has an entry in
	// Problems.
	Unreached []string `json:"-"`
	// Lagging lists the voters that follow the leader, but have not recently stored its log. Each has an entry in
	// Problems.
	Lagging []string `json:"-"`
	// OutOfSpace lists the nodes that wait for disk space. Each has an entry in Problems.
	OutOfSpace []string `json:"-"`
	Version
}

// MembersCalled returns the members whose node name or id equals name.
func (n Node) MembersCalled(name string) []Member {
	return slices.DeleteFunc(slices.Clone(n.Members), func(m Member) bool { return m.Node != name && m.ID != name })
}
