package ledger

import (
	"errors"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

// spending returns an operation by which the pool pays for bob's request in us.
func (d *driver) spending(tokens uint64) Spend {
	return Spend{Region: "us", Session: d.session("us"), Key: "api|user=bob", Tokens: quota.Whole(tokens)}
}

func (d *driver) wantSpend(reason string, op Spend, want error) {
	d.Helper()
	if err := d.do(op); !errors.Is(err, want) {
		d.Errorf("%s: have %v, want %v", reason, err, want)
	}
}

func TestSpendTakesFromThePool(t *testing.T) {
	d := found(t) // the pool has 91 a second
	d.wantSpend("most of it", d.spending(90), nil)
	d.wantSpend("more than the rest", d.spending(2), ErrCredit)
	if err := d.do(d.assignment("eu", 10, 2*quota.Token)); !errors.Is(err, ErrCredit) {
		t.Errorf("a lease with spent tokens: have %v", err)
	}
	d.wantSpend("the rest", d.spending(1), nil)
	drop := Drop{Key: "api|user=bob"}
	_ = d.do(drop)
	d.wantSpend("after an early drop", d.spending(1), ErrCredit)

	d.now += quota.Second / 10
	d.wantSpend("more than the refill", d.spending(10), ErrCredit)
	d.wantSpend("the refill", d.spending(9), nil)

	d.now += quota.Second
	d.must(drop)
	if d.Len() != 0 || d.Beyond("us") != 0 {
		t.Errorf("%d accounts remain, and %d count for us", d.Len(), d.Beyond("us"))
	}
}

func TestSpendIsRefused(t *testing.T) {
	for _, tt := range []struct {
		reason string
		rules  []quota.Source
		change func(*Spend)
		want   error
	}{
		{"another session", documents[0], func(op *Spend) { op.Session++ }, ErrSession},
		{"an unknown region", documents[0], func(op *Spend) { op.Region = "sa" }, ErrUnknownRegion},
		{"no rule", documents[0], func(op *Spend) { op.Key = "api|nobody=x" }, ErrNoRule},
		{"no cost", documents[0], func(op *Spend) { op.Tokens = 0 }, ErrInvalid},
		{"a refund", documents[0], func(op *Spend) { op.Tokens = -quota.Token }, ErrInvalid},
		{"a part of the shares", documents[0], func(op *Spend) { op.Tokens = 91*quota.Token + 1 }, ErrCredit},
	} {
		d := foundWith(t, tt.rules)
		op := d.spending(1)
		tt.change(&op)
		d.wantSpend(tt.reason, op, tt.want)
		untouched := foundWith(t, tt.rules)
		untouched.must()
		if d.Hash() != untouched.Hash() {
			t.Errorf("%s: the refusal has changed the state", tt.reason)
		}
	}
}

const bobsSlots quota.Key = "api|user=bob##log+1"

func TestThePoolOfAWindowPaysFromVersion14(t *testing.T) {
	for k, sources := range map[quota.Key][]quota.Source{bobs(7): documents[5], bobsSlots: slidings[0]} {
		d := foundAt(t, quota.OutageVersion, sources)
		op := d.spending(1)
		op.Key = k
		d.wantSpend("at version 13", op, ErrInvalid)
		d.must(Upgrade{Version: quota.ServingVersion})
		d.adoptAll()

		all := op
		all.Tokens = d.Opening(k).Level(d.Clock())
		d.wantSpend("all of the pool", all, nil)
		d.now += quota.Second / 2
		d.wantSpend("in the same window", op, ErrCredit)
		if k == bobsSlots {
			d.now += quota.Second
			d.wantSpend("after its slots have returned", all, nil)
		}
	}
}

// The pool has 90 slots of a window of a second.
func TestThePoolOfAWindowPaysForTwoThirdsOfItsSlots(t *testing.T) {
	d := foundWith(t, slidings[0])
	for i := range 600 {
		d.now += quota.Second / 60
		if err := d.do(Spend{Region: "us", Key: bobsSlots, Tokens: quota.Token}); err != nil {
			t.Fatalf("payment %d: %v", i, err)
		}
	}
}

func TestALineageFindsTheSlotsOfItsEndedSession(t *testing.T) {
	for lineage, isFound := range map[string]bool{"": false, "another": false, "the same": true} {
		d := foundWith(t, slidings[0])
		old := d.Region("us").Session.Incarnation
		if isFound {
			lineage = old
		}
		share := d.Opening(bobsSlots).Share("us").Burst
		lease := d.inWindow("us", bobsSlots, share+10*quota.Token, 10*quota.Token)
		lease.Lease.Rate.Per = quota.Second
		d.must(lease)
		d.confirmed("us", bobsSlots, 0)
		d.end("us")
		for range 2 * maxReturns { // the payments of an outage must not make the pool forget whose slots those are
			d.now += quota.Second / 100
			d.must(Spend{Region: "us", Key: bobsSlots, Tokens: quota.Token / 10})
		}
		d.must(OpenSession{Region: "us", Incarnation: "new", Lineage: lineage})

		d = d.restarted()
		if lost := d.Account(bobsSlots).Lost(d.Region("us").Session.Counters()); (lost == 10*quota.Token) != isFound {
			t.Errorf("lineage %q: the new session can find %v", lineage, lost)
		}
	}
}

// The payments have filled the returns, and the last one is the closest to the end of the first session.
func TestALineageFindsTheSlotsOfTwoEndedSessions(t *testing.T) {
	d := foundWith(t, slidings[0])
	lineage := d.Region("us").Session.Incarnation
	for range 2 * maxReturns {
		d.now += quota.Second / 100
		d.must(Spend{Region: "us", Key: bobsSlots, Tokens: quota.Token / 10})
	}
	for _, next := range []string{"second", "third"} {
		lease := d.inWindow("us", bobsSlots, d.Account(bobsSlots).Share("us").Burst+10*quota.Token, 10*quota.Token)
		lease.Lease.Rate.Per = quota.Second
		d.must(lease)
		d.now += quota.Second / 1000
		d.end("us")
		d.must(OpenSession{Region: "us", Incarnation: next, Lineage: lineage})
		d.now += quota.Second / 10
	}
	if lost := d.Account(bobsSlots).Lost(lineage); lost != 20*quota.Token {
		t.Errorf("the third session can find %v, want 20", lost)
	}
}

func TestALineageNeedsVersion14(t *testing.T) {
	d := foundAt(t, quota.OutageVersion, documents[0])
	d.end("us")
	if err := d.do(OpenSession{Region: "us", Incarnation: "new", Lineage: "old"}); !errors.Is(err, ErrInvalid) {
		t.Errorf("have %v", err)
	}
}

func TestSpendNeedsVersion12(t *testing.T) {
	d := foundAt(t, quota.TeamsVersion, documents[0])
	d.wantSpend("at version 11", d.spending(1), ErrNeedsUpgrade)
	d.must(Upgrade{Version: quota.StrictVersion})
	d.wantSpend("after the upgrade", d.spending(1), nil)
}

func TestSpendOpensNoAccountInAFullLedger(t *testing.T) {
	d := found(t)
	d.must(d.spending(1))
	d.accounts.maxAccounts = 1
	other := d.spending(1)
	other.Key = "api|user=ann"
	d.wantSpend("a new key", other, ErrFull)
	d.wantSpend("a key with an account", d.spending(1), nil)
}

func TestThePoolPaysNoSessionDuringAnEditOfItsLimit(t *testing.T) {
	const otherRule = "  - {key: ip, rate_limit: {unit: second, requests_per_unit: 5}}\n"
	edit := func(text string) Op { return SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: text}}} }
	customRate := func(k quota.Key) Op {
		return SetLimits{Set: []KeyLimit{{KeyLimit: quota.KeyLimit{Key: k, Requests: 30, Per: quota.Second}}}}
	}
	for _, tt := range []struct {
		reason string
		edit   Op
		want   error
	}{
		{"lowered", edit(document(30, "second", 0.1)), ErrInFlight},
		{"raised", edit(document(200, "second", 0.1)), ErrInFlight},
		{"a custom rate", customRate("api|user=bob"), ErrInFlight},
		{"another key's rate", customRate("api|user=ann"), nil},
		{"another rule", edit(document(100, "second", 0.1) + otherRule), nil},
	} {
		for _, hasAccount := range []bool{false, true} {
			d := found(t)
			if hasAccount {
				d.must(d.spending(1))
			}
			d.must(tt.edit)
			for _, region := range []string{"us", "eu", "ap"} {
				d.wantSpend(tt.reason+", before "+region+" adopts it", d.spending(1), tt.want)
				d.adopt(region)
			}
			d.wantSpend(tt.reason+", afterwards", d.spending(1), nil)
		}
	}
}

func TestThePoolPaysWithoutASessionWhileARaiseIsRolledOut(t *testing.T) {
	for _, tt := range []struct {
		reason   string
		version  quota.ClusterVersion
		requests int
		want     error
	}{
		{"raised", quota.DefaultsVersion, 200, nil},
		{"lowered, so that the pool has tokens of the old limit", quota.DefaultsVersion, 30, ErrInFlight},
		{"raised at version 14", quota.ServingVersion, 200, ErrInFlight},
	} {
		d := foundAt(t, tt.version, documents[0])
		d.must(SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: document(tt.requests, "second", 0.1)}}})
		op := d.spending(1)
		op.Session = 0
		d.wantSpend(tt.reason, op, tt.want)
	}
}

func TestThePoolLosesAShareWhenItsSessionEnds(t *testing.T) {
	d := foundWith(t, documents[8]) // shares of 30, and a pool of 10
	d.must(d.assignment("eu", 0, 0))
	d.must(d.confirmation("eu", 30*quota.Token))
	d.wantSpend("while the share sleeps", d.spending(11), nil)
	d.must(EndSession{Region: "eu", Session: d.session("eu")})
	d.wantSpend("when it may wake", d.spending(11), ErrCredit)
}

func TestASnapshotAndTheHashKeepWhatWasSpent(t *testing.T) {
	d, other := found(t), found(t)
	d.must(d.spending(90))
	other.must(other.spending(89))
	if d.Hash() == other.Hash() {
		t.Error("the hash ignores the cost")
	}
	restored, err := Restore(d.Snapshot()) // it compares the hash
	if err != nil {
		t.Fatal(err)
	}
	d.Ledger = restored
	d.wantSpend("more than the rest", d.spending(2), ErrCredit)
	d.wantSpend("the rest", d.spending(1), nil)
}

func TestClockAtPredictsTheClock(t *testing.T) {
	d := found(t)
	for _, b := range []Batch{{Term: 1, At: 500}, {Term: 1, At: 400}, {Term: 2, At: 900}, {Term: 2, At: 1000}} {
		have := d.ClockAt(b.Term, b.At)
		d.Apply(d.Index()+1, b)
		if have != d.Clock() {
			t.Errorf("%+v: have %d, want %d", b, have, d.Clock())
		}
	}
}

func TestSpendWithoutASessionNeedsVersion13AndAKnownRegion(t *testing.T) {
	d := foundAt(t, quota.StrictVersion, documents[0])
	op := d.spending(1)
	op.Session = 0
	d.wantSpend("at version 12", op, ErrSession)
	d.must(Upgrade{Version: quota.OutageVersion})
	d.wantSpend("after the upgrade", op, nil)
	op.Region = "mars"
	d.wantSpend("an unknown region", op, ErrUnknownRegion)
}
