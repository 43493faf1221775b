package agentloop

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota/usage"
)

func TestAHandoverGoesWithoutBatchesThatTheLeaderRefuses(t *testing.T) {
	whole := &usage.Request{Batches: []usage.Batch{{ID: 1}}, Handed: []usage.Batch{{ID: 2}}}
	var d departure
	d.count(d.trim(whole), nil, errNoLeader)
	for range 2 * lastTries {
		sent := d.trim(whole)
		if len(sent.Batches) > 0 || len(sent.Handed) == 0 || d.failures != 1 {
			t.Fatalf("have %+v after %d failures", sent, d.failures)
		}
		d.count(sent, &usage.Response{Taken: true}, nil)
	}
}
