package raftnode

import (
	"testing"
	"time"
)

func TestTheCommitTimeoutFollowsTheHeartbeat(t *testing.T) {
	for _, tc := range []struct {
		reason string
		given  Timeouts
		want   time.Duration
	}{
		{"the defaults", Timeouts{}, 200 * time.Millisecond},
		{"a short heartbeat", Timeouts{Heartbeat: 200 * time.Millisecond}, 50 * time.Millisecond},
		{"one that is set", Timeouts{Commit: 10 * time.Millisecond}, 10 * time.Millisecond},
	} {
		if have := tc.given.WithDefaults().Commit; have != tc.want {
			t.Errorf("%s: have %v, want %v", tc.reason, have, tc.want)
		}
	}
}
