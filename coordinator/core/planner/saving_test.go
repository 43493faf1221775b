package planner

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestARegionSavesUntilItsRequestHasPassed(t *testing.T) {
	const one, cost = quota.Token, 20 * quota.Token
	refused := quota.Usage{Denied: cost, Largest: cost, Refused: cost}
	for _, tt := range []struct {
		reason    string
		perSecond float64
		then      quota.Usage // for five seconds
		want      bool
	}{
		{"it is still refused", 1, refused, true},
		{"its refill takes minutes", 0.1, refused, true},
		{"its refill takes hours", 0.001, refused, false},
		{"nothing refills", 0, refused, false},
		{"it has passed", 1, quota.Usage{Admitted: cost, Largest: cost, Burst: cost}, false},
		{"its caller has left", 1, quota.Usage{Admitted: one, Largest: one}, false},
		{"another limit denies it", 1, quota.Usage{Largest: cost, Level: cost, Burst: cost}, true},
		{"it is behind a cheap one", 1, quota.Usage{Denied: one, Largest: one, Refused: one, Burst: cost}, true},
		{"cheap ones pass while it has no room", 1, quota.Usage{Admitted: cost, Denied: cost, Largest: cost}, true},
		{"cheap ones take its tokens", 1, quota.Usage{Admitted: cost, Denied: cost, Largest: cost, Burst: cost}, false},
	} {
		var s saving
		var now quota.Micros
		for _, u := range []quota.Usage{refused, tt.then} {
			for range 5 {
				now += quota.Second
				s.observe(now, u, scale{perSecond: tt.perSecond, period: 3600})
			}
		}
		if have := s.lasts(now); have != tt.want {
			t.Errorf("%s: have %v, want %v", tt.reason, have, tt.want)
		}
	}
}

func TestARegionSavesUntilARequestThatHadNoRoomIsBackInItsQueue(t *testing.T) {
	const one, cost = quota.Token, 5 * quota.Token
	cheap := quota.Usage{Admitted: one, Largest: one, Burst: cost}
	cheapBesideIt := quota.Usage{Admitted: one, Denied: cost, Largest: cost, Refused: cost, Burst: cost}
	for _, tt := range []struct {
		reason   string
		withRoom quota.Usage // four times a second
		duration quota.Micros
		want     bool
	}{
		{"cheap ones pass until it asks again", cheap, 2 * quota.Second, true},
		{"cheap ones never queue behind it", cheapBesideIt, 5 * quota.Second, false},
		{"it has passed", quota.Usage{Admitted: cost, Largest: cost, Burst: cost}, quota.Second, false},
	} {
		var s saving
		var now quota.Micros
		report := func(u quota.Usage, duration quota.Micros) {
			for end := now + duration; now < end; now += quota.Second / 4 {
				s.observe(now, u, scale{perSecond: 10, period: 1})
			}
		}
		report(quota.Usage{Denied: cost, Largest: cost, Refused: cost, Burst: cost - one}, 5*quota.Second)
		report(tt.withRoom, tt.duration)
		if have := s.lasts(now); have != tt.want {
			t.Errorf("%s: have %v, want %v", tt.reason, have, tt.want)
		}
	}
}

func TestARegionSavesForOneTokenOnlyOfASlowLimit(t *testing.T) {
	fast := scale{perSecond: 1}
	slow := scale{perSecond: 0.01}
	if fast.isWorthSaving(quota.Token) {
		t.Error("a region saves for a token that comes in a second")
	}
	if !slow.isWorthSaving(quota.Token) {
		t.Error("others may take the parts of a token that needs 100 seconds")
	}
}

func TestAQueueBehindADebtNeedsTheRateToRepayIt(t *testing.T) {
	by := byRate(quota.Limit{Capacity: of(100, 100)})
	head := quota.Usage{Denied: quota.Token, Largest: quota.Token, Refused: quota.Token, Level: -50 * quota.Token}
	var d demand
	var now quota.Micros
	for range 5 {
		now += quota.Second
		d.observe(now, head, "a", 0, by)
	}
	if have, _ := d.needs(now, 1, 1, by.scale); have < 50 {
		t.Errorf("it needs %.1f a second for a debt of 50", have)
	}
}

func TestAQueueKeepsItsTokenWhileItWaitsForAnotherLimit(t *testing.T) {
	refused := quota.Usage{Denied: quota.Token, Largest: quota.Token, Refused: quota.Token, Burst: quota.Token}
	fits := quota.Usage{Largest: quota.Token, Level: quota.Token, Burst: quota.Token}
	admitted := quota.Usage{Admitted: quota.Token, Largest: quota.Token, Burst: quota.Token}
	for _, tt := range []struct {
		reason  string
		reports []quota.Usage
		silence quota.Micros
		want    int64
	}{
		{"one denial", []quota.Usage{refused}, 0, 0},
		{"a queue", []quota.Usage{refused, refused, refused}, 0, 1},
		{"it waits for the other limit", []quota.Usage{refused, fits, refused, fits}, 0, 1},
		{"it only ever has", []quota.Usage{fits, fits, fits}, 0, 0},
		{"it has moved", []quota.Usage{refused, refused, refused, admitted}, 0, 0},
		{"it has gone", []quota.Usage{refused, refused, refused}, askAge, 0},
	} {
		by := byTokens(quota.Limit{Capacity: of(5, 5)})
		var d demand
		now := horizon
		for _, u := range tt.reports {
			now += quota.Second
			d.observe(now, u, "a", 0, by)
		}
		p := stocks{division: &division{now: now + tt.silence}}
		if have := p.savesFor(&stock{allocation: &allocation{demand: &d}}); have != tt.want {
			t.Errorf("%s: it keeps %d, want %d", tt.reason, have, tt.want)
		}
	}
}
