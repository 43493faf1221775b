package planner

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// chargeDesk is a desk whose regions make remote charges for the key shop.
type chargeDesk struct {
	*desk
	charges uint64
}

func newChargeDesk(t *testing.T, sources []quota.Source) *chargeDesk {
	d := &chargeDesk{desk: newDesk(t, sources, "ap", "eu", "us")}
	for region, ms := range map[string]time.Duration{"us": 40, "eu": 160, "ap": 240} {
		d.sync(region, func(r *quota.SyncRequest) { r.RoundTrip = ms * time.Millisecond })
	}
	return d
}

// tenAMinute has shares of 3, and a pool of 1.
var tenAMinute = document(10, "minute", 10, "0.9")

func (d *chargeDesk) bucket(region string, level uint64) quota.BucketState {
	share := accountOrOpening(d.l, shop).Share(region)
	return quota.BucketState{Level: quota.Whole(level), Burst: share.Burst, At: d.now}
}

func (d *chargeDesk) send(region string, m quota.RemoteCharges) {
	req := d.request(region)
	req.Seq = 0
	req.Remote = m
	d.term.Report(d.at(), d.l, req)
}

func (d *chargeDesk) charge(region string, change ...func(*quota.RemoteCharge)) {
	d.charges++
	c := quota.RemoteCharge{
		ID:    quota.ChargeID{Number: d.charges, Session: d.session(region), Key: shop, Cost: quota.Token},
		Limit: limitOf(d.l, shop).Capacity, Within: 700 * time.Millisecond, Bucket: d.bucket(region, 0),
	}
	for _, f := range change {
		f(&c)
	}
	d.send(region, quota.RemoteCharges{Charges: []quota.RemoteCharge{c}})
}

func costing(tokens uint64) func(*quota.RemoteCharge) {
	return func(c *quota.RemoteCharge) { c.ID.Cost = quota.Whole(tokens) }
}

// sent runs a round, and returns the regions that are asked to pay, and the outcomes of charges.
func (d *chargeDesk) sent() (words []string) {
	d.round()
	for _, p := range d.term.RemoteCharges(d.at(), d.l) {
		for range p.Remote.Charges {
			words = append(words, p.Region)
		}
		for _, res := range p.Remote.Results {
			words = append(words, outcomeNames[res.Outcome])
		}
	}
	return words
}

func (d *chargeDesk) wantSent(reason string, want ...string) {
	d.t.Helper()
	if have := d.sent(); !slices.Equal(have, want) {
		d.t.Errorf("%s: have %q, want %q", reason, have, want)
	}
}

// patientUse is the report of a request that has left some tokens of a share of 3.
func patientUse(level uint64, at quota.Micros) quota.Usage {
	return quota.Usage{
		Key: shop, Window: time.Second, Admitted: quota.Token, Largest: quota.Token,
		Level: quota.Whole(level), Burst: 3 * quota.Token, At: at, Patient: true,
	}
}

func TestTheLeaderDeclinesCharges(t *testing.T) {
	const others = `
  - {key: slots, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: sliding_window_log}}}
  - {key: window, rate_limit: {unit: minute, requests_per_unit: 10, quota: {algorithm: fixed_window}}}
  - {key: local, rate_limit: {unit: minute, requests_per_unit: 10, quota: {enforcement: local_first}}}
`
	var d *chargeDesk
	for reason, change := range map[string]func(*quota.RemoteCharge){
		"another session":  func(c *quota.RemoteCharge) { c.ID.Session++ },
		"another limit":    func(c *quota.RemoteCharge) { c.Limit.Burst++ },
		"no rule":          func(c *quota.RemoteCharge) { c.ID.Key = "shop|nobody=x" },
		"a sliding window": func(c *quota.RemoteCharge) { c.ID.Key = "shop|slots=x##log+60" },
		"a fixed window":   func(c *quota.RemoteCharge) { c.ID.Key = "shop|window=x##0+60" },
		"local first":      func(c *quota.RemoteCharge) { c.ID.Key = "shop|local=x" },
		"an edit": func(c *quota.RemoteCharge) {
			d.commit(ledger.SetRules{Sources: document(20, "minute", 20, "0.9")})
			c.Limit = limitOf(d.l, shop).Capacity
		},
		"hasty callers": func(*quota.RemoteCharge) {
			u := patientUse(0, d.now)
			u.Refused = quota.Token
			d.sync("eu", uses(u))
			u.Patient = false
			d.sync("eu", uses(u))
		},
	} {
		d = newChargeDesk(t, []quota.Source{{Name: "shop.yaml", Text: tenAMinute[0].Text + others}})
		d.charge("ap", costing(2), change)
		d.wantSent(reason, "declined")
	}
}

func TestAChargeWithAHugeKeyReachesNoOtherRegion(t *testing.T) {
	d := newChargeDesk(t, tenAMinute)
	padding := quota.Key(strings.Repeat("x", quota.MaxChargedKey))
	d.charge("ap", costing(2), func(c *quota.RemoteCharge) { c.ID.Key += padding })
	d.wantSent("a huge key")
}

// A new leader does not know how long a region's shares still sleep, until that region has stored an answer.
func TestThePoolPaysNothingFromAShareThatMayHaveWoken(t *testing.T) {
	d := newChargeDesk(t, document(100, "minute", 100, "0.9"))
	none := quota.Capacity{Rate: quota.Rate{Per: 60 * quota.Second}}
	d.commit(ledger.Assign{Region: "eu", Session: d.session("eu"), Key: shop, Lease: none})
	epoch := holdingOf(d.l.Account(shop), "eu").Epoch
	d.commit(ledger.Confirm{Region: "eu", Session: d.session("eu"), Key: shop, Epoch: epoch, Surrendered: quota.Whole(30)})
	d.elect()
	wantPool := func(reason string, after time.Duration, want quota.Tokens) {
		t.Helper()
		var have quota.Tokens
		for _, b := range (chargedKeys{d.term, d.l, d.at() + quota.MicrosOf(after)}).View(shop).Buckets {
			if b.Region == "" {
				have = b.Level
			}
		}
		if have != want {
			t.Errorf("%s: the pool may pay %v, want %v", reason, have, want)
		}
	}
	for _, region := range []string{"ap", "us", "eu"} {
		wantPool("before "+region+" has stored an answer", 0, 0)
		d.sync(region)
		d.sync(region)
	}
	wantPool("the share sleeps for certain", 0, quota.Whole(40))
	timing := quota.DefaultTiming()
	wantPool("it may wake before a payment expires", timing.Sure(timing.WakeAfter)-time.Second, 0)
}

func TestAKeyWithChargesIsForgottenOnceItHasRefilled(t *testing.T) {
	d := newChargeDesk(t, tenAMinute)
	d.charge("ap")
	d.charge("ap")
	d.wantSent("a page", "us", "paid")
	for second := range 300 {
		if second < 59 && d.term.schedule.entries[shop] == nil {
			t.Fatalf("the payers are forgotten after %d s", second)
		}
		d.now += quota.Second
		for _, region := range []string{"ap", "eu", "us"} {
			d.sync(region, applies(d.sync(region).Assignments))
		}
		d.round()
	}
	if entries := len(d.term.schedule.entries); entries > 0 || d.l.Len() > 0 {
		t.Errorf("%d entries and %d accounts remain", entries, d.l.Len())
	}
}

func TestOnlyAPatientFirstVisitGetsNoLease(t *testing.T) {
	visit, refused := firstLogin, secondLogin
	visit.Patient = true
	refused.Patient = true
	newLoginDesk(t).wantPlanned("patient callers of an hourly limit", "login", visit, 5, 5)

	d := newDesk(t, []quota.Source{{Name: "shop.yaml", Text: `
domain: shop
descriptors:
  - {key: login, rate_limit: {unit: minute, requests_per_unit: 5}}
  - {key: user, rate_limit: {unit: minute, requests_per_unit: 5}}
`}}, "ap", "eu", "us")
	d.wait(time.Second)
	d.wantPlanned("patient callers", "login", visit, 5, 0)
	d.wantPlanned("hasty callers", "login", firstLogin, 5, 5)
	d.wantPlanned("patient callers who wait", "login", refused, 5, 5)

	visit.Key = shop
	d.sync("eu", uses(visit))
	d.sync("us", uses(visit))
	if d.term.schedule.entries[shop] == nil {
		t.Error("a client who returns is not planned")
	}
}

func TestAnEmptiedShareGetsNoCharge(t *testing.T) {
	d := newChargeDesk(t, tenAMinute)
	d.sync("us", uses(patientUse(0, d.now)))
	d.charge("ap", costing(2))
	d.wantSent("us is nearer, but empty", "eu")
}

func TestARepeatedReadingIsNoSecondVisit(t *testing.T) {
	rate := quota.Rate{Tokens: quota.Token, Per: quota.Second}
	limit := quota.Limit{Capacity: quota.Capacity{Rate: rate, Burst: 10 * quota.Token}}
	for _, tt := range []struct {
		reason        string
		region        string
		first, second quota.Micros // the times of the readings
		want          bool
	}{
		{"a request that was observed late", "eu", 7, 7, true},
		{"a later request", "eu", 7, 8, false},
		{"another region", "us", 7, 7, false},
		{"readings without a time", "eu", 0, 0, false},
	} {
		var v visits
		u := quota.Usage{Key: "k", Admitted: quota.Token, Burst: 3 * quota.Token, Patient: true, At: tt.first}
		if !v.absorb(quota.Second, "eu", u, limit) {
			t.Fatalf("%s: the first report is no visit", tt.reason)
		}
		u.At = tt.second
		if have := v.absorb(quota.Second+1, tt.region, u, limit); have != tt.want {
			t.Errorf("%s: absorbed %t, want %t", tt.reason, have, tt.want)
		}
	}
}

func TestVisitsAreBounded(t *testing.T) {
	var v visits
	const keyBytes = 4096
	rate := quota.Rate{Tokens: quota.Whole(10), Per: quota.Second}
	limit := quota.Limit{Capacity: quota.Capacity{Rate: rate, Burst: quota.Whole(10)}}
	u := patientUse(0, 1)
	for i := range 4 * maxVisitBytes / keyBytes {
		u.Key = quota.Key(fmt.Sprintf("%*d", keyBytes, i))
		v.absorb(quota.Second, "eu", u, limit)
	}
	_, hasLast := v.find(u.Key)
	if n := len(v.young) + len(v.old); n*keyBytes > 2*maxVisitBytes || !hasLast {
		t.Errorf("have %d visits, and the last one: %v", n, hasLast)
	}
}

func TestAnOlderReportNeverOverwritesANewerLevel(t *testing.T) {
	for source, empty := range map[string]func(*chargeDesk){
		"a charge": func(d *chargeDesk) { d.charge("us") },
		"a patient report": func(d *chargeDesk) {
			u := patientUse(0, d.now)
			u.Refused = quota.Token
			d.sync("us", uses(u))
		},
		"a hasty report": func(d *chargeDesk) {
			u := patientUse(0, d.now)
			u.Patient = false
			d.sync("us", uses(u))
		},
	} {
		d := newChargeDesk(t, tenAMinute)
		empty(d)
		guess := &d.term.schedule.entries[shop].demand("us").bucket
		d.sync("us", by("us-2"), uses(patientUse(2, d.now-quota.Second)))
		if guess.level != 0 {
			t.Errorf("after %s: an older report sets the level to %v", source, guess.level)
		}
		d.sync("us", by("us-2"), uses(patientUse(1, d.now+1)))
		if guess.level != quota.Token {
			t.Errorf("after %s: a newer report leaves the level at %v", source, guess.level)
		}
	}
}
