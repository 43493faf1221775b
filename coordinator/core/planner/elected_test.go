package planner

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// eu has a part of a day's tokens, does not use it, and is cut off for some seconds. Back again, it has to give the
// part to us, whose customer is denied. That must not depend on when the leader changed.
func TestTokensOfARegionThatWasAwayAfterAnElection(t *testing.T) {
	for _, c := range []struct {
		name  string
		rules []quota.Source
		key   quota.Key
	}{{"fixed window", inWindows(1000, "day", "0.1"), today}, {"token bucket", document(1000, "day", 1000, "0.9"), shop}} {
		for _, elected := range []string{"never", "with the cut", "while it is away"} {
			d := newDesk(t, c.rules, "ap", "eu", "us")
			level, lease, epoch := map[string]quota.Tokens{}, map[string]quota.Tokens{}, map[string]quota.Epoch{}
			for _, r := range []string{"ap", "eu", "us"} {
				level[r] = d.l.Opening(c.key).Share(r).Burst
				lease[r] = level[r]
			}
			spent := quota.Tokens(0)
			sync := func(r string, asks quota.Tokens) {
				var u []quota.Usage
				if asks > 0 {
					n := min(asks, level[r]-level[r]%quota.Token)
					level[r], spent = level[r]-n, spent+n
					u = []quota.Usage{{Key: c.key, Window: time.Second, Admitted: n, Denied: asks - n, Refused: min(asks-n, quota.Token), Largest: quota.Token, Level: level[r], Burst: lease[r], Epoch: epoch[r]}}
				}
				for i := 0; i < 3; i++ {
					resp := d.sync(r, uses(u...))
					u = nil
					var done []quota.Applied
					for _, a := range resp.Assignments {
						if a.Epoch > epoch[r] {
							level[r] += a.Credit
							back := max(0, level[r]-a.Lease.Burst)
							level[r], lease[r], epoch[r] = level[r]-back, a.Lease.Burst, a.Epoch
							if a.Release {
								epoch[r] = a.Epoch
							}
							done = append(done, quota.Applied{Key: a.Key, Session: a.Session, Epoch: a.Epoch, Surrendered: back})
						}
					}
					if len(done) == 0 {
						break
					}
					d.sync(r, func(q *quota.SyncRequest) { q.Applied = done })
					d.round()
				}
			}
			step := func(eu, us quota.Tokens, away bool) {
				if !away {
					sync("eu", eu)
				}
				sync("us", us)
				sync("ap", 0)
				d.wait(time.Second / 2)
			}
			use := quota.Tokens(20) * quota.Token
			if c.key == shop {
				use = 40 * quota.Token
			}
			for range 9 {
				step(use, 0, false)
			}
			if elected == "with the cut" {
				d.elect()
			}
			for d.l.Region("eu").Session != nil {
				step(0, 5*quota.Token, true)
			}
			epoch["eu"] = 0
			if c.key == shop { // its lease has ended with the session
				lease["eu"] = d.l.Opening(c.key).Share("eu").Burst
				level["eu"] = min(level["eu"], lease["eu"])
			}
			for range 400 { // us uses all that it can get
				step(0, 5*quota.Token, true)
			}
			if elected == "while it is away" {
				d.elect()
				step(0, 5*quota.Token, true)
			}
			for range 1200 { // ten minutes
				step(0, 5*quota.Token, false)
			}
			if spent < 990*quota.Token {
				t.Errorf("%s, elected %s: us was denied for ten minutes, while eu had %v of 1000", c.name, elected, level["eu"])
			}
		}
	}
}
