package uplink

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestTheQueueKeepsRemoteCharges(t *testing.T) {
	type messages = []quota.SyncResponse
	// sum is what the loop gets.
	type sum struct {
		messages, results, elsewhere, assignments int
		lost                                      bool
	}
	result := quota.SyncResponse{
		Remote: quota.RemoteCharges{Results: make([]quota.ChargeResult, 1)}, Elsewhere: make([]quota.Elsewhere, 1),
	}
	lease := quota.SyncResponse{Assignments: make([]quota.Assignment, 1)}
	both := quota.SyncResponse{Remote: result.Remote, Assignments: lease.Assignments}
	foreign := result
	foreign.Cluster = "other"
	burst := slices.Repeat(messages{result}, 99)
	const most = queueLen * maxCarried
	for _, tt := range []struct {
		reason string
		arrive messages
		want   sum
	}{
		{"a burst displaces no lease", append(messages{lease}, burst...), sum{1, 99, 99, 1, false}},
		{"dropped pushes leave their results", slices.Repeat(messages{both}, 99), sum{queueLen, 99, 0, queueLen, true}},
		{"an answer stays apart", messages{{Seq: 7}, result}, sum{2, 1, 1, 0, false}},
		{"another cluster stays apart", messages{result, foreign}, sum{2, 2, 2, 0, false}},
		{"a flood is bounded", slices.Repeat(messages{result}, most+maxCarried), sum{queueLen, most, most, 0, true}},
	} {
		l := &link{wake: make(chan struct{}, 1)}
		for _, m := range tt.arrive {
			l.enqueue(received{resp: m}, nil)
		}
		var have sum
		for m, lost, _ := l.take(); m != nil; m, lost, _ = l.take() {
			have.messages++
			have.results += m.resp.Remote.Len()
			have.elsewhere += len(m.resp.Elsewhere)
			have.assignments += len(m.resp.Assignments)
			have.lost = have.lost || lost
		}
		if have != tt.want {
			t.Errorf("%s: have %+v, want %+v", tt.reason, have, tt.want)
		}
	}
}
