package main

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// fakeCluster is three Admin services over one state. What it holds is fixed,
// so that the output of commands is, too.
type fakeCluster struct {
	mu       sync.Mutex
	leader   string // empty: there is none
	starting bool   // all nodes are
	hanging  map[string]bool
	// refuse, when set, is what every call but NodeStatus gets.
	refuse   error
	broken   bool // the nodes disagree and have seen the bound broken
	version  uint64
	sources  []*quoratev1.Source
	edits    []*quoratev1.Edit
	past     map[uint64][]*quoratev1.Source // the documents of each version
	drains   int                            // so many readers of the regions find that eu is not drained yet, and one less
	unspent  int64                          // keys of which eu has unspent tokens; one less for each reader
	lags     int                            // how often GetRules says that eu is missing
	removed  string                         // a region
	rivals   int                            // so many readers of the rules find that somebody edits them right afterwards
	nodes    map[string]*fakeNode
	limits   []*quoratev1.TemporaryLimit
	members  []*quoratev1.Member
	waiting  []*quoratev1.WaitingNode
	versions fakeVersions
	stop     chan struct{} // closed at the end, for calls that hang
}

type fakeNode struct {
	quoratev1.UnimplementedAdminServer
	cluster *fakeCluster
	name    string
	address string
	server  *grpc.Server
}

const firstRules = `domain: api
descriptors:
  - key: user
    rate_limit: {unit: minute, requests_per_unit: 1000}
  - key: ip
    rate_limit: {unit: minute, requests_per_unit: 5}
`

var clusters atomic.Int32 // how many this process has started

func startCluster() (*fakeCluster, error) {
	c := &fakeCluster{
		leader: "n1", version: 3, hanging: map[string]bool{}, nodes: map[string]*fakeNode{}, stop: make(chan struct{}),
		sources: []*quoratev1.Source{{Name: "api.yaml", Text: firstRules}},
		edits: []*quoratev1.Edit{
			{RulesVersion: 2, ConfigVersion: 7, Time: "2026-12-01T08:00:00Z", Who: "operator/ann", Proven: true, Change: "+ api/user", Forgotten: true},
			{RulesVersion: 3, ConfigVersion: 8, Time: "2026-12-02T09:30:00Z", Who: "operator/ann", Proven: true, Change: "+ api/ip", Message: "bots"},
			{ConfigVersion: 9, Time: "2026-12-02T10:00:00Z", Who: "bob@laptop", Change: "region eu: weight 2"},
		},
	}
	c.limits, c.versions.cluster = firstLimits(), 16
	c.past = map[uint64][]*quoratev1.Source{3: c.sources}
	// Each cluster has an address of its own, so that nobody takes the port of a node that has stopped.
	// All addresses have the same length, because columns of golden tables depend on it.
	own := int(clusters.Add(1)) + os.Getpid()
	host := fmt.Sprintf("127.%d.%d.%d", 1+own/81%9, 1+own/9%9, 1+own%9)
	for _, name := range []string{"n1", "n2", "n3"} {
		l, err := net.Listen("tcp", host+":0")
		if err != nil {
			return nil, err
		}
		n := &fakeNode{cluster: c, name: name, address: l.Addr().String(), server: grpc.NewServer(grpc.MaxRecvMsgSize(16 << 20))} // as the coordinator's
		quoratev1.RegisterAdminServer(n.server, n)
		quoratev1.RegisterBackupsServer(n.server, fakeBackups{node: n})
		quoratev1.RegisterClusterServer(n.server, fakeUpgrades{node: n})
		quoratev1.RegisterAccountsServer(n.server, fakeUsage{node: n})
		quoratev1.RegisterCustomersServer(n.server, fakeCustomers{})
		quoratev1.RegisterPeriodsServer(n.server, fakeCustomers{})
		quoratev1.RegisterErasuresServer(n.server, fakeErasures{})
		quoratev1.RegisterHeldRulesServer(n.server, fakeHeldRules{})
		quoratev1.RegisterResetsServer(n.server, fakeResets{})
		quoratev1.RegisterBlocksServer(n.server, fakeBlocks{})
		c.nodes[name] = n
		c.members = append(c.members, &quoratev1.Member{Id: name + "/D1", Node: name, RaftAddress: name + ":7601", Voter: true, Answers: true})
		go n.server.Serve(l) //nolint:errcheck // ends with close
	}
	return c, nil
}

func (c *fakeCluster) close() {
	close(c.stop)
	for _, n := range c.nodes {
		n.server.Stop()
	}
}

func (c *fakeCluster) endpoints() []string {
	return []string{c.nodes["n1"].address, c.nodes["n2"].address, c.nodes["n3"].address}
}

// set changes the cluster by a word of a test script.
func (c *fakeCluster) set(word string, args ...string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case word == "leader" && len(args) == 1:
		c.leader = args[0]
	case word == "no-leader":
		c.leader = ""
	case word == "starting":
		c.leader, c.starting = "", true
	case word == "hang" && len(args) == 1:
		c.hanging[args[0]] = true
		c.silence(args[0])
	case word == "ask" && len(args) == 1: // a node with an empty directory
		c.silence(args[0])
		c.waiting = append(c.waiting, &quoratev1.WaitingNode{Node: args[0], RaftAddress: args[0] + ":7601"})
	case word == "stop" && len(args) == 1:
		c.silence(args[0])
		go c.nodes[args[0]].server.Stop() // waits for calls that wait for mu
		for {
			conn, err := net.Dial("tcp", c.nodes[args[0]].address)
			if err != nil {
				return nil
			}
			_ = conn.Close()
		}
	case word == "rivals" && len(args) == 1:
		var err error
		c.rivals, err = strconv.Atoi(args[0])
		return err
	case word == "lags" && len(args) == 1:
		var err error
		c.lags, err = strconv.Atoi(args[0])
		return err
	case word == "unspent" && len(args) == 1:
		var err error
		c.unspent, err = strconv.ParseInt(args[0], 10, 64)
		return err
	case word == "drains" && len(args) == 1:
		var err error
		c.drains, err = strconv.Atoi(args[0])
		return err
	case word == "old": // these nodes, or the agent e1, know only version 16
		c.versions.old = args
	case word == "version" && len(args) == 1:
		_, err := fmt.Sscan(args[0], &c.versions.cluster)
		return err
	case word == "break":
		c.broken = true
	case word == "refuse" && len(args) == 2:
		var code codes.Code
		if err := code.UnmarshalJSON([]byte(`"` + args[0] + `"`)); err != nil {
			return err
		}
		c.refuse = status.Error(code, args[1])
	default:
		return fmt.Errorf("fake: unknown word %q with %d arguments", word, len(args))
	}
	return nil
}

// silence makes a member answer the leader no more.
func (c *fakeCluster) silence(node string) {
	for _, m := range c.members {
		m.Answers = m.Answers && m.Node != node
	}
}

// lead returns what a call gets that only the leader answers, nil if n leads.
// Without error the caller holds the lock.
func (n *fakeNode) lead(ctx context.Context) error {
	c := n.cluster
	c.mu.Lock()
	if c.hanging[n.name] {
		c.mu.Unlock()
		select {
		case <-ctx.Done():
		case <-c.stop:
		}
		return status.Error(codes.Unavailable, "hung up")
	}
	if c.refuse != nil {
		defer c.mu.Unlock()
		return c.refuse
	}
	if c.leader != n.name {
		defer c.mu.Unlock()
		hint := &quoratev1.LeaderHint{Node: c.leader}
		if c.leader != "" {
			hint.Address = c.nodes[c.leader].address
		}
		s, err := status.New(codes.FailedPrecondition, "not the leader").WithDetails(hint)
		if err != nil {
			return err
		}
		return s.Err()
	}
	return nil
}

func (n *fakeNode) ListEdits(ctx context.Context, _ *quoratev1.ListEditsRequest) (*quoratev1.ListEditsResponse, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	defer n.cluster.mu.Unlock()
	return &quoratev1.ListEditsResponse{Edits: n.cluster.edits}, nil
}

func (n *fakeNode) Activity(ctx context.Context, q *quoratev1.ActivityRequest) (*quoratev1.ActivityResponse, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	defer n.cluster.mu.Unlock()
	all := []*quoratev1.KeyActivity{
		{Domain: "api", Descriptor_: "user=alice", Rule: "api/user", RequestsPerUnit: 1000, Unit: "minute", Multiplier: 1, Used: 0.876, AskedPerS: 14.6},
		{Domain: "api", Descriptor_: "ip=10.0.0.7", Rule: "api/ip", RequestsPerUnit: 5, Unit: "minute", Multiplier: 10, Used: 0.2, AskedPerS: 0.25, Denied: 12, Shadow: true},
	}
	all[0].Regions = []string{"eu"}
	all[1].Regions = []string{"us", "eu"}
	if q.GetSort() == "denied" {
		slices.Reverse(all)
	}
	all = slices.DeleteFunc(all, func(k *quoratev1.KeyActivity) bool { return !strings.Contains(k.GetDescriptor_(), q.GetFind()) })
	return &quoratev1.ActivityResponse{
		Keys:    all[:min(len(all), cmp.Or(int(q.GetLimit()), 10))],
		Regions: []*quoratev1.RegionActivity{{Region: "eu", HeardUs: 100}, {Region: "us", AwayUs: 75_000_000}},
	}, nil
}

type fakeBackups struct {
	quoratev1.UnimplementedBackupsServer
	node *fakeNode
}

func (f fakeBackups) Stream(_ *quoratev1.StreamRequest, out grpc.ServerStreamingServer[quoratev1.BackupPart]) error {
	if err := f.node.lead(out.Context()); err != nil {
		return err
	}
	defer f.node.cluster.mu.Unlock()
	const text = `{"format": 1, "cluster": "c", "config_version": 9, "regions": {"us": 1}, "rules": []}`
	return out.Send(&quoratev1.BackupPart{Json: []byte(text)})
}

func (n *fakeNode) GetRules(ctx context.Context, q *quoratev1.GetRulesRequest) (*quoratev1.GetRulesResponse, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	defer n.cluster.mu.Unlock()
	c := n.cluster
	if v := q.GetRulesVersion(); v > 0 {
		if c.past[v] == nil {
			return nil, status.Errorf(codes.NotFound, "there are no documents for this version: %d", v)
		}
		return &quoratev1.GetRulesResponse{RulesVersion: v, Sources: c.past[v]}, nil
	}
	a := &quoratev1.GetRulesResponse{RulesVersion: c.version, ConfigVersion: 9, Sources: c.sources}
	if c.lags > 0 {
		c.lags--
		a.Outstanding = &quoratev1.Outstanding{Regions: []string{"eu"}}
	}
	if c.rivals > 0 {
		c.rivals--
		c.version++
		name := fmt.Sprintf("rival%d", c.version)
		c.sources = append(slices.Clone(c.sources), &quoratev1.Source{Name: name + ".yaml", Text: "domain: " + name + "\n"})
	}
	return a, nil
}

// CompleteRules adds no defaults, so that the transcripts show the documents as they were written.
func (n *fakeNode) CompleteRules(
	ctx context.Context, q *quoratev1.CompleteRulesRequest,
) (*quoratev1.CompleteRulesResponse, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	defer n.cluster.mu.Unlock()
	return &quoratev1.CompleteRulesResponse{Sources: q.GetSources()}, nil
}

func (n *fakeNode) PreviewRules(ctx context.Context, q *quoratev1.PreviewRulesRequest) (*quoratev1.ApplyRulesResponse, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	defer n.cluster.mu.Unlock()
	return n.cluster.preview(q.GetSources())
}

// preview answers like the coordinator. Each edit takes the limit of 12 keys away.
func (c *fakeCluster) preview(documents []*quoratev1.Source) (*quoratev1.ApplyRulesResponse, error) {
	if _, _, err := (rules.Input{AllowIneffective: true}).Parse(protoconv.ToSources(documents)); err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	a := &quoratev1.ApplyRulesResponse{RulesVersion: c.version, ConfigVersion: 9}
	if !slices.Equal(protoconv.ToSources(documents), protoconv.ToSources(c.sources)) {
		a.Changed, a.LostKeys, a.ChangedKeys = true, 12, 15
		a.Estimate = &quoratev1.Estimate{Keys: 9, Denied: 120.4}
	}
	return a, nil
}

func (n *fakeNode) ApplyRules(ctx context.Context, q *quoratev1.ApplyRulesRequest) (*quoratev1.ApplyRulesResponse, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	c := n.cluster
	defer c.mu.Unlock()
	if q.IfVersion != nil && q.GetIfVersion() != c.version {
		return nil, status.Errorf(codes.Aborted, "the rules are at version %d, not %d", c.version, q.GetIfVersion())
	}
	a, err := c.preview(q.GetSources())
	if err != nil || !a.GetChanged() {
		return a, err
	}
	who := strings.Join(metadata.ValueFromIncomingContext(ctx, quoratev1.UserHeader), "")
	if !strings.Contains(who, "@") {
		return nil, status.Errorf(codes.Internal, "the client says that it is %q", who)
	}
	c.version++
	c.sources = q.GetSources()
	c.past[c.version] = c.sources
	c.edits = append(c.edits, &quoratev1.Edit{
		RulesVersion: c.version, ConfigVersion: 10, Time: "2026-12-03T11:00:00Z", Who: "bob@laptop", Change: "~ api/user: 1000 per minute → 500 per minute", Message: q.GetMessage(),
	})
	a.RulesVersion, a.ConfigVersion = c.version, 10
	a.Outstanding = &quoratev1.Outstanding{Regions: []string{"eu", "us"}, OverdrawnAccounts: 1}
	return a, nil
}

func (n *fakeNode) ListRegions(ctx context.Context, _ *quoratev1.ListRegionsRequest) (*quoratev1.ListRegionsResponse, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	defer n.cluster.mu.Unlock()
	c := n.cluster
	if c.drains > 0 {
		c.drains--
	}
	notDrained := ""
	if c.drains > 0 {
		notDrained = "not drained: an agent in region eu has not yet confirmed"
	}
	regions := []*quoratev1.Region{
		{Name: "ap", Weight: 1, HeardUs: -1, ConfigConfirmed: 7, ConfigOffered: 9, RulesVersion: 2,
			NotDrained: "not drained: region ap is not connected"},
		{Name: "eu", Weight: 2, Session: 12, Incarnation: "f00d", HeardUs: 1_234_000, Agents: []string{"eu-1", "eu-2"},
			ConfigConfirmed: 9, ConfigOffered: 9, RulesVersion: 3, Leases: 2, NotDrained: notDrained},
		{Name: "us", Session: 13, Incarnation: "beef", Silent: true, HeardUs: 75_000_000,
			ConfigConfirmed: 9, ConfigOffered: 9, RulesVersion: 3, Draining: true},
	}
	if c.unspent > 0 {
		regions[1].UnspentKeys = map[string]int64{"api/user": c.unspent}
		c.unspent--
	}
	for i, r := range regions {
		if r.GetName() == c.removed && c.drains > 0 { // its session has not ended yet
			r.Weight, r.Removed = 0, true
		} else if r.GetName() == c.removed {
			regions = slices.Delete(regions, i, i+1)
			break
		}
	}
	return &quoratev1.ListRegionsResponse{ConfigVersion: 9, RulesVersion: new(uint64(3)), Regions: regions}, nil
}

func (n *fakeNode) change(ctx context.Context, region string, add bool) (*quoratev1.RegionChange, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	defer n.cluster.mu.Unlock()
	known := slices.Contains([]string{"ap", "eu", "us"}, region)
	switch {
	case add:
		return &quoratev1.RegionChange{ConfigVersion: 10, Changed: !known}, nil
	case !known:
		return nil, status.Errorf(codes.NotFound, "there is no region %q", region)
	}
	return &quoratev1.RegionChange{ConfigVersion: 10, Changed: true}, nil
}

func (n *fakeNode) AddRegion(ctx context.Context, q *quoratev1.AddRegionRequest) (*quoratev1.RegionChange, error) {
	a, err := n.change(ctx, q.GetName(), true)
	if weight, known := map[string]int64{"ap": 1, "eu": 2, "us": 0}[q.GetName()]; err == nil && known {
		a.Changed = weight != q.GetWeight()
	}
	return a, err
}

func (n *fakeNode) DrainRegion(ctx context.Context, q *quoratev1.DrainRegionRequest) (*quoratev1.RegionChange, error) {
	return n.change(ctx, q.GetName(), false)
}

func (n *fakeNode) RemoveRegion(ctx context.Context, q *quoratev1.RemoveRegionRequest) (*quoratev1.RegionChange, error) {
	if (q.GetName() == "eu" || q.GetName() == "ap") && !q.GetForce() {
		return nil, status.Error(codes.FailedPrecondition,
			"not drained: region "+q.GetName()+" still holds its share of every limit")
	}
	a, err := n.change(ctx, q.GetName(), false)
	if err == nil {
		n.cluster.mu.Lock()
		defer n.cluster.mu.Unlock()
		n.cluster.removed = q.GetName()
	}
	return a, err
}

func (n *fakeNode) NodeStatus(ctx context.Context, _ *quoratev1.NodeStatusRequest) (*quoratev1.NodeStatusResponse, error) {
	c := n.cluster
	c.mu.Lock()
	hangs := c.hanging[n.name]
	defer c.mu.Unlock()
	if hangs {
		c.mu.Unlock()
		select {
		case <-ctx.Done():
		case <-c.stop:
		}
		c.mu.Lock()
		return nil, status.Error(codes.Unavailable, "hung up")
	}
	a := &quoratev1.NodeStatusResponse{
		Node: n.name, Cluster: "c1", Role: "follower", Leader: c.leader, Term: 4, AppliedIndex: 120, CommitIndex: 120,
		StateHash: "00c0ffee00c0ffee", Version: "v0.1.0", Ready: c.leader != "", Accounts: 1,
	}
	a.ClusterVersion = c.versions.cluster
	a.Protocol = c.versions.protocolOf(n.name)
	for _, m := range c.members {
		a.Members = append(a.Members, &quoratev1.Member{Id: m.GetId(), Node: m.GetNode(), RaftAddress: m.GetRaftAddress(), Voter: true, Answers: c.leader == n.name && m.GetAnswers()})
	}
	if c.leader == n.name {
		a.Waiting = c.waiting
	}
	if c.leader != "" {
		a.LeaderAddress = c.nodes[c.leader].address
	}
	if c.starting {
		a.Role, a.Missing = "starting", []string{"n9"}
	}
	if c.leader == n.name {
		a.Role = "leader"
		h := int64(2_500_000)
		a.WorstHeadroomMicrotokens = &h
	}
	if c.broken && n.name == "n1" {
		h := int64(-2_000_000)
		a.StateHash, a.WorstHeadroomMicrotokens = "bad0bad0bad0bad0", &h
	}
	return a, nil
}

func (n *fakeNode) AddNode(ctx context.Context, q *quoratev1.AddNodeRequest) (*quoratev1.MembersChange, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	c := n.cluster
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.waiting, func(w *quoratev1.WaitingNode) bool { return w.GetNode() == q.GetNode() })
	if i < 0 {
		return nil, status.Error(codes.FailedPrecondition, "it does not wait")
	}
	c.members = append(c.members, &quoratev1.Member{Id: q.GetNode() + "/D2", Node: q.GetNode(), RaftAddress: c.waiting[i].GetRaftAddress(), Voter: true, Answers: true})
	c.waiting = slices.Delete(c.waiting, i, i+1)
	return &quoratev1.MembersChange{}, nil
}

func (n *fakeNode) RemoveNode(ctx context.Context, q *quoratev1.RemoveNodeRequest) (*quoratev1.MembersChange, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	c := n.cluster
	defer c.mu.Unlock()
	left := slices.DeleteFunc(slices.Clone(c.members), func(m *quoratev1.Member) bool { return m.GetId() == q.GetMember() || m.GetNode() == q.GetMember() })
	if node, _, _ := strings.Cut(q.GetMember(), "/"); len(left) != len(c.members)-1 || node == n.name {
		return nil, status.Errorf(codes.FailedPrecondition, "the members were not changed: %s", q.GetMember())
	}
	c.members = left
	return &quoratev1.MembersChange{}, nil
}

func (n *fakeNode) StepDown(ctx context.Context, _ *quoratev1.StepDownRequest) (*quoratev1.MembersChange, error) {
	if err := n.lead(ctx); err != nil {
		return nil, err
	}
	defer n.cluster.mu.Unlock()
	n.cluster.leader = map[string]string{"n1": "n2", "n2": "n3", "n3": "n1"}[n.name]
	return &quoratev1.MembersChange{}, nil
}
