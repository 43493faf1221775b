package raftnode

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// slowFSM takes so long for each entry.
type slowFSM struct {
	raft.FSM
	takes time.Duration
}

func (f slowFSM) Apply(*raft.Log) any {
	<-time.After(f.takes)
	return nil
}

func TestOnlyANodeThatAppliesNothingIsStalled(t *testing.T) {
	const stall = 10 * time.Second
	for name, c := range map[string]struct {
		entries int
		each    time.Duration
		idle    time.Duration
		stalled bool
	}{
		"a long replay":            {entries: 300, each: time.Second},
		"one long entry":           {entries: 1, each: 3 * stall},
		"an entry that never ends": {entries: 1, each: 20 * stall, stalled: true},
		"nothing is committed":     {idle: stall + time.Second, stalled: true},
		"nothing after a replay":   {entries: 30, each: time.Second, idle: 2 * stall, stalled: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := &Node{cfg: Config{Timeouts: Timeouts{Stall: stall}}}
			n.progress.FSM = slowFSM{takes: c.each}
			var stalled atomic.Bool
			stop := n.watch(func() { stalled.Store(true) })
			for range c.entries {
				n.progress.Apply(&raft.Log{})
			}
			<-time.After(c.idle)
			stop()
			if stalled.Load() != c.stalled {
				t.Errorf("%s: stalled is %v", name, !c.stalled)
			}
		})
	}
}
