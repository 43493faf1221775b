package ledger

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func windowDocument(n int, unit string, standing float64) string {
	return fmt.Sprintf(`domain: api
descriptors:
  - key: user
    rate_limit:
      requests_per_unit: %d
      unit: %s
      quota: {standing_share: %g, algorithm: fixed_window}
`, n, unit, standing)
}

// bobs is bob's window that begins after n minutes of Unix time.
func bobs(n int) quota.Key { return quota.Key(fmt.Sprintf("api|user=bob##%d+60", 60*n)) }

const minute = 60 * quota.Second

// windowed is found with 100 requests a minute, in windows: standing shares of 10.
func windowed(t testing.TB) *driver {
	d := found(t)
	d.must(SetRules{Sources: documents[5]})
	for _, r := range []string{"ap", "eu", "us"} {
		d.adopt(r)
	}
	return d
}

func (d *driver) inWindow(region string, k quota.Key, burst, credit quota.Tokens) Assign {
	a := Assign{
		Region: region, Session: d.session(region), Key: k, Credit: credit,
		Lease: quota.Capacity{Rate: quota.Rate{Per: minute}, Burst: burst},
	}
	if acct := d.Account(k); acct != nil {
		if h, ok := acct.Holding(region); ok {
			a.Prev = h.Epoch
		}
	}
	return a
}

func (d *driver) confirmed(region string, k quota.Key, surrendered quota.Tokens) {
	d.Helper()
	h, _ := d.Account(k).Holding(region)
	d.must(Confirm{Region: region, Session: d.session(region), Key: k, Epoch: h.Epoch, Surrendered: surrendered})
}

func TestAWindowIsNeverRefilled(t *testing.T) {
	const tok = quota.Token
	d := windowed(t)
	k := bobs(7)
	d.must(d.inWindow("us", k, 50*tok, 40*tok))
	d.confirmed("us", k, 0)
	d.now += 30 * quota.Second
	if have := d.Account(k).Level(d.Clock()); have != 30*tok {
		t.Errorf("after half a minute the pool has %v, want 30", have)
	}
	d.must(EndSession{Region: "us", Session: d.session("us")})
	d.now += 30 * quota.Second
	if have := d.Account(k).Level(d.Clock()); have != 30*tok {
		t.Errorf("after the end of the session the pool has %v, want 30: what it held counts as spent", have)
	}
	if err := d.do(d.inWindow("eu", k, 41*tok, 31*tok)); !errors.Is(err, ErrNoRoom) {
		t.Errorf("more than there is left: have %v, want %v", err, ErrNoRoom)
	}
	d.must(d.inWindow("eu", bobs(8), 80*tok, 70*tok)) // the next window has all of it
	if err := d.do(Assign{Region: "eu", Session: d.session("eu"), Key: bobs(9), Lease: perSecond(50).In(minute)}); !errors.Is(err, ErrNoRoom) {
		t.Errorf("a lease with a rate: have %v, want %v", err, ErrNoRoom)
	}
}

// An account that is dropped while its window runs would come back full.
func TestAWindowsAccountIsKeptUntilNobodyIsInIt(t *testing.T) {
	const tok = quota.Token
	d := windowed(t)
	k := bobs(7)
	d.must(d.inWindow("us", k, 50*tok, 40*tok))
	d.confirmed("us", k, 0)
	d.must(EndSession{Region: "us", Session: d.session("us")})
	d.now += minute + minMargin
	if err := d.do(Drop{Key: k}); !errors.Is(err, ErrNotIdle) {
		t.Errorf("drop %v before the end of the margin: have %v, want %v", d.Account(k).Left(d.Clock()).Duration(), err, ErrNotIdle)
	}
	d.now += 2 * quota.Second
	d.must(Drop{Key: k})
	if d.Account(k) != nil {
		t.Error("the account is still there")
	}
}

func TestWindowSpan(t *testing.T) {
	for _, tt := range []struct {
		reason       string
		length, want quota.Micros
	}{
		{"a short window has the least margin", minute, 61*quota.Second + quota.Second/5 + 600*quota.Second},
		{"half an hour its own length", 1800 * quota.Second, 3636 * quota.Second},
		{"a day the most", 86400 * quota.Second, 86400*quota.Second + 1728*quota.Second + 3600*quota.Second},
	} {
		if have := windowSpan(tt.length); have != tt.want {
			t.Errorf("%s: have %v, want %v", tt.reason, have.Duration(), tt.want.Duration())
		}
	}
}

func TestBeginsAfter(t *testing.T) {
	const day = 86400 * quota.Second
	for _, tt := range []struct {
		reason    string
		per, want quota.Micros
	}{
		{"a minute, and what clocks differ by on both sides of it", minute, 61*quota.Second + quota.Second/5 + 120*quota.Second},
		{"more than the longest month in which clocks are put back", 30 * day, (31*day + 26*3600*quota.Second + 21600*quota.Second) * 51 / 50},
		{"more than the longest year", 365 * day, 366*day + 26*3600*quota.Second},
	} {
		if have := beginsAfter(tt.per); have < tt.want || tt.per == minute && have != tt.want {
			t.Errorf("%s: have %v, want %v", tt.reason, have.Duration(), tt.want.Duration())
		}
	}
}

// Tokens of a window are spent once. So a region can give up those of its standing share, and it has none after its session
// either. What another region holds stays its own.
func TestWhatARegionHasOfAWindowOutlivesItsSession(t *testing.T) {
	const tok = quota.Token
	d := windowed(t)
	k := bobs(7)
	d.must(d.inWindow("us", k, 50*tok, 40*tok))
	d.confirmed("us", k, 0)
	d.must(d.inWindow("eu", k, 2*tok, 0))
	d.confirmed("eu", k, 8*tok)
	for _, r := range []string{"eu", "us"} {
		d.must(EndSession{Region: r, Session: d.session(r)})
		d.must(OpenSession{Region: r, Incarnation: r + "-1"})
	}
	a := d.Account(k)
	if us, eu, left := a.Reserved("us").Burst, a.Reserved("eu").Burst, a.Level(d.Clock()); us != 50*tok || eu != 2*tok || left != 38*tok {
		t.Errorf("us has %v, eu %v and the pool %v; want 50, 2 and 38", us, eu, left)
	}
	d.must(d.inWindow("us", k, 0, 0))
	d.confirmed("us", k, 50*tok)
	if left := a.Level(d.Clock()); left != 88*tok {
		t.Errorf("when us has given back all it had, the pool has %v, want 88", left)
	}
}

// Where standing shares shrink, the windows that run may have spent them, and those
// that begin later have not.
func TestWindowsOpenWithoutTheTokensOfShrunkShares(t *testing.T) {
	const tok = quota.Token
	d := windowed(t)
	d.must(SetRules{Sources: documents[6]}) // standing 0.1: shares of 3
	for _, r := range []string{"ap", "eu", "us"} {
		d.adopt(r)
	}
	d.must(d.inWindow("us", bobs(7), 4*tok, 0))
	if have := d.Account(bobs(7)).Level(d.Clock()); have != 70*tok {
		t.Errorf("a window that may have begun before: have %v, want 70", have)
	}
	restored, err := Restore(d.Snapshot())
	if err != nil {
		t.Fatal(err)
	}
	d.Ledger = restored
	d.now += beginsAfter(minute) - quota.Second
	d.must(d.inWindow("us", bobs(8), 4*tok, 0))
	if have := d.Account(bobs(8)).Level(d.Clock()); have != 70*tok {
		t.Errorf("a window that may just have: have %v, want 70", have)
	}
	d.now += quota.Second
	d.must(d.inWindow("us", bobs(9), 4*tok, 0))
	if have := d.Account(bobs(9)).Level(d.Clock()); have != 90*tok {
		t.Errorf("a window that has not: have %v, want 91, less what is reserved for the lease", have)
	}
}

// An edit of the unit begins to count anew: the old windows are nobody's any more.
func TestAnEditOfTheWindowsBeginsANewCount(t *testing.T) {
	d := windowed(t)
	d.must(d.inWindow("us", bobs(60), 50*quota.Token, 0))
	d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: windowDocument(100, "hour", 0.3)}}})
	if !d.Account(bobs(60)).Orphaned() {
		t.Error("the minute is still counted")
	}
	bob := []rules.Entry{{Key: "user", Value: "bob"}}
	rule := d.Current().Rules().Match("api", bob)
	hour := rule.WindowKey("api", bob, 0, rule.Limits[0].WindowAt(3600*quota.Second))
	if d.Opening(hour) == nil || d.Opening(bobs(61)) != nil {
		t.Error("hours should be counted, and minutes should not")
	}
	if err := d.do(Assign{Region: "eu", Session: d.session("eu"), Key: bobs(61), Lease: quota.Capacity{Rate: quota.Rate{Per: minute}}}); !errors.Is(err, ErrNoRule) {
		t.Errorf("have %v, want %v", err, ErrNoRule)
	}
}

// An edit that takes no share away does not prolong the wait for full windows.
func TestWindowsAreFullInTimeThoughOtherRulesChange(t *testing.T) {
	d := windowed(t)
	d.must(SetRules{Sources: documents[6]}) // standing 0.1: shares of 3
	for _, r := range []string{"ap", "eu", "us"} {
		d.adopt(r)
	}
	d.now += beginsAfter(minute) / 2
	d.must(SetRules{Sources: append(documents[6][:1:1], quota.Source{Name: "b.yaml", Text: "domain: b\ndescriptors: []\n"})})
	d.adopt("us")
	d.now += beginsAfter(minute) / 2
	d.must()
	if have := d.Opening(bobs(9)).Level(d.Clock()); have != 91*quota.Token {
		t.Errorf("have %v, want 91", have)
	}
}

// Whatever was edited before a window and in it, regions that spend their standing shares at once, and then all of the pool, get no more
// than its highest limit.
func TestAWindowAfterSeveralEdits(t *testing.T) {
	const tok = quota.Token
	type edit struct {
		limit int
		share float64
	}
	for _, tt := range []struct{ before, during []edit }{
		{[]edit{{100, .3}}, []edit{{10, .3}, {100, .3}}},
		{[]edit{{1000, .3}, {100, .3}}, []edit{{10, .3}, {100, .3}}},
		{[]edit{{1000, .1}, {100, .1}}, []edit{{10, .1}, {100, .1}}},
		{[]edit{{1000, .1}, {100, .9}}, []edit{{99, .1}}},
	} {
		for _, opened := range []bool{false, true} {
			d, k := found(t), bobs(7)
			set := func(e edit) {
				d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: windowDocument(e.limit, "minute", e.share)}}})
			}
			for _, e := range tt.before {
				set(e)
				d.adoptAll()
			}
			d.now += 65 * quota.Second // a new window begins
			spent := quota.Tokens(0)
			for _, r := range []string{"ap", "eu", "us"} {
				spent += d.Opening(k).Share(r).Burst
			}
			if opened {
				d.must(d.inWindow("us", k, d.Opening(k).Share("us").Burst+tok, tok))
				d.confirmed("us", k, 0)
				spent += tok
			}
			for i, e := range tt.during {
				if set(e); i < len(tt.during)-1 {
					d.adoptAll()
				}
			}
			a := d.Account(k)
			if a == nil {
				a = d.Opening(k)
			}
			if got := spent + a.Level(d.Clock()); got > 100*tok {
				t.Errorf("after %v, and then %v in the window: %v of 100", tt.before, tt.during, got)
			}
		}
	}
}

// The memory of unseen keys must hold for a window that began at any moment. It never allows more than the highest limit since then
// less the largest shares, and after one lowering exactly that.
func TestMemoryAfterAnyEdits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		edit := func() *split {
			s := &split{}
			s.Limit.Burst = rapid.SampledFrom([]quota.Tokens{10, 30, 100, 300, 1000, 3000, 10_000}).Draw(t, "limit")
			s.Sum.Burst = s.Limit.Burst / rapid.SampledFrom([]quota.Tokens{10, 3}).Draw(t, "share")
			return s
		}
		a := &Account{unseen: "all", split: edit(), keepFor: 1}
		a.Least = a.split.Sum.Burst
		a.beginWindow()
		history, lowered := []*split{a.split}, 0
		for range rapid.IntRange(1, 12).Draw(t, "edits") {
			next := edit()
			if next.Limit.Burst < a.split.Limit.Burst {
				lowered++
			}
			a.adoptWindow(splitChange{was: a.split, next: next}, a.split.Sum.Burst)
			history = append(history, next)
			most, limit, shares := quota.MaxTokens, quota.Tokens(0), quota.Tokens(0)
			for _, s := range slices.Backward(history) {
				limit, shares = max(limit, s.Limit.Burst), max(shares, s.Sum.Burst)
				most = min(most, limit-shares)
			}
			if a.Whole > most || lowered < 2 && a.Whole < most {
				t.Fatalf("the pool has %d after %d edits, want %d", a.Whole, len(history)-1, most)
			}
		}
	})
}

// A customer had leases when the shares grew, and then pauses. His regions give the leases back, and have all of the larger shares. So the next edit
// costs him nothing.
func TestLeasesAreReleasedAfterSharesHaveGrown(t *testing.T) {
	const tok = quota.Token
	for _, e := range []struct {
		limit int
		share float64
	}{{1000, .5}, {1000, .9}, {10_000, .1}} {
		d, k := found(t), bobs(7)
		set := func(limit int, share float64) {
			d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: windowDocument(limit, "minute", share)}}})
			d.adoptAll()
		}
		set(1000, .1)
		d.now += 300 * quota.Second
		all := []string{"ap", "eu", "us"}
		for _, r := range all {
			d.must(d.inWindow(r, k, d.Opening(k).Share(r).Burst+tok, tok))
			d.confirmed(r, k, 0)
		}
		set(e.limit, e.share)
		for _, r := range all {
			a := d.Account(k)
			release := d.inWindow(r, k, a.Share(r).Burst, min(a.Level(d.now), a.Share(r).Burst-a.Reserved(r).Burst))
			release.Release = true
			d.must(release)
			d.confirmed(r, k, 0)
		}
		had := d.Account(k).Level(d.now)
		if set(e.limit+1, e.share); d.Account(k).Level(d.now) < had {
			t.Errorf("%v: the pool had %v, and has %v after the next edit", e, had, d.Account(k).Level(d.now))
		}
	}
}
