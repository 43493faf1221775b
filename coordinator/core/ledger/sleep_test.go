package ledger

import (
	"errors"
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// thirds returns three regions with standing shares of 30 of 100 a second each. The pool of
// a new key has 10.
func thirds(t *testing.T) *driver { return foundWith(t, documents[8]) }

// hold makes the region confirm a lease with what it takes from the pool and gives back.
func (d *driver) hold(region string, tokens int64, credit, surrendered quota.Tokens) {
	d.Helper()
	d.must(d.assignment(region, tokens, credit))
	d.must(d.confirmation(region, surrendered))
}

func (d *driver) releasing(region string) Assign {
	a := d.assignment(region, 0, 0)
	a.Release = true
	return a
}

func (d *driver) end(region string) {
	d.Helper()
	d.must(EndSession{Region: region, Session: d.session(region)})
}

// bob returns the account of bob, as it is or as it would open.
func (d *driver) bob() *Account {
	if a := d.Account(userKey(d, "bob")); a != nil {
		return a
	}
	return d.Opening(userKey(d, "bob"))
}

func capacity(rate, burst int64) quota.Capacity {
	return quota.Capacity{Rate: perSecond(rate).Rate, Burst: quota.Tokens(burst) * quota.Token}
}

// A region is counted with the most that it may be using.
func TestWhatIsCountedForARegion(t *testing.T) {
	for _, tt := range []struct {
		reason string
		do     func(d *driver)
		want   quota.Capacity
	}{
		{"its share without a lease", func(*driver) {}, perSecond(30)},
		{"its share until it confirms that it sleeps", func(d *driver) { d.must(d.assignment("us", 5, 0)) }, perSecond(30)},
		{"a larger first lease from the start", func(d *driver) { d.must(d.assignment("us", 40, 0)) }, perSecond(40)},
		{"a lease below the share", func(d *driver) { d.hold("us", 5, 0, 0) }, perSecond(5)},
		{"down to nothing", func(d *driver) { d.hold("us", 0, 0, 0) }, perSecond(0)},
		{"the old lease while it shrinks", func(d *driver) {
			d.hold("us", 20, 0, 0)
			d.must(d.assignment("us", 5, 0))
		}, perSecond(20)},
		{"the new lease while it grows", func(d *driver) {
			d.hold("us", 5, 0, 0)
			d.must(d.assignment("us", 20, 0))
		}, perSecond(20)},
		{"the larger in each dimension", func(d *driver) {
			a := d.assignment("us", 0, 0)
			a.Lease = capacity(2, 20)
			d.must(a, d.confirmation2("us"))
			a = d.assignment("us", 0, 0)
			a.Lease = capacity(15, 7)
			d.must(a)
		}, capacity(15, 20)},
		{"its share while a smaller lease is released", func(d *driver) {
			d.hold("us", 5, 0, 0)
			d.must(d.releasing("us"))
		}, perSecond(30)},
		{"its share that grows while a smaller lease is released", func(d *driver) {
			d.hold("us", 5, 0, 0)
			d.must(d.releasing("us"), SetRules{Sources: documents[3]})
			d.must(Offer{Region: "us", Version: d.Current().Version})
		}, perSecond(40)},
		{"a larger lease while that is released", func(d *driver) {
			d.hold("us", 40, 0, 0)
			d.must(d.releasing("us"))
		}, perSecond(40)},
		{"its share after a release", func(d *driver) {
			d.hold("us", 5, 0, 0)
			d.must(d.releasing("us"), d.confirmation2("us"))
		}, perSecond(30)},
		{"its share after the end of the session", func(d *driver) {
			d.hold("us", 0, 0, 0)
			d.end("us")
		}, perSecond(30)},
		{"nothing in flight after the end of the session", func(d *driver) {
			d.must(d.assignment("us", 40, 0))
			d.end("us")
		}, perSecond(30)},
		{"its share in the next session", func(d *driver) {
			d.hold("us", 0, 0, 0)
			d.end("us")
			d.must(OpenSession{Region: "us", Incarnation: "us-1"})
		}, perSecond(30)},
	} {
		d := thirds(t)
		tt.do(d)
		a := d.bob()
		if have := a.Reserved("us"); have != tt.want {
			t.Errorf("%s: have %v, want %v", tt.reason, have, tt.want)
		}
		if have, want := a.Pool(), a.Limit().Sub(perSecond(60)).Sub(tt.want); have != want {
			t.Errorf("%s: the pool is %v, want %v", tt.reason, have, want)
		}
	}
}

// What a region does not use serves another one, with the tokens that were in it. The share
// wakes when there is room for it again.
func TestASleepingShareServesOthers(t *testing.T) {
	const tok = quota.Token
	d := thirds(t)
	if err := d.do(d.assignment("eu", 41, 0)); !errors.Is(err, ErrNoRoom) {
		t.Errorf("eu grows by more than the pool: have %v, want %v", err, ErrNoRoom)
	}
	d.hold("us", 5, 0, 25*tok)
	d.hold("eu", 65, 35*tok, 0)
	if a := d.bob(); a.Pool() != perSecond(0) || a.Level(d.Clock()) != 0 {
		t.Errorf("the pool is %v with %v, want nothing", a.Pool(), a.Level(d.Clock()))
	}
	if err := d.do(d.releasing("us")); !errors.Is(err, ErrNoRoom) {
		t.Errorf("waking a share that eu uses: have %v, want %v", err, ErrNoRoom)
	}
	d.hold("eu", 40, 0, 20*tok)
	wake := d.releasing("us")
	wake.Credit = 21 * tok
	if err := d.do(wake); !errors.Is(err, ErrCredit) {
		t.Errorf("more tokens than eu has given back: have %v, want %v", err, ErrCredit)
	}
	wake.Credit = 20 * tok
	d.must(wake, d.confirmation2("us"))
	if _, held := d.bob().Holding("us"); held {
		t.Error("us still has a lease")
	}
}

// An account is overdrawn while there is something to recall: a region has more than its
// share, and others may be short of theirs.
func TestOverdrawn(t *testing.T) {
	text := func(rate, burst int) SetRules {
		return SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: fmt.Sprintf(`domain: api
descriptors:
  - key: user
    rate_limit: {requests_per_unit: %d, unit: second, quota: {burst: %d, standing_share: 0.9}}
`, rate, burst)}}}
	}
	lower := func(d *driver, rate, burst int) { // eu is away and keeps its share
		d.end("eu")
		d.must(text(rate, burst))
		d.adopt("ap")
		d.adopt("us")
	}
	for _, tt := range []struct {
		reason string
		do     func(d *driver)
		want   bool
	}{
		{"a region uses the sleeping share of another", func(d *driver) {
			d.hold("us", 0, 0, 0)
			d.hold("eu", 70, 0, 0)
		}, false},
		{"the share wakes", func(d *driver) {
			d.hold("us", 0, 0, 0)
			d.hold("eu", 70, 0, 0)
			d.end("us")
		}, true},
		{"it wakes, and there is room", func(d *driver) {
			d.hold("us", 0, 0, 0)
			d.hold("eu", 40, 0, 0)
			d.end("us")
		}, false},
		{"the other has given it back", func(d *driver) {
			d.hold("us", 0, 0, 0)
			d.hold("eu", 70, 0, 0)
			d.end("us")
			d.hold("eu", 40, 0, 0)
		}, false},
		{"the other has lost its session, too", func(d *driver) {
			d.hold("us", 0, 0, 0)
			d.hold("eu", 70, 0, 0)
			d.end("us")
			d.end("eu")
		}, false},
		{"the limit is lowered below a lease", func(d *driver) {
			d.hold("us", 40, 0, 0)
			lower(d, 10, 10)
		}, true},
		{"the limit is lowered, and nobody has more than its share", func(d *driver) {
			d.hold("us", 3, 0, 0)
			lower(d, 10, 10)
		}, false},
		{"there is too little rate, and only a burst is larger than the share", func(d *driver) {
			a := d.assignment("us", 0, 0)
			a.Lease = capacity(3, 35)
			d.must(a, d.confirmation2("us"))
			lower(d, 10, 100)
		}, false},
	} {
		d := thirds(t)
		tt.do(d)
		if have := d.bob().Overdrawn(); have != tt.want {
			t.Errorf("%s: have %t, want %t; the pool is %v", tt.reason, have, tt.want, d.bob().Pool())
		}
		want := 0
		if tt.want {
			want = 1
		}
		restored, err := Restore(d.Snapshot())
		if err != nil {
			t.Fatal(err)
		}
		if d.Overdrawn() != want || restored.Overdrawn() != want {
			t.Errorf("%s: %d accounts are overdrawn, and %d after a restart; want %d", tt.reason, d.Overdrawn(), restored.Overdrawn(), want)
		}
	}
}

// A new session is a promise: all shares of the region are its own. So it waits until others
// have given them back. Nobody grows meanwhile.
func TestNoSessionOpensWhileAnAccountIsOverdrawn(t *testing.T) {
	d := thirds(t)
	d.hold("us", 0, 0, 0)
	d.hold("eu", 70, 0, 0)
	d.end("us")
	d.end("ap")
	for _, r := range []string{"us", "ap"} {
		if err := d.do(OpenSession{Region: r, Incarnation: r + "-2"}); !errors.Is(err, ErrOverdrawn) {
			t.Errorf("%s: have %v, want %v", r, err, ErrOverdrawn)
		}
	}
	if err := d.do(d.assignment("eu", 71, 0)); !errors.Is(err, ErrNoRoom) {
		t.Errorf("eu grows: have %v, want %v", err, ErrNoRoom)
	}
	d.must(d.assignment("eu", 40, 0))
	if err := d.do(OpenSession{Region: "us", Incarnation: "us-2"}); !errors.Is(err, ErrOverdrawn) {
		t.Errorf("before eu confirms: have %v, want %v", err, ErrOverdrawn)
	}
	d.must(d.confirmation("eu", 0))
	d.must(OpenSession{Region: "us", Incarnation: "us-2"}, OpenSession{Region: "ap", Incarnation: "ap-2"})
}

// eu has missed an edit, and lends its share of 30 to us. When the limit goes to 0, the pool counts no share for eu.
// But eu would wake with 30.
func TestAnOldShareWakesOnlyWhenOthersHaveGivenItBack(t *testing.T) {
	limit := func(n int) SetRules {
		return SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(n, "second", 0.9)}}}
	}
	d := foundAt(t, quota.NewestVersion, limit(100).Sources)
	d.end("eu")
	d.must(limit(99))
	d.adopt("ap")
	d.adopt("us")
	d.must(OpenSession{Region: "eu", Incarnation: "eu-1"})
	d.hold("eu", 0, 0, 0)
	d.hold("us", 69, 0, 0)
	d.must(limit(0))
	d.adopt("ap")
	d.adopt("us")
	if err := d.do(d.releasing("eu")); !errors.Is(err, ErrNoRoom) {
		t.Fatalf("have %v, want %v", err, ErrNoRoom)
	}
	d.hold("us", 0, 0, 0)
	d.must(d.releasing("eu"))
}
