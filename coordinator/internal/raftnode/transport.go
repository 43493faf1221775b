package raftnode

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// transport is raft's network transport with three changes: heartbeats have no fast path
// (hashicorp/raft#695), acks records which messages were answered, and check can hold entries back.
type transport struct {
	*raft.NetworkTransport
	acks  *acks
	check func([]*raft.Log) error
}

// SetHeartbeatHandler does nothing: all messages go through raft's main loop.
func (transport) SetHeartbeatHandler(func(raft.RPC)) {}

// AppendEntries also records when a message was sent that the follower has acknowledged. Heartbeats
// use it, too.
func (t transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, req *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if err := t.check(req.Entries); err != nil {
		return err
	}
	sent := time.Now()
	err := t.NetworkTransport.AppendEntries(id, target, req, resp)
	if err == nil && resp.Success {
		t.acks.add(id, req.Term, sent)
	}
	return err
}

// acks has the last message that each follower has acknowledged: its term, and when it was sent.
type acks struct {
	mu      sync.Mutex
	last    map[raft.ServerID]ack
	changed chan struct{}
}

type ack struct {
	term uint64
	sent time.Time
}

func newAcks() *acks {
	return &acks{last: map[raft.ServerID]ack{}, changed: make(chan struct{})}
}

func (a *acks) add(id raft.ServerID, term uint64, sent time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if old := a.last[id]; term > old.term || term == old.term && sent.After(old.sent) {
		a.last[id] = ack{term, sent}
		close(a.changed)
		a.changed = make(chan struct{})
	}
}

// since reports whether a member has acknowledged a message of term that was sent after start.
func (a *acks) since(id raft.ServerID, term uint64, start time.Time) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	got := a.last[id]
	return got.term == term && got.sent.After(start)
}

// quorum reports whether a majority of the voters, including this node, has acknowledged a message
// of term that was sent after start. If not, changed is closed at the next acknowledgement.
func (a *acks) quorum(self raft.ServerID, voters []raft.ServerID, term uint64, start time.Time) (ok bool, changed <-chan struct{}) {
	a.mu.Lock()
	defer a.mu.Unlock()
	n := 0
	for _, id := range voters {
		if got := a.last[id]; id == self || got.term == term && got.sent.After(start) {
			n++
		}
	}
	return n > len(voters)/2, a.changed
}
