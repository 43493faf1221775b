package planner

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func newLoginDesk(t *testing.T) *desk {
	d := newDesk(t, []quota.Source{{Name: "shop.yaml", Text: `
domain: shop
descriptors:
  - {key: login, rate_limit: {unit: hour, requests_per_unit: 5}}
  - {key: user, rate_limit: {unit: hour, requests_per_unit: 5}}
`}}, "ap", "eu", "us")
	d.wait(time.Second)
	return d
}

// The usage of a key whose share is one token, after one request and while the second one waits.
var (
	firstLogin  = quota.Usage{Window: time.Second, Admitted: quota.Token, Largest: quota.Token, Burst: quota.Token}
	secondLogin = quota.Usage{
		Window: time.Second, Admitted: 2 * quota.Token, Largest: quota.Token, Burst: quota.Token, Refused: quota.Token,
	}
)

// wantPlanned reports usage for a number of new keys under rule, and checks how many the planner admits.
func (d *desk) wantPlanned(reason, rule string, u quota.Usage, keys, want int) {
	d.t.Helper()
	var all []quota.Usage
	for i := range keys {
		u.Key = quota.Key(fmt.Sprint("shop|", rule, "=", d.seq, "-", i))
		all = append(all, u)
	}
	before := len(d.term.schedule.entries)
	d.sync("eu", uses(all...))
	if have := len(d.term.schedule.entries) - before; have != want {
		d.t.Errorf("%s: %d of %d keys are planned, want %d", reason, have, keys, want)
	}
}

func TestAFloodOfFirstRequestsGetsFewLeases(t *testing.T) {
	d := newLoginDesk(t)
	d.wantPlanned("the flood begins", "login", firstLogin, 2000, 1+newKeyBurst)
	d.now += quota.Second
	d.wantPlanned("a second later", "login", firstLogin, 2000, 50)
	d.wantPlanned("requests that wait", "login", secondLogin, 500, 500)
	d.wantPlanned("another rule", "user", firstLogin, 10, 10)
	busy := firstLogin
	busy.Burst = 6 * quota.Token
	d.wantPlanned("keys with many requests", "login", busy, 500, 500)
}

func TestAFloodOfWaitingKeysIsPacedWhileAssignmentsPileUp(t *testing.T) {
	d := newLoginDesk(t)
	confirmAfter := func(lag quota.Micros) {
		d.round()
		sent := d.sync("eu").Assignments
		d.now += lag
		d.sync("eu", applies(sent))
		d.round()
	}
	d.wantPlanned("the flood begins", "login", secondLogin, 500, 500)
	confirmAfter(quota.Second / 4)
	d.wantPlanned("a far region is not congested", "login", secondLogin, 500, 500)
	confirmAfter(quota.Second)
	d.wantPlanned("a slow one is", "login", secondLogin, 500, newKeyBurst)
	d.now += quota.Second
	d.wantPlanned("a second later", "login", secondLogin, 500, 100)
	d.wantPlanned("another rule", "user", secondLogin, 10, 10)
	d.now += congestionAge
	d.wantPlanned("afterwards", "login", secondLogin, 500, 500)
}
