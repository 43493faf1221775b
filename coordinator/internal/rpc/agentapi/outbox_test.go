package agentapi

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

func TestOutboxKeepsTheNewestAndIsBounded(t *testing.T) {
	o := newOutbox()
	at := func(k quota.Key, session quota.SessionID, epoch quota.Epoch) quota.Assignment {
		return quota.Assignment{Key: k, Session: session, Epoch: epoch}
	}
	o.add(quota.SyncResponse{Assignments: []quota.Assignment{at("a", 1, 5), at("b", 1, 2), at("a", 1, 4), at("a", 2, 1)}})
	o.add(quota.SyncResponse{Cluster: "c1", Config: &quota.Config{Version: 2}})
	o.add(quota.SyncResponse{Cluster: "c1", Config: &quota.Config{Version: 1}})
	m, _ := o.take()
	if have := m.Assignments; len(have) != 2 || have[0] != at("b", 1, 2) || have[1] != at("a", 2, 1) {
		t.Errorf("have %v", have)
	}
	if m.Cluster != "c1" || m.Config == nil || m.Config.Version != 2 {
		t.Errorf("have cluster %q and configuration %v, want c1 and version 2", m.Cluster, m.Config)
	}
	if again, ok := o.take(); ok {
		t.Errorf("taken twice: %v", again)
	}
	dropped := 0
	for i := range maxQueued + 10 {
		dropped += o.add(quota.SyncResponse{Assignments: []quota.Assignment{at(quota.Key(fmt.Sprint(i)), 1, 1)}})
	}
	m, _ = o.take()
	if left := len(m.Assignments); dropped != maxQueued || left != 10 {
		t.Errorf("have %d dropped and %d left, want %d and 10", dropped, left, maxQueued)
	}
}
