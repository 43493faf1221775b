package uses

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

var tenAMinute = quota.Capacity{
	Rate: quota.Rate{Tokens: quota.Whole(10), Per: 60 * quota.Second}, Burst: quota.Whole(10),
}

func use(key int, requests uint64) Use {
	return Use{Key: quota.Key(fmt.Sprint("api|ip=", key)), Limit: tenAMinute, Tokens: quota.Whole(requests), Requests: 1}
}

func TestACrowdIsBoundedAndTheKeysThatUsedMostGoFirst(t *testing.T) {
	const crowd, heavy = 100_000, 40_000
	r := Reporter{Counter: new(Counter)}
	r.Receive(0, &quota.UseAnswer{})
	for i := range crowd {
		r.Counter.Add(0, use(i, 1))
	}
	r.Counter.Add(0, use(heavy, 8))
	if wait, ok := r.Due(0); wait != 0 || !ok {
		t.Errorf("a large report is due in %v", wait)
	}
	report := r.Report(0)
	if len(report.Keys) != maxReported || report.Keys[0].Used != 54*quota.Second {
		t.Errorf("have %d keys, first %+v", len(report.Keys), report.Keys[0])
	}
	r.Receive(0, &quota.UseAnswer{Counted: true, Forgotten: 10, Behind: []quota.KeyBehind{{Index: maxReported}}})
	if counted, uncounted := r.Counter.Counts(); counted != maxReported+1-10 || counted+uncounted != crowd+1 {
		t.Errorf("%d are counted, and %d are not", counted, uncounted)
	}
}

func TestTheUncountedShareIsOfTheLastMinutes(t *testing.T) {
	r := Reporter{Counter: new(Counter)}
	var share int64
	for second := range 300 {
		now := time.Duration(second) * time.Second
		r.Counter.Add(now, use(1, 1))
		r.Report(now)
		r.Receive(now, &quota.UseAnswer{Counted: second >= 100})
		share = r.UncountedShare(now)
		if second == 99 && share != quota.PPM {
			t.Errorf("while nothing is counted: have %d", share)
		}
	}
	if share != 0 {
		t.Errorf("minutes later: have %d", share)
	}
}

func TestTheUncountedShareLeavesOutElections(t *testing.T) {
	// Each letter is a second with one request and one sync. Its report is counted (c), is answered but not counted (u),
	// gets no answer (-), or is answered by a new leader (N). In a second without a letter, there is only a sync.
	long := func(letter string) string { return strings.Repeat(letter, 130) }
	for _, tt := range []struct {
		reason, seconds string
		wantPercent     int64
	}{
		{"an election under light traffic", "Ncccccc----N" + long(" ")[:30], 0},
		{"usage that has waited for the first answer", "Ncccccc----Nu ", 0},
		{"the agent has just started", "--N ", 0},
		{"a rolling restart", "Ncccccc--Ncccccc--Nc--N ", 0},
		{"no leader for minutes", "Ncccccc" + long("-") + "Nc ", 0},
		{"a partition from the same leader", "N      c---c ", 60},
		{"answers that never come", "Ncccccc" + long("-"), 100},
		{"a loss before the election stays", "N      cuuu----N ", 75},
		{"a loss that outlasts the election", "N      c----Nuuuuuuuu ", 75},
		{"a loss after minutes without a leader", "N" + long("-") + "N      cu ", 50},
	} {
		r := Reporter{Counter: new(Counter)}
		var term uint64
		var share int64
		for i, letter := range tt.seconds {
			now := time.Duration(i) * time.Second
			if letter != ' ' {
				r.Counter.Add(now, use(1, 1))
			}
			r.Report(now)
			share = r.UncountedShare(now)
			if letter == 'N' {
				term++
			}
			if letter != '-' {
				r.Receive(now, &quota.UseAnswer{Term: term, Counted: letter == 'c'})
			}
		}
		if have := share / (quota.PPM / 100); have != tt.wantPercent {
			t.Errorf("%s: have %d %%, want %d", tt.reason, have, tt.wantPercent)
		}
	}
}
