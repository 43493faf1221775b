package uplink

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// Pushes can come faster than the store takes them. They are repeated, and the answer to a sync is not.
func TestPushesDoNotDisplaceAnAnswer(t *testing.T) {
	l := &link{wake: make(chan struct{}, 1)}
	l.enqueue(received{resp: quota.SyncResponse{Seq: 7}}, nil)
	for range 3 * queueLen {
		l.enqueue(received{}, nil)
	}
	if !l.answered() {
		t.Error("the answer is lost")
	}
	m, lost, err := l.take()
	if err != nil || !lost || m.resp.Seq != 7 || l.answered() {
		t.Errorf("have %v, lost %v, %v; want the answer", m, lost, err)
	}
	for range queueLen - 1 {
		if m, _, err = l.take(); m == nil || err != nil {
			t.Fatalf("have %v, %v; want a push", m, err)
		}
	}
	if m, _, _ = l.take(); m != nil {
		t.Errorf("have %v, want nothing", m)
	}
}
