package raftnode

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// longestApply is how many times Timeouts.Stall one entry may take to be applied.
const longestApply = 6

// progress is a state machine that notes when it works. A node that is applying entries is not stalled, however long a
// later one has to wait for them.
type progress struct {
	raft.FSM

	mu sync.Mutex
	// busy says that an entry is being applied. since is when that began, or else when the last one was done.
	busy  bool
	since time.Time
}

func (p *progress) Apply(entry *raft.Log) any {
	p.note(true)
	defer p.note(false)
	return p.FSM.Apply(entry)
}

func (p *progress) note(busy bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.busy = busy
	p.since = time.Now()
}

// Progresses reports whether the state machine is applying an entry or has just done so, or whether a follower is
// catching up. If the quorum depends on that follower, commits wait for it, and another leader would be no faster.
func (n *Node) Progresses() bool {
	if n.replicas.progressedWithin(n.cfg.Timeouts.Stall) {
		return true
	}
	p := &n.progress
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.busy {
		return time.Since(p.since) < longestApply*n.cfg.Timeouts.Stall
	}
	return time.Since(p.since) < n.cfg.Timeouts.Stall/2
}

// watch calls stalled if stop is not called within Timeouts.Stall, not counting the time in which the node progresses.
func (n *Node) watch(stalled func()) (stop func()) {
	var mu sync.Mutex // guards timer and stopped
	var timer *time.Timer
	stopped := false
	mu.Lock()
	defer mu.Unlock()
	timer = time.AfterFunc(n.cfg.Timeouts.Stall, func() {
		mu.Lock()
		defer mu.Unlock()
		switch {
		case stopped:
		case n.Progresses():
			timer.Reset(n.cfg.Timeouts.Stall)
		default:
			stalled()
		}
	})
	return func() {
		mu.Lock()
		defer mu.Unlock()
		stopped = true
		timer.Stop()
	}
}
