package main

import (
	"context"
	"crypto/x509"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/output"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func (t *tool) clusterCommand() *cobra.Command {
	return cli.Group("cluster", "Look at the coordinators, add, remove and upgrade them",
		t.clusterStatus(), t.clusterAdd(), t.clusterReplace(), t.clusterRemove(), t.clusterStepDown(), t.clusterBackup(), t.clusterUpgrade())
}

// node is the status of one endpoint. Scripts depend on the JSON names.
type node struct {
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
	Members       []member `json:"members"`
	// ClusterVersion is the version of the cluster as the node has it, and Protocol the newest one that the node
	// knows. Both are 0 if it does not answer.
	ClusterVersion uint32 `json:"cluster_version"`
	Protocol       uint32 `json:"protocol"`
	// Waiting are the nodes that ask this leader to be admitted.
	Waiting []waiting `json:"waiting"`
	// Missing are the nodes without which a new cluster does not start.
	Missing []string `json:"missing"`
	// RulesProblem says why the rules of the node's --rules are not in force, or is empty.
	RulesProblem string `json:"rules_problem"`
	// WorstHeadroom is the smallest distance to the Bound in all usage reports, or null if
	// there were none. If it is negative, the Bound was broken.
	WorstHeadroom *tokens `json:"worst_headroom_tokens"`
	// TimeZoneData says where the node's time zones come from. Releases up to 0.2.0 do not say.
	TimeZoneData string `json:"time_zone_data,omitempty"`

	zones        map[string]string        // digests of the zones in the rules
	certificates []*x509.Certificate      // that the node has shown
	webhook      *quoratev1.WebhookStatus // nil unless the node leads, and has a webhook
}

// member is a node with its data directory.
type member struct {
	ID          string `json:"id"`
	Node        string `json:"node"`
	RaftAddress string `json:"raft_address"`
	Voter       bool   `json:"voter"`
	// Answers is set at a leader that the member has answered lately.
	Answers bool `json:"answers"`
}

type waiting struct {
	Node        string `json:"node"`
	RaftAddress string `json:"raft_address"`
}

// clusterStatus is the result of `cluster status`.
type clusterStatus struct {
	Healthy  bool     `json:"healthy"`
	Problems []string `json:"problems"`
	Leader   string   `json:"leader"`
	Voters   int      `json:"voters"`
	// FailureTolerance is how many of the voters that answer the leader may fail. It is negative
	// without a leader.
	FailureTolerance int    `json:"failure_tolerance"`
	Nodes            []node `json:"nodes"`
	clusterVersion
}

func (t *tool) clusterStatus() *cobra.Command {
	var timeout time.Duration
	c := &cobra.Command{
		Use: "status", Short: "Show the status of every coordinator", Args: cobra.NoArgs,
		Long: "Asks all --endpoints at the same time, for at most --timeout, and lists the problems.\n" +
			"Exit code 1 means that there is a problem, 3 that no coordinator answered.",
		Example: "  quoratectl cluster status --wait 10s     # right after the start",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := t.load(); err != nil {
				return err
			}
			s := t.awaitHealth(c.Context(), timeout)
			err := t.print(c, s, func(w io.Writer) error { return s.draw(w) })
			if err != nil {
				return err
			}
			if !slices.ContainsFunc(s.Nodes, func(n node) bool { return n.Reachable }) {
				return cli.Fail(cli.Unavailable, fmt.Errorf("no coordinator answered"), t.howToReach())
			}
			if !s.Healthy {
				return cli.Answer(cli.No)
			}
			return nil
		},
	}
	c.Flags().Var((*lasting)(&timeout), "wait", "ask again until the cluster is healthy, for at most this time")
	return c
}

// awaitHealth asks all endpoints until the cluster is healthy or the timeout is over, and at least
// once. It returns the last status.
func (t *tool) awaitHealth(ctx context.Context, timeout time.Duration) clusterStatus {
	waiting, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		s := t.askAll(ctx) // not with waiting: its end would look like missing answers
		if s.Healthy || !sleep(waiting, 100*time.Millisecond) {
			return s
		}
	}
}

// askAll asks every endpoint once, and the leader if it is not among them.
func (t *tool) askAll(ctx context.Context) clusterStatus {
	nodes := make([]node, len(t.Endpoints))
	var asked sync.WaitGroup
	for i, e := range t.Endpoints {
		asked.Go(func() { nodes[i] = askNode(ctx, t, e) })
	}
	asked.Wait()
	leads := func(n node) bool { return n.Role == "leader" }
	i := slices.IndexFunc(nodes, func(n node) bool { return n.LeaderAddress != "" })
	if i >= 0 && !slices.ContainsFunc(nodes, leads) {
		if l := askNode(ctx, t, nodes[i].LeaderAddress); leads(l) {
			nodes = append(nodes, l)
		}
	}
	return judge(nodes)
}

// askNode asks one endpoint, for at most t.Timeout.
func askNode(ctx context.Context, t *tool, endpoint string) node {
	ctx, cancel := context.WithTimeout(ctx, t.Timeout)
	defer cancel()
	n := node{Endpoint: endpoint, Members: []member{}, Waiting: []waiting{}, Missing: []string{}}
	conn, err := connect(ctx, endpoint, t.creds, t.Timeout)
	if err != nil {
		n.Error = err.Error()
		return n
	}
	defer conn.Close() // an error does not matter after the answer
	var from peer.Peer
	a, err := quoratev1.NewAdminClient(conn).NodeStatus(ctx, &quoratev1.NodeStatusRequest{}, grpc.Peer(&from))
	if err != nil {
		n.Error = status.Convert(err).Message()
		return n
	}
	if secure, ok := from.AuthInfo.(credentials.TLSInfo); ok {
		n.certificates = secure.State.PeerCertificates
	}
	n.webhook = a.GetWebhook()
	n.Reachable, n.Ready, n.RulesProblem = true, a.GetReady(), a.GetRulesProblem()
	n.TimeZoneData = a.GetTimeZoneData()
	n.zones = a.GetTimeZones()
	n.Node, n.Cluster, n.Role, n.Leader, n.LeaderAddress = a.GetNode(), a.GetCluster(), a.GetRole(), a.GetLeader(), a.GetLeaderAddress()
	n.Term, n.AppliedIndex, n.CommitIndex = a.GetTerm(), a.GetAppliedIndex(), a.GetCommitIndex()
	n.StateHash, n.Accounts, n.Version = a.GetStateHash(), a.GetAccounts(), a.GetVersion()
	n.ClusterVersion, n.Protocol = max(a.GetClusterVersion(), 1), max(a.GetProtocol(), 1)
	if a.WorstHeadroomMicrotokens != nil {
		h := tokens(a.GetWorstHeadroomMicrotokens())
		n.WorstHeadroom = &h
	}
	for _, m := range a.GetMembers() {
		n.Members = append(n.Members, member{m.GetId(), m.GetNode(), m.GetRaftAddress(), m.GetVoter(), m.GetAnswers()})
	}
	n.Missing = append(n.Missing, a.GetMissing()...)
	for _, w := range a.GetWaiting() {
		n.Waiting = append(n.Waiting, waiting{w.GetNode(), w.GetRaftAddress()})
	}
	return n
}

// judge compares the answers of the nodes and lists the problems.
func judge(nodes []node) clusterStatus {
	s := clusterStatus{Problems: []string{}, Nodes: nodes, clusterVersion: versionOf(nodes)}
	bad := func(format string, args ...any) { s.Problems = append(s.Problems, fmt.Sprintf(format, args...)) }
	var newest *node // the reachable node in the highest term
	clusters, hashes := map[string]bool{}, map[uint64]map[string]bool{}
	for i := range nodes {
		n := &nodes[i]
		if !n.Reachable {
			bad("%s does not answer: %s", n.Endpoint, n.Error)
			continue
		}
		if n.Cluster != "" {
			clusters[n.Cluster] = true
		}
		if hashes[n.AppliedIndex] == nil {
			hashes[n.AppliedIndex] = map[string]bool{}
		}
		hashes[n.AppliedIndex][n.StateHash] = true
		switch {
		case len(n.Missing) > 0:
			bad("%s waits for %s: a new cluster starts when all its nodes run and reach each other. The log of %s says more", n.Node, strings.Join(n.Missing, ", "), n.Node)
		case n.Role == "starting":
			bad("%s is starting", n.Node)
		case len(n.Members) == 0:
			bad("%s waits to be admitted: quoratectl cluster replace %s if its disk was lost, or cluster add %s if it is new", n.Node, n.Node, n.Node)
		case !n.Ready:
			bad("%s is not ready", n.Node)
		}
		if n.WorstHeadroom != nil && *n.WorstHeadroom < 0 {
			bad("%s has seen the bound broken by %s tokens", n.Node, -*n.WorstHeadroom)
		}
		if newest == nil || n.Term > newest.Term || n.Term == newest.Term && n.Role == "leader" {
			newest = n
		}
	}
	if newest != nil {
		s.Leader = newest.Leader
		answer := 0
		for _, m := range newest.Members {
			switch {
			case !m.Voter:
				bad("%s catches up, and has no vote yet", m.Node)
				continue
			case m.Answers:
				answer++
			case newest.Role == "leader":
				bad("%s (%s) does not answer the leader", m.Node, m.RaftAddress)
			}
			s.Voters++
		}
		s.FailureTolerance = answer - (s.Voters/2 + 1)
		switch {
		case newest.Role == "starting": // which is a problem already
		case s.Leader == "":
			bad("there is no leader in term %d: most of the voters must run with their data. If it is lost for good, see quorate-coordinator recover --help", newest.Term)
		case newest.Role != "leader":
			bad("the leader %s does not answer", s.Leader)
		}
	}
	if newest != nil && newest.Role == "leader" {
		s.compareWith(newest)
	}
	if i := slices.IndexFunc(nodes, func(n node) bool { return newest != nil && len(n.Members) > 0 && split(n, *newest) }); i >= 0 {
		bad("%s and %s have other members: one of them was recovered while the other one ran. Stop the wrong one, empty its data directory, and admit it again",
			newest.Node, nodes[i].Node)
	}
	if len(clusters) > 1 {
		bad("the endpoints belong to %d clusters", len(clusters))
	}
	for _, index := range slices.Sorted(maps.Keys(hashes)) {
		if len(hashes[index]) > 1 && len(clusters) <= 1 {
			bad("the nodes disagree on the state at index %d", index)
		}
	}
	s.Healthy = len(s.Problems) == 0
	return s
}

// behindBy is how many entries of the log a node may lack. A node that works has the last ones within a second.
const behindBy = 1000

// compareWith adds the problems that only a comparison with the leader shows: a node that cannot apply the log, and
// the address of a node that was removed.
func (s *clusterStatus) compareWith(leader *node) {
	all := !slices.ContainsFunc(leader.Members, func(m member) bool { return !m.Answers })
	for _, n := range s.Nodes {
		switch {
		case n.Reachable && n.Role == "follower" && n.AppliedIndex+behindBy < leader.AppliedIndex:
			s.Problems = append(s.Problems, fmt.Sprintf("%s lacks %d entries of the log: its own log says why. If it does not catch up, replace it: quoratectl cluster replace %s",
				n.Node, leader.AppliedIndex-n.AppliedIndex, n.Node))
		case !n.Reachable && all:
			s.Problems = append(s.Problems, fmt.Sprintf("all members answer the leader, so %s may be the address of a node that was removed: take it out of --endpoints", n.Endpoint))
		}
	}
}

// split reports whether two nodes belong to clusters that have parted. Members change one at a time, so a
// node that is only behind a little lacks one at most.
func split(a, b node) bool {
	missing := func(a, b node) (n int) {
		for _, m := range a.Members {
			if len(b.members(m.ID)) == 0 {
				n++
			}
		}
		return n
	}
	return missing(a, b)+missing(b, a) > 1
}

func (s clusterStatus) draw(w io.Writer) error {
	var rows [][]string
	for _, n := range s.Nodes {
		if !n.Reachable {
			rows = append(rows, []string{n.Endpoint, "", "unreachable", "", "", "", "", "", "", ""})
			continue
		}
		ready, headroom := "no", ""
		if n.Ready {
			ready = "yes"
		}
		if n.WorstHeadroom != nil {
			headroom = n.WorstHeadroom.String()
		}
		hash := n.StateHash
		if len(hash) > 12 { // enough to compare by eye; JSON has it whole
			hash = hash[:12]
		}
		rows = append(rows, []string{
			n.Endpoint, n.Node, n.Role, ready, strconv.FormatUint(n.Term, 10), strconv.FormatUint(n.AppliedIndex, 10), hash,
			strconv.FormatInt(n.Accounts, 10), headroom, n.Version,
		})
	}
	header := []string{"ENDPOINT", "NODE", "ROLE", "READY", "TERM", "APPLIED", "STATE", "ACCOUNTS", "HEADROOM", "VERSION"}
	if err := output.Columns(w, header, rows); err != nil {
		return err
	}
	if s.ClusterVersion > 0 {
		fmt.Fprintf(w, "\ncluster %s", s.describe())
	}
	if s.Healthy {
		_, err := fmt.Fprintf(w, "\nhealthy: leader %s, %s, %s more may fail\n", s.Leader, plural(s.Voters, "voter"), strconv.Itoa(s.FailureTolerance))
		return err
	}
	state := "not healthy"
	if s.Leader != "" && s.FailureTolerance >= 0 {
		state += fmt.Sprintf(": leader %s, %s, %d more may fail", s.Leader, plural(s.Voters, "voter"), s.FailureTolerance)
	}
	_, err := fmt.Fprintf(w, "\n%s\n  %s\n", state, strings.Join(s.Problems, "\n  "))
	return err
}
