package rpc

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// A slow reader gets the newest of all, and is never told more than it has room for.
func TestOutbox(t *testing.T) {
	o := newOutbox()
	if _, ok := o.take(); ok {
		t.Error("a new outbox has something")
	}
	for epoch := range quota.Epoch(3) {
		o.add(quota.SyncResponse{
			Cluster: "c1", Assignments: []quota.Assignment{{Key: "a", Session: 1, Epoch: epoch + 1}},
			Elsewhere: []quota.Elsewhere{{Key: "a", Tokens: quota.Whole(uint64(epoch))}},
		})
	}
	m, ok := o.take()
	if !ok || len(m.Assignments) != 1 || m.Assignments[0].Epoch != 3 || len(m.Elsewhere) != 1 || m.Elsewhere[0].Tokens != 2*quota.Token {
		t.Errorf("have %+v, want only the newest", m)
	}
	o.add(quota.SyncResponse{Elsewhere: []quota.Elsewhere{{Key: "b"}}})
	if m, ok := o.take(); !ok || len(m.Elsewhere) != 1 || len(m.Assignments) != 0 {
		t.Errorf("have %+v, want what there is elsewhere of b", m)
	}
	for i := range 2 * maxQueued {
		o.add(quota.SyncResponse{Elsewhere: []quota.Elsewhere{{Key: quota.Key(fmt.Sprint(i))}}})
	}
	if m, _ := o.take(); len(m.Elsewhere) != maxQueued {
		t.Errorf("%d keys wait, want %d", len(m.Elsewhere), maxQueued)
	}
}
