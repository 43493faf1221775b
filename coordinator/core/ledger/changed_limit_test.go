package ledger

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// Who pays for more gets more now, and once.
func TestARaisedLimit(t *testing.T) {
	const tok = quota.Token
	for _, document := range []func(n int) string{
		func(n int) string { return document(n, "day", 0) },
		func(n int) string { return fixedDocument(n) },
	} {
		d := found(t)
		set := func(n int) {
			d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(n)}}})
			for _, r := range []string{"ap", "eu", "us"} {
				d.adopt(r)
			}
		}
		set(100)
		bob := userKey(t, "bob")
		if strings.Contains(document(1), "fixed_window") {
			bob += "##86400+86400"
		}
		per := d.Opening(bob).Limit().Rate.Per
		lease := func(tokens quota.Tokens, credit quota.Tokens) {
			a := Assign{Region: "us", Session: d.session("us"), Key: bob, Lease: quota.Capacity{Burst: tokens, Rate: quota.Rate{Per: per}}, Credit: credit}
			if acct := d.Account(bob); acct != nil {
				h, _ := acct.Holding("us")
				a.Prev = h.Epoch
			}
			d.must(a, Confirm{Region: "us", Session: a.Session, Key: bob, Epoch: d.Region("us").Session.Epochs + 1})
		}
		lease(100*tok, d.Opening(bob).Level(d.Clock())) // and spends them
		for _, c := range []struct {
			limit int
			level quota.Tokens
		}{{150, 50 * tok}, {120, 20 * tok}, {150, 50 * tok}, {160, 60 * tok}} {
			set(c.limit)
			if have := d.Account(bob).Level(d.Clock()); have < c.level || have > c.level+tok/100 {
				t.Errorf("%s: the pool with a limit of %d: have %v, want %v", bob, c.limit, have, c.level)
			}
		}
		if restored, err := Restore(d.Snapshot()); err != nil || restored.Hash() != d.Hash() {
			t.Errorf("restored: %v", err)
		}
	}
}

func fixedDocument(n int) string {
	return strings.Replace(document(n, "day", 0), "quota: {", "quota: {algorithm: fixed_window, ", 1)
}

// While a region decides by the old rules the old limit counts. Then what is left of it is
// left of the new one: nobody is denied a small limit who has hardly used the large one.
func TestALoweredLimit(t *testing.T) {
	const tok = quota.Token
	d := found(t)
	bob, eve := userKey(t, "bob"), userKey(t, "eve")
	level := func(k quota.Key) quota.Tokens {
		a := d.Account(k)
		if a == nil {
			a = d.Opening(k)
		}
		return a.Level(d.Clock())
	}
	d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(100, "day", 0.1)}}})
	for _, r := range []string{"ap", "eu", "us"} {
		d.adopt(r)
	}
	lease := func(tokens int64) Assign {
		a := d.assignment("us", tokens, 0)
		a.Lease.Rate.Per = 86400 * quota.Second
		return a
	}
	d.must(lease(40), d.confirmation2("us"))
	d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(10, "day", 0.1)}}})
	d.adopt("ap")
	if have := level(bob); have != 54*tok {
		t.Errorf("bob's pool while two regions have the old rules: have %v, want 54", have)
	}
	d.adopt("us")
	d.must(EndSession{Region: "eu", Session: d.session("eu")}) // which nobody waits for
	if have, want := level(eve), 10*tok; have != want {
		t.Errorf("the pool of somebody new: have %v, want %v, as eu counts with its part of the new limit", have, want)
	}
	if old, now := d.OldShare(d.Opening(eve), "eu").Burst, d.Opening(eve).Share("eu").Burst; old < 2*tok || now >= tok || !d.OldShare(d.Opening(eve), "us").IsZero() {
		t.Errorf("eu may use its share of the old limit: have %v, and %v of the new one", old, now)
	}
	if err := d.do(lease(41)); !errors.Is(err, ErrNoRoom) {
		t.Errorf("growing from an overdrawn pool: have %v, want %v", err, ErrNoRoom)
	}
	d.must(lease(2)) // shrinking always goes
	d.must(d.confirmation("us", 38*tok))
	if have := level(bob); have != 8*tok {
		t.Errorf("bob's pool when us has given back the rest: have %v, want 8", have)
	}
	d.must(OpenSession{Region: "eu", Incarnation: "eu-2"})
	if have := d.Opening(eve).Limit().Burst; have != 10*tok {
		t.Errorf("a region that returns with the old rules: have the limit %v, want 10", have)
	}
	restored, err := Restore(d.Snapshot())
	if err != nil || restored.Hash() != d.Hash() {
		t.Errorf("restored: %v", err)
	}
}

// A region that is away holds its share of the old limit. The others go on to adopt new rules, however the limit changes.
func TestLimitsChangeWhileARegionIsAway(t *testing.T) {
	for _, document := range []func(n int) string{
		func(n int) string { return document(n, "minute", 0.9) },
		func(n int) string {
			return strings.Replace(document(n, "minute", 0.1), "quota: {", "quota: {algorithm: fixed_window, ", 1)
		},
		func(n int) string {
			return strings.Replace(document(n, "minute", 0.9), "quota: {", "quota: {algorithm: sliding_window_log, ", 1)
		},
	} {
		d := found(t)
		d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(1000)}}})
		for _, r := range []string{"ap", "eu", "us"} {
			d.adopt(r)
		}
		d.must(EndSession{Region: "eu", Session: d.session("eu")})
		for _, n := range []int{100, 120, 10, 500, 999, 1, 3000, 50, 60} {
			d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(n)}}})
			d.adopt("ap")
			d.adopt("us")
		}
		d.must(OpenSession{Region: "eu", Incarnation: "eu-1"})
		d.adopt("eu")
		for rule, i := range d.Current().allLimits {
			if pool := d.Opening(rule.Sample(i)).Pool(); pool.Burst < 0 || pool.Rate.Tokens < 0 {
				t.Errorf("when the region is back, the pool of %s is %v", rule.ID, pool)
			}
		}
	}
}

// A limit that is raised and lowered, or lowered and raised, leaves what a customer has as it was.
func TestALimitThatIsChangedForAMoment(t *testing.T) {
	const tok = quota.Token
	for _, c := range []struct {
		name  string
		other int
	}{{"raised", 200}, {"lowered", 10}} {
		d := found(t)
		set := func(n int) {
			d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: leased(document(n, "day", 0))}}})
			for _, r := range []string{"ap", "eu", "us"} {
				d.adopt(r)
			}
		}
		lease := func(k quota.Key, burst, credit quota.Tokens, release bool) {
			a := Assign{Region: "us", Session: d.session("us"), Key: k, Lease: quota.Capacity{Burst: burst, Rate: quota.Rate{Per: 86400 * quota.Second}}, Credit: credit, Release: release}
			if acct := d.Account(k); acct != nil {
				h, _ := acct.Holding("us")
				a.Prev = h.Epoch
			}
			d.must(a, Confirm{Region: "us", Session: a.Session, Key: k, Epoch: d.Region("us").Session.Epochs + 1})
		}
		set(100)
		bob, eve := userKey(t, "bob"), userKey(t, "eve")
		lease(bob, 90*tok, 90*tok, false) // and spends them
		lease(bob, 0, 0, true)
		had := d.Account(bob).Level(d.Clock())
		set(c.other)
		lease(eve, 1*tok, 0, false)
		set(100)
		if have := d.Account(bob).Level(d.Clock()); have > had+tok/100 || c.other > 100 && have < had {
			t.Errorf("%s for a moment: have %v, want %v as before", c.name, have, had)
		}
		if have := d.Account(eve).Level(d.Clock()); c.other < 100 && have > 10*tok+tok/100 {
			t.Errorf("%s for a moment: a key that is new then has %v", c.name, have)
		}
	}
}

// If the others need a larger part than a region that is away leaves them, they could not adopt the edit, and no later one
// either. So it is refused.
func TestAnEditThatNeedsTheShareOfARegionThatIsAway(t *testing.T) {
	weighted := func(weights string) SetRules {
		text := strings.Replace(document(100, "minute", 0.9), "quota: {", "quota: {weights: "+weights+", ", 1)
		return SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: text}}}
	}
	d := found(t)
	d.must(weighted("{ap: 1, eu: 1, us: 1}"))
	for _, r := range []string{"ap", "eu", "us"} {
		d.adopt(r)
	}
	d.must(MarkSilent{Region: "eu", Session: d.session("eu"), Silent: true})
	before := d.Hash()
	for _, op := range []Op{weighted("{ap: 4, eu: 1, us: 4}"), DrainRegion{Region: "eu"}, AddRegion{Region: "eu", Weight: 0}} {
		if err := d.do(op); !errors.Is(err, ErrAway) {
			t.Errorf("%T: have %v, want %v", op, err, ErrAway)
		}
	}
	if d.must(); len(d.Regions()) != 3 || d.Current().Version != 3 || before == d.Hash() { // the hash has the index
		t.Error("a refused edit has changed something")
	}
	d.must(weighted("{ap: 2, eu: 1, us: 1}")) // 10 % of the limit are no share
	d.adopt("us")
	d.adopt("ap")
	d.must(RemoveRegion{Region: "eu", Force: true}, EndSession{Region: "eu", Session: d.session("eu")}, AddRegion{Region: "sa", Weight: 1})
}

// An edit that was a mistake is taken back while a region is away, and costs customers nothing.
func TestALimitIsChangedAndChangedBackWhileARegionIsAway(t *testing.T) {
	for _, of := range []func(n int) string{func(n int) string { return document(n, "day", 0.9) }, func(n int) string {
		return strings.Replace(document(n, "day", 0.9), "quota: {", "quota: {algorithm: fixed_window, ", 1)
	}} {
		d := found(t)
		set := func(n int) {
			d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: of(n)}}})
			for _, r := range []string{"ap", "eu", "us"} {
				if d.Region(r).Session != nil {
					d.adopt(r)
				}
			}
		}
		set(1000)
		bob := userKey(t, "bob")
		if strings.Contains(of(1), "fixed_window") {
			bob += "##86400+86400"
		}
		d.must(EndSession{Region: "eu", Session: d.session("eu")})
		before := d.Opening(bob).Level(d.Clock())
		for range 3 {
			set(100)
			set(1000)
			if have := d.Opening(bob).Level(d.Clock()); have < 0 || have > before {
				t.Errorf("%s: the pool has %v, and had %v", bob, have, before)
			}
		}
	}
}

// A region is away while a limit of 100 is lowered, and goes on with its share of 30. If the limit is raised again, the region
// may just have spent these 30 tokens, even if it is back by then.
func TestARaisedLimitDoesNotBringAnOldShareAgain(t *testing.T) {
	back := OpenSession{Region: "eu", Incarnation: "eu-1"}
	for reason, meanwhile := range map[string]func(d *driver){
		"still away":               func(*driver) {},
		"back, with a small lease": func(d *driver) { d.must(back); d.must(d.assignment("eu", 3, 0), d.confirmation2("eu")) },
		"back, with the new rules": func(d *driver) { d.must(back); d.adopt("eu") },
	} {
		limit := func(n int) []quota.Source {
			return []quota.Source{{Name: "api.yaml", Text: document(n, "second", 0.9)}}
		}
		d := foundWith(t, limit(100))
		d.must(EndSession{Region: "eu", Session: d.session("eu")}, SetRules{Sources: limit(10)})
		d.adopt("ap")
		d.adopt("us")
		d.now += 3600 * quota.Second
		d.must(d.assignment("us", 3, 0), d.confirmation2("us"))
		meanwhile(d)
		d.must(SetRules{Sources: limit(100)})
		for _, a := range []*Account{d.Account(userKey(t, "bob")), d.Opening(userKey(t, "eve"))} {
			if have, want := a.Level(d.Clock()), quota.Whole(100-30-3-3); have != want {
				t.Errorf("%s: the pool of %s has %v, want %v", reason, a.Key, have, want)
			}
		}
	}
}

// A lowered limit can make a pool full. Only the account knows what was spent of the higher one, so it stays until
// that would be refilled. An account that is opened later need not stay.
func TestAnAccountOutlivesItsHigherLimit(t *testing.T) {
	burst := func(n string) []quota.Source {
		return []quota.Source{{Name: "api.yaml", Text: strings.Replace(document(1, "second", 0), "quota: {", "quota: {burst: "+n+", ", 1)}}
	}
	d, drop := foundWith(t, burst("10")), Drop{Key: userKey(t, "bob")}
	spend := func(n uint64) {
		lease := d.assignment("us", 0, quota.Whole(n))
		lease.Lease.Burst = quota.Whole(n)
		d.must(lease, d.confirmation2("us"))
		release := d.assignment("us", 0, 0)
		release.Release = true
		d.must(release, d.confirmation2("us"))
	}
	d.must(SetRules{Sources: burst("1000")})
	d.adoptAll()
	spend(1000)
	d.must(SetRules{Sources: burst("10")})
	d.adoptAll()
	d.now += 900 * quota.Second
	if err := d.do(drop); !errors.Is(err, ErrNotIdle) {
		t.Errorf("have %v, want %v", err, ErrNotIdle)
	}
	d.now += 200 * quota.Second
	d.must(drop)

	d = foundWith(t, burst("1000"))
	d.must(SetRules{Sources: burst("10")})
	d.adoptAll()
	spend(1)
	d.now += 2 * quota.Second
	d.must(drop)
}

// Two rules whose weights change places: each region would wait for the other.
func TestRegionsDoNotWaitForEachOther(t *testing.T) {
	of := func(first, second string) SetRules {
		return SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(`domain: api
descriptors:
  - {key: user, rate_limit: {unit: minute, requests_per_unit: 100, quota: {weights: {%s}}}}
  - {key: team, rate_limit: {unit: minute, requests_per_unit: 100, quota: {weights: {%s}}}}
`, first, second)}}}
	}
	d := found(t)
	adopt := func(rs ...string) {
		for _, r := range rs {
			d.adopt(r)
		}
	}
	d.must(of("ap: 1, eu: 4, us: 1", "ap: 1, eu: 1, us: 4"))
	adopt("ap", "eu", "us")
	if err := d.do(of("ap: 1, eu: 1, us: 4", "ap: 1, eu: 4, us: 1")); !errors.Is(err, ErrCircle) {
		t.Errorf("have %v, want %v", err, ErrCircle)
	}
	d.must(of("ap: 1, eu: 1, us: 4", "ap: 1, eu: 1, us: 4"))
	adopt("eu", "us", "ap")
}

// leased keeps the daily limit of a document from being a budget, of which regions get no leases.
func leased(document string) string {
	return strings.Replace(document, "quota: {", "quota: {on_disconnect: hold, ", 1)
}
