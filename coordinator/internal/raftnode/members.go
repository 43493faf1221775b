package raftnode

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/text/shell"
)

// A member of the cluster is a node together with its data directory, for example n1/KQ3F…. A node that
// has lost its directory is therefore another member, which has no vote before somebody admits it. Raft
// knows the address of a member as n1/KQ3F…@host:port, so that a message cannot reach another directory
// at the same address.

var (
	// ErrMember means that a change of the members is not possible. The text says why.
	ErrMember = errors.New("the members were not changed")
	// ErrRemoved means that this node was removed from the cluster.
	ErrRemoved = errors.New("this node was removed from the cluster")

	errOtherChange = fmt.Errorf("%w: another change came first", ErrMember)
)

func memberID(node, directory string) raft.ServerID { return raft.ServerID(node + "/" + directory) }

// nodeOf returns the name of a member's node.
func nodeOf(id raft.ServerID) string {
	node, _, _ := strings.Cut(string(id), "/")
	return node
}

func memberAddress(id raft.ServerID, address string) raft.ServerAddress {
	return raft.ServerAddress(string(id) + "@" + address)
}

// splitAddress returns a member and where to dial it.
func splitAddress(a raft.ServerAddress) (id raft.ServerID, address string) {
	member, address, _ := strings.Cut(string(a), "@")
	return raft.ServerID(member), address
}

// callerAge is how long a node counts as waiting after its last question. It asks about every second.
const callerAge = 10 * time.Second

// callers are the nodes that lately asked this leader to be admitted, or to have a new address.
type callers struct {
	mu   sync.Mutex
	last map[string]caller // by node
}

type caller struct {
	id       raft.ServerID
	address  string
	at       time.Time
	protocol uint32
}

func (c *callers) add(h hello) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.last == nil {
		c.last = map[string]caller{}
	}
	c.last[h.Node] = caller{memberID(h.Node, h.Directory), h.Address, time.Now(), h.Protocol}
}

// all returns the nodes that still ask, sorted by name.
func (c *callers) all() (out []caller) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for node, one := range c.last {
		if time.Since(one.at) > callerAge {
			delete(c.last, node)
			continue
		}
		out = append(out, one)
	}
	slices.SortFunc(out, func(a, b caller) int { return strings.Compare(string(a.id), string(b.id)) })
	return out
}

// standing says what a dialer is for the answering node.
type standing string

const (
	// newcomer: the answering node is new, too. Together they may begin a cluster.
	newcomer standing = "new"
	// listed: the dialer is a member of the answering node's cluster.
	listed standing = "member"
	// stranger: it is not.
	stranger standing = "stranger"
	// unknown: the answering node cannot say it yet.
	unknown standing = "unknown"
)

// answer completes the answer to another node's question. It also remembers that node if this one leads
// and has to do something for it.
func (n *Node) answer(h hello, mine *hello) {
	if n.ready.Load() == nil {
		mine.You = newcomer
		if n.joined {
			mine.You = unknown // until raft runs
		}
		return
	}
	servers := n.servers()
	if mine.LastIndex = n.raft.LastIndex(); len(servers) == 0 {
		mine.You = unknown
		return
	}
	mine.Priority = n.cfg.Priority()
	id := memberID(h.Node, h.Directory)
	i := slices.IndexFunc(servers, func(s raft.Server) bool { return s.ID == id })
	if mine.You = listed; i < 0 {
		mine.You = stranger
	}
	if n.raft.State() == raft.Leader && (i < 0 || servers[i].Address != memberAddress(id, h.Address)) {
		ctx, cancel := context.WithTimeout(context.Background(), askTimeout/2)
		defer cancel()
		if _, err := n.Verify(ctx); err == nil { // a deposed leader may not know the newest members
			mine.Leads = true
		}
	}
	if mine.Leads && !n.stream.directories.dropped.has(h) {
		n.callers.add(h)
	}
}

// watchMembers does what members need in the background, until ctx ends. A leader gives members their
// vote when they have caught up, and their new address. Another node that is no member, or has another
// address than the cluster knows, tells the others.
func (n *Node) watchMembers(ctx context.Context) {
	tick := time.NewTicker(max(n.cfg.Timeouts.Heartbeat/2, 20*time.Millisecond))
	defer tick.Stop()
	var report time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		servers := n.servers()
		self := raft.Server{Suffrage: raft.Voter, ID: n.id, Address: memberAddress(n.id, n.cfg.Advertise)}
		switch {
		case n.stream.isDropped.Load():
			n.fail(errDropped)
			return
		case n.raft.State() == raft.Leader:
			n.tendMembers()
		case slices.Contains(servers, self) && n.hasLeader(): // else it may have missed its own removal
		case n.announce(servers):
			n.fail(fmt.Errorf("%w: to add it back, give it an empty data directory, start it, "+
				"and admit it with `quoratectl cluster add %s`", ErrRemoved, shell.Quote(n.cfg.Node)))
			return
		case !slices.ContainsFunc(servers, func(s raft.Server) bool { return s.ID == n.id }) && time.Now().After(report):
			report = time.Now().Add(nextReport)
			n.cfg.Logger.Warn("this node is not a member of the cluster yet: admit it with "+
				"`quoratectl cluster add "+shell.Quote(n.cfg.Node)+
				"`, or replace a lost node with `quoratectl cluster replace`", slog.String("node", n.cfg.Node),
				slog.String("address", n.cfg.Advertise))
		}
	}
}

func (n *Node) hasLeader() bool {
	_, id := n.raft.LeaderWithID()
	return id != ""
}

// announce tells the other nodes who this one is and where. It reports whether a leader says that this
// node, which was a member, is none.
func (n *Node) announce(servers []raft.Server) (removed bool) {
	var addresses []string
	for _, s := range servers {
		_, address := splitAddress(s.Address)
		addresses = append(addresses, address)
	}
	for _, s := range n.cfg.InitialCluster {
		addresses = append(addresses, s.Address)
	}
	slices.Sort(addresses)
	addresses = slices.DeleteFunc(slices.Compact(addresses), func(a string) bool { return a == n.cfg.Advertise })
	answers := make([]hello, len(addresses))
	var asking sync.WaitGroup
	for i, address := range addresses {
		asking.Go(func() { answers[i], _ = n.stream.ask(address, purposeAsk, askTimeout) })
	}
	asking.Wait()
	answers = slices.DeleteFunc(answers, n.stream.directories.dropped.has)
	return len(servers) > 0 && slices.ContainsFunc(answers, func(h hello) bool { return h.Leads && h.You == stranger })
}

// tendMembers gives members their vote and their new addresses.
func (n *Node) tendMembers() {
	for _, c := range n.callers.all() {
		servers := n.servers()
		i := slices.IndexFunc(servers, func(s raft.Server) bool { return s.ID == c.id })
		if i >= 0 && servers[i].Address != memberAddress(c.id, c.address) {
			moved := raft.Server{Suffrage: servers[i].Suffrage, ID: c.id, Address: memberAddress(c.id, c.address)}
			n.logChange("a member has a new address", c.id, c.address, n.update(servers, moved))
		}
	}
	for _, s := range n.servers() {
		if s.Suffrage != raft.Voter && n.isHealthy(s.ID, n.raft.CurrentTerm()) {
			_, address := splitAddress(s.Address)
			n.logChange("a member has caught up and is now a voter", s.ID, address, n.promote(s))
		}
	}
}

// promote gives a member its vote, if the larger cluster has a healthy majority.
func (n *Node) promote(s raft.Server) error {
	servers := n.servers()
	if !slices.Contains(servers, s) {
		return errOtherChange
	}
	if err := n.confirm(nodeOf(s.ID)+" cannot become a voter", append(n.voters(), s.ID), s.ID); err != nil {
		return err
	}
	s.Suffrage = raft.Voter
	return n.update(servers, s)
}

// update changes the address or the vote of a member, unless the members differ from those that the caller has seen.
// Raft would add back a member that was removed meanwhile.
func (n *Node) update(seen []raft.Server, s raft.Server) error {
	n.changing <- struct{}{}
	defer func() { <-n.changing }()
	if !slices.Equal(n.servers(), seen) {
		return errOtherChange
	}
	add := n.raft.AddNonvoter
	if s.Suffrage == raft.Voter {
		add = n.raft.AddVoter
	}
	return n.changeMembers(func(t time.Duration) raft.IndexFuture { return add(s.ID, s.Address, 0, t) })
}

func (n *Node) logChange(what string, id raft.ServerID, address string, err error) {
	if err != nil {
		n.cfg.Logger.Warn("failed to change the membership; retrying", slog.String("node", nodeOf(id)),
			slog.String("address", address), slog.Any("error", err))
		return
	}
	n.cfg.Logger.Info(what, slog.String("node", nodeOf(id)), slog.String("address", address))
}

// changeMembers waits until a change of raft's configuration is committed. After the Apply timeout, it
// may or may not be committed later.
func (n *Node) changeMembers(change func(timeout time.Duration) raft.IndexFuture) error {
	t := n.cfg.Timeouts.Apply
	return classify(within(t, func() error { return n.await(change(t)) }))
}

// Add admits a node that asks for it. It gets its vote by itself when it has caught up.
func (n *Node) Add(node string) error {
	if n.raft.State() != raft.Leader {
		return fmt.Errorf("add node %s: %w", node, ErrNotLeader)
	}
	asking := n.callers.all()
	i := slices.IndexFunc(asking, func(c caller) bool { return nodeOf(c.id) == node })
	if i < 0 {
		return fmt.Errorf("%w: no node %s is waiting to be admitted. "+
			"Start it with an empty data directory and the raft addresses of this cluster in --initial-cluster",
			ErrMember, node)
	}
	if why := n.cfg.tooOld(node, asking[i].protocol); why != "" {
		return fmt.Errorf("%w: %s", ErrMember, why)
	}
	id, address := asking[i].id, asking[i].address
	err := n.changeMembers(func(t time.Duration) raft.IndexFuture {
		return n.raft.AddNonvoter(id, memberAddress(id, address), 0, t)
	})
	if err == nil {
		n.cfg.Logger.Info("a node was admitted", slog.String("node", node), slog.String("address", address))
	}
	return err
}

// Remove takes a member out of the cluster, by the name of its node or by its id. It refuses unless a majority
// of the remaining voters is healthy. A leader cannot remove itself.
func (n *Node) Remove(member string) error {
	if n.raft.State() != raft.Leader {
		return fmt.Errorf("remove %s: %w", member, ErrNotLeader)
	}
	n.changing <- struct{}{} // or the majority would be counted without another change
	defer func() { <-n.changing }()
	servers := n.servers()
	found := slices.DeleteFunc(slices.Clone(servers), func(s raft.Server) bool { return string(s.ID) != member && nodeOf(s.ID) != member })
	switch {
	case len(found) == 0:
		return fmt.Errorf("%w: there is no member %s", ErrMember, member)
	case len(found) > 1:
		return fmt.Errorf("%w: node %s is registered with two data directories, as %s and %s; specify one of them",
			ErrMember, member, found[0].ID, found[1].ID)
	case found[0].ID == n.id:
		return fmt.Errorf("%w: node %s is the leader; transfer leadership first with `quoratectl cluster step-down`",
			ErrMember, n.cfg.Node)
	}
	id := found[0].ID
	rest := slices.DeleteFunc(n.voters(), func(voter raft.ServerID) bool { return voter == id })
	if err := n.confirm(nodeOf(id)+" cannot be removed", rest); err != nil {
		return err
	}
	err := n.changeMembers(func(t time.Duration) raft.IndexFuture { return n.raft.RemoveServer(id, 0, t) })
	if err == nil {
		n.cfg.Logger.Info("a member was removed", slog.String("member", string(id)))
	}
	return err
}
