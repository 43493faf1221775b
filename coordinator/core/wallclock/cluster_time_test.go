package wallclock

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestALeaderWithoutAgentsDoesNotSetTheClusterTime(t *testing.T) {
	const epoch, day = 1_800_000_000 * quota.Second, 86_400 * quota.Second
	var agents Agents
	agents.Observe(0, &quota.SyncRequest{Agent: "a", Wall: epoch})
	late := 2 * forgetAfter
	if have := agents.ClusterTime(late, epoch+late+day); have != 0 {
		t.Errorf("the leader's clock alone gives the time %d", have)
	}
}

func TestTheClusterTime(t *testing.T) {
	const epoch, hour, unset = 1_800_000_000, 3600, -1
	// All values are seconds. But for at, they are errors: of the leader's clock, of the agent's, of the time that the
	// agent follows, and of the answer.
	type sync struct {
		at                           quota.Micros
		agent                        string
		leader, wall, followed, want quota.Micros
	}
	for name, syncs := range map[string][]sync{
		"one of two agents is behind": {{20, "a", 0, 0, unset, 0}, {21, "b", 0, -hour, unset, 0}},
		"it reports first": {
			{1, "b", 0, -hour, unset, -hour}, {1, "a", 0, 0, unset, 0}, {2, "b", 0, -hour, -hour, 0},
		},
		"the only agent starts ahead": {{1, "a", 0, hour, unset, 0}, {20, "a", 0, hour, 0, 0}},
		"the only agent jumps":        {{20, "a", 0, 0, unset, 0}, {21, "a", 0, hour, 0, 0}, {22, "a", 0, -hour, 0, 0}},
		"the leader jumps":            {{20, "a", 0, 0, unset, 0}, {21, "a", hour, 0, 0, 0}, {22, "a", -hour, 0, 0, 0}},
		"a new leader is ahead":       {{1, "a", hour, 0, unset, 0}, {20, "a", hour, 0, 0, 0}},
		"a new leader is behind":      {{1, "a", -hour, 0, 0, 0}, {20, "a", -hour, 0, 0, 0}},
		"all clocks are set":          {{20, "a", 0, 0, unset, 0}, {21, "a", hour, hour, 0, hour}},
		"a new leader hears the wrong clocks first": {
			{1, "a", 0, hour, 0, 0}, {1, "b", 0, hour, 0, 0}, {2, "c", 0, 0, 0, 0}, {2, "d", 0, 0, 0, 0},
			{20, "a", 0, hour, 0, 0},
		},
		"two agents correct the leader": {
			{1, "a", -hour, 0, unset, -hour}, {20, "b", -hour, 0, unset, 0}, {21, "a", -hour, 0, -hour, 0},
		},
	} {
		var agents Agents
		for _, s := range syncs {
			unix := func(off quota.Micros) quota.Micros { return (epoch + s.at + off) * quota.Second }
			req := quota.SyncRequest{Region: "eu", Agent: s.agent, Wall: unix(s.wall)}
			if s.followed != unset {
				req.Time = unix(s.followed)
			}
			agents.Observe(s.at*quota.Second, &req)
			if have := agents.ClusterTime(s.at*quota.Second, unix(s.leader)); have != unix(s.want) {
				t.Errorf("%s, at %d s: off by %v, want %d s", name, s.at, (have - unix(0)).Duration(), s.want)
			}
		}
	}
}

func TestAWrongClockThatRestartsDoesNotMoveTheClusterTime(t *testing.T) {
	const epoch, hour = 1_800_000_000 * quota.Second, 3600 * quota.Second
	for _, tt := range []struct {
		reason string
		// right has the region of each agent with a right clock. The wrong one is in us.
		right        []string
		isEndNoticed bool
	}{
		{"its region has one vote", []string{"us", "eu", "eu"}, false},
		{"also if it is alone there", []string{"eu"}, false},
		{"in the only region, its earlier lives do not count", []string{"us", "us"}, true},
	} {
		for _, off := range []quota.Micros{hour, -hour} {
			var agents Agents
			for restart := range 10 {
				now := quota.Micros(20+2*restart) * quota.Second
				for i, region := range tt.right {
					agents.Observe(now, &quota.SyncRequest{Region: region, Agent: fmt.Sprint("right-", i), Wall: epoch + now})
				}
				wrong := fmt.Sprint("wrong-", restart)
				agents.Observe(now, &quota.SyncRequest{Region: "us", Agent: wrong, Wall: epoch + now + off})
				if have := agents.ClusterTime(now, epoch+now); have != epoch+now {
					t.Fatalf("%s: after %d restarts, the time is off by %v", tt.reason, restart, (have - epoch - now).Duration())
				}
				if tt.isEndNoticed {
					agents.Gone("us", wrong)
				}
			}
		}
	}
}

func TestOnlyALastingLagSetsTheClusterTimeBack(t *testing.T) {
	const epoch, lag = 1_800_000_000 * quota.Second, 30 * quota.Second
	for reason, isKnown := range map[string]bool{"the agents are known": true, "they are new": false} {
		var agents Agents
		// offAfter lets some regions sync with clocks that seem to be behind, and returns the error of the cluster's time.
		offAfter := func(second, behind quota.Micros, regions ...string) quota.Micros {
			now := second * quota.Second
			for _, region := range regions {
				agents.Observe(now, &quota.SyncRequest{Region: region, Agent: "a", Wall: epoch + now - behind})
			}
			return agents.ClusterTime(now, epoch+now) - epoch - now
		}
		for second := quota.Micros(11); second < 20; second++ {
			offAfter(second, 0, "eu")
			if isKnown {
				offAfter(second, 0, "ap", "sa", "us")
			}
		}
		for second := quota.Micros(50); second < 53; second++ {
			if off := offAfter(second, lag, "ap", "sa", "us"); off != 0 {
				t.Errorf("%s: at %d s, syncs that may be late move the time by %v", reason, second, off.Duration())
			}
		}
		if off := offAfter(53, lag, "ap", "sa", "us"); off != -lag {
			t.Errorf("%s: clocks that stay behind move the time by %v", reason, off.Duration())
		}
	}
}
