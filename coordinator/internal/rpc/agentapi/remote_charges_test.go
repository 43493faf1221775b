package agentapi

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

var chargeAndResult = quota.SyncResponse{
	Remote: quota.RemoteCharges{Charges: make([]quota.RemoteCharge, 1), Results: make([]quota.ChargeResult, 1)},
}

func TestTheOutboxSendsRemoteChargesOnceAndBoundsThem(t *testing.T) {
	o := newOutbox()
	for pushes, want := range map[int]int{3: 6, maxQueued: maxQueued} {
		for range pushes {
			o.add(chargeAndResult)
		}
		if m, ok := o.take(); !ok || m.Remote.Len() != want {
			t.Errorf("after %d pushes: have %d, want %d", pushes, m.Remote.Len(), want)
		}
		if _, ok := o.take(); ok {
			t.Error("they are sent again")
		}
	}
}

func TestRemoteChargesOutlastDroppedAssignments(t *testing.T) {
	o := newOutbox()
	o.add(chargeAndResult)
	dropped := 0
	for i := range maxQueued + 1 {
		dropped += o.add(quota.SyncResponse{Assignments: []quota.Assignment{{Key: quota.Key(fmt.Sprint(i))}}})
	}
	if m, _ := o.take(); dropped == 0 || m.Remote.Len() != 2 {
		t.Errorf("have %+v after %d dropped assignments", m.Remote, dropped)
	}
}
