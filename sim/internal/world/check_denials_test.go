package world

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/sim/internal/plan"
	"github.com/quorate/quorate/sim/workload"
)

// A denial is wrong only if every limit of the rule had the tokens, each in the window
// that the agent's clock was in.
func TestAllLimitsOfARuleJudgeADenial(t *testing.T) {
	const second = "{name: s, unit: second, requests_per_unit: 3}"
	const day = "{name: d, unit: day, requests_per_unit: 5, quota: {algorithm: fixed_window}}"
	for _, limits := range []string{second + ", " + day, day + ", " + second} {
		text := "domain: api\ndescriptors: [{key: user, rate_limits: [" + limits + "]}]\n"
		set, err := rules.Parse([]quota.Source{{Name: "api.yaml", Text: text}})
		if err != nil {
			t.Fatal(err)
		}
		k, err := newKey(set, Key{Domain: "api", Entries: []rules.Entry{{Key: "user", Value: "ann"}}})
		if err != nil {
			t.Fatal(err)
		}
		r := newReferences(k)
		const tomorrow = 86400 * quota.Second
		for _, tt := range []struct {
			reason string
			at     quota.Micros
			admit  uint64 // before one more is denied
			wrong  bool
		}{
			{"both have some left", 0, 1, true}, // and it is charged
			{"the second is used up", 0, 1, false},
			{"the day has one left", quota.Second, 1, true},
			{"the day is used up", 5 * quota.Second, 0, false},
			{"another day", tomorrow, 0, true},
		} {
			one := r.at(unixZero + tt.at)
			one.Admit(tt.at, quota.Whole(tt.admit))
			if have := one.Deny(tt.at, quota.Token); have != tt.wrong {
				t.Errorf("%s, with %s: have wrong %v", tt.reason, limits, have)
			}
		}
	}
}

// A plan can say how much may be denied wrongly, and a run that has more is broken.
func TestAPlanLimitsItsWrongDenials(t *testing.T) {
	p := quiet(20, "standing_share: 0")
	// No region has a standing share, and the coordinator is out of reach: all is denied.
	p.Events = []Event{{At: 9 * quota.Second, Kind: plan.Cut, Region: p.Regions[0].Name}}
	p.Load = []Load{{Region: p.Regions[0].Name, Cost: 2, Curve: workload.Burst(7, 10*time.Second, time.Second)}}
	for _, tt := range []struct {
		reason string
		most   *quota.Tokens
		want   string
	}{
		{"any number", nil, ""},
		{"as many as there are", new(14 * quota.Token), ""},
		{"one less", new(13 * quota.Token), "14 tokens were wrongly denied, and 13 may be; first 2 of "},
	} {
		p.WrongDenials = tt.most
		r, err := Run(p, 1, Options{})
		if err != nil {
			t.Fatal(err)
		}
		if have := r.Keys[0].WrongDenials; have != 14*quota.Token {
			t.Errorf("%s: have %v wrongly denied, want 14", tt.reason, have)
		}
		have := ""
		for _, v := range r.Violations {
			have += v.Promise + ": " + v.What
		}
		if tt.want == "" && have != "" || !strings.HasPrefix(have, "Denials: "+tt.want) && tt.want != "" {
			t.Errorf("%s: have %q broken, want %q", tt.reason, have, tt.want)
		}
	}
}

func TestUnpaidHitsCountAsADebtUntilTheyAreRepaid(t *testing.T) {
	w := healthyWorld(t, "unit: second, requests_per_unit: 2", 4, 60*quota.Second)
	us := w.region("us")
	us.outage(5*quota.Second, false)
	w.happen(Event{Kind: plan.Cut, Region: "us"})
	w.pass(2 * quota.Second)
	var admitted quota.Tokens
	for _, a := range us.agents {
		if w.admits(a, 1) {
			admitted += quota.Token
		}
	}
	w.recordDebts()
	if have := w.audit.keys[0].debtAtStart(); have != admitted || admitted == 0 {
		t.Errorf("the debt is %v, and the region, which has no share, has admitted %v", have, admitted)
	}
	w.net.HealAll()
	w.pass(40 * quota.Second)
	w.recordDebts()
	if have := w.audit.keys[0].debtAtStart(); have != 0 {
		t.Errorf("the debt is still %v", have)
	}
}

func TestOnlyWindowsThatTheFaultsHaveNotTouchedMustServe(t *testing.T) {
	w := newShop(t, "unit: minute, requests_per_unit: 20, quota: {algorithm: fixed_window}", "eu", "us")
	touched := w.keys[0].window(w.wall())
	next := w.keys[0].window(w.wall() + 60*quota.Second)
	w.audit.offered(w.region("eu"), 0, touched, quota.Token)
	w.heal()
	w.plan.Served = w.loop.Now()
	w.audit.offered(w.region("eu"), 0, touched, quota.Token)
	w.audit.offered(w.region("eu"), 0, next, 2*quota.Token)
	if have := w.audit.keys[0].served.offered; have != 2*quota.Token {
		t.Errorf("%v tokens are judged, want the 2 of the next window", have)
	}
}
