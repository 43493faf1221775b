package raftnode

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/quorate/quorate/coordinator/internal/bubbletest"
)

// Committed entries wait in a queue for the FSM, and raft abandons that queue when it shuts down.
func TestAStopAnswersEveryProposal(t *testing.T) {
	bubbletest.Run(t, testAStopAnswersEveryProposal)
}

func testAStopAnswersEveryProposal(t *testing.T) {
	state := &stuck{release: make(chan struct{})}
	address := host(21) + ":19998"
	n, err := Open(t.Context(), Config{
		Node: "n1", DataDir: t.TempDir(), Bind: address, InitialCluster: []Server{{"n1", address}},
		Timeouts: short, FSM: state, Listen: bubbletest.Listen,
	})
	if err != nil {
		t.Fatal(err)
	}
	running, stop := context.WithCancel(t.Context())
	defer stop()
	var wg sync.WaitGroup
	wg.Go(func() {
		if err := n.Run(running); err != nil {
			t.Errorf("run: %v", err)
		}
	})
	eventually(t, "the node leads", func() bool { return n.raft.State() == raft.Leader })

	for range 30 {
		wg.Go(func() {
			_, err := n.Propose(t.Context(), []byte("a"))
			if err != nil && !errors.Is(err, raft.ErrRaftShutdown) {
				t.Errorf("propose: have %v, want success or %v", err, raft.ErrRaftShutdown)
			}
		})
		time.Sleep(short.Commit) // so that each entry is committed alone
	}
	stop()
	eventually(t, "raft shuts down", func() bool { return n.raft.State() == raft.Shutdown })
	close(state.release)
	wg.Wait()
}
