package remotecharge

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

const minute = 60 * quota.Second

func capacity(tokens uint64, per quota.Micros) quota.Capacity {
	return quota.Capacity{Rate: quota.Rate{Tokens: quota.Whole(tokens), Per: per}, Burst: quota.Whole(tokens)}
}

// fixture is a router with one key of 10 tokens. ap asks and is empty, us is near, and eu is far.
type fixture struct {
	*Router
	t                *testing.T
	now              quota.Micros
	view             View
	ap, us, eu, pool *Bucket
	number           uint64
	movesLeases      bool
	forwarded        quota.ChargeID // the last one
}

func newFixture(t *testing.T, per quota.Micros) *fixture {
	f := &fixture{Router: NewRouter(5), t: t, now: quota.Second}
	buckets := []Bucket{
		{Region: "ap", Session: 1, Capacity: capacity(3, per)},
		{Region: "eu", Session: 2, Capacity: capacity(3, per), Level: 3 * quota.Token},
		{Region: "us", Session: 3, Capacity: capacity(3, per), Level: 2 * quota.Token},
		{Region: Pool, Capacity: capacity(1, per)},
	}
	f.view = View{Limit: capacity(10, per), Mode: Shares, Buckets: buckets}
	f.ap, f.eu, f.us, f.pool = &buckets[0], &buckets[1], &buckets[2], &buckets[3]
	f.NoteSync(f.now, "us", 50*millisecond, 0)
	f.NoteSync(f.now, "eu", 200*millisecond, 0)
	return f
}

func (f *fixture) View(quota.Key) View {
	v := f.view
	v.Buckets = slices.Clone(v.Buckets)
	return v
}

func (f *fixture) MoveLeases(quota.Key) { f.movesLeases = true }

func (f *fixture) charge(cost quota.Tokens) quota.RemoteCharge {
	f.number++
	id := quota.ChargeID{Process: 9, Number: f.number, Session: 1, Key: "ann", Cost: cost}
	c := quota.RemoteCharge{ID: id, Limit: f.view.Limit, Within: 800 * time.Millisecond}
	f.Accept(f.now, Sender{Region: "ap"}, c)
	return c
}

// want routes, and checks the messages: the regions that are asked, and then the results, such as "1:paid".
func (f *fixture) want(reason, want string) {
	f.t.Helper()
	f.RouteAll(f.now, f)
	forwards, replies := f.Messages()
	var words []string
	for _, m := range forwards {
		words = append(words, m.Region)
		f.forwarded = m.ID
	}
	for _, m := range replies {
		words = append(words, fmt.Sprint(m.ID.Number, ":", []string{"declined", "paid", "denied"}[m.Outcome]))
	}
	if have := strings.Join(words, " "); have != want {
		f.t.Errorf("%s: have %q, want %q", reason, have, want)
	}
}

func (f *fixture) pay(region string, id quota.ChargeID) {
	f.Answered(f.now, region, quota.ChargeResult{ID: id, Outcome: quota.ChargePaid})
}

func TestWhoIsAsked(t *testing.T) {
	for _, tt := range []struct {
		reason string
		change func(*fixture)
		want   string
	}{
		{"the nearest", func(*fixture) {}, "us"},
		{"one whose syncs only wait long for the leader", func(f *fixture) {
			f.NoteSync(f.now, "eu", 200*millisecond, millisecond)
		}, "eu"},
		{"of equally near ones the fullest", func(f *fixture) { f.NoteSync(f.now, "eu", 50*millisecond, 0) }, "eu"},
		{"no empty bucket", func(f *fixture) { f.us.Level = 0 }, "eu"},
		{"no reserve", func(f *fixture) { f.us.Reserve = f.us.Level }, "eu"},
		{"not the sender", func(f *fixture) { f.ap.Level = quota.Token }, "us"},
		{"the limit is spent", func(f *fixture) { f.us.Level, f.eu.Level = 0, 0 }, "1:denied"},
		{"a lease brings the cost", func(f *fixture) { f.ap.Level, f.ap.Credited = quota.Token, true }, "1:declined"},
		{"the sender is rationed", func(f *fixture) { f.view.Rationed = []string{"ap"} }, "1:declined"},
		{"another region is rationed", func(f *fixture) { f.view.Rationed = []string{"eu"} }, "us"},
		{"only leases serve the key", func(f *fixture) { f.view.Mode = LeasesOnly }, "1:declined"},
		{"the limit has changed", func(f *fixture) { f.view.Limit.Burst++ }, "1:declined"},
	} {
		f := newFixture(t, minute)
		f.charge(quota.Token)
		tt.change(f)
		f.want(tt.reason, tt.want)
	}
}

func TestOpenChargesCountAgainstTheirPayers(t *testing.T) {
	f := newFixture(t, minute)
	for _, want := range []string{"us us eu", "eu eu 6:denied"} {
		for range 3 {
			f.charge(quota.Token)
		}
		f.want("three charges", want)
	}
}

func TestACostIsNeverSplit(t *testing.T) {
	f := newFixture(t, minute)
	f.charge(quota.MaxTokens)
	f.want("more than the limit", "1:denied")
	f.charge(4 * quota.Token)
	f.want("more than any bucket", "2:declined")
	if !f.movesLeases {
		t.Error("no lease collects the tokens")
	}
}

func TestOnlyTheAskedRegionPaysAndOnlyOnce(t *testing.T) {
	f := newFixture(t, minute)
	c := f.charge(2 * quota.Token)
	f.Accept(f.now, Sender{Region: "ap"}, c)
	f.want("a charge and its duplicate", "us")
	want := quota.ChargeID{Process: 5, Number: 1, Session: f.us.Session, Key: "ann", Cost: 2 * quota.Token}
	if f.forwarded != want {
		t.Fatalf("have %+v, want %+v", f.forwarded, want)
	}
	for field, change := range map[string]func(*quota.ChargeID){
		"term":    func(id *quota.ChargeID) { id.Process-- },
		"number":  func(id *quota.ChargeID) { id.Number++ },
		"session": func(id *quota.ChargeID) { id.Session++ },
		"key":     func(id *quota.ChargeID) { id.Key = "bob" },
		"cost":    func(id *quota.ChargeID) { id.Cost-- },
	} {
		id := want
		change(&id)
		f.pay("us", id)
		f.want("another "+field, "")
	}
	f.pay("eu", want)
	f.want("another region", "")
	f.pay("us", want)
	f.pay("us", want)
	f.want("the payment and its duplicate", "1:paid")
}

func TestARegionThatDeclinesIsSkippedForAWhile(t *testing.T) {
	f := newFixture(t, minute)
	f.charge(quota.Token)
	f.want("at first", "us")
	f.Answered(f.now, "us", quota.ChargeResult{ID: f.forwarded, Outcome: quota.ChargeDeclined})
	f.want("us has declined", "eu")
	f.now += 200 * millisecond
	f.pay("eu", f.forwarded)
	f.now += payerPause
	f.charge(quota.Token)
	f.want("later", "us 1:paid")
}

func TestAFastLimitGetsASecondPayerAfterSilence(t *testing.T) {
	f := newFixture(t, quota.Second)
	f.charge(quota.Token)
	f.want("at first", "us")
	first := f.forwarded
	f.now += 400 * millisecond
	f.want("us is silent", "eu")
	f.pay("eu", f.forwarded)
	f.want("eu has paid", "1:paid")
	f.pay("us", first)
	f.want("the agent must count the late payment as lost", "1:paid")
}

func TestASlowLimitGetsNoSecondPayerAfterSilence(t *testing.T) {
	f := newFixture(t, minute)
	f.charge(quota.Token)
	f.want("at first", "us")
	f.now += 400 * millisecond
	f.want("us is silent", "")
	f.now += quota.Second
	f.RouteAll(f.now, f)
	forwards, replies := f.Messages()
	if len(forwards) > 0 || len(replies) != 1 || replies[0].Outcome == quota.ChargePaid {
		t.Errorf("after the deadline: have %+v and %+v", forwards, replies)
	}
	f.RouteAll(f.now+attemptLife, f)
	if len(f.open)+len(f.attempts)+len(f.byRule)+len(f.byRegion) > 0 {
		t.Errorf("the charge leaves %+v", f.Router)
	}
}

func TestNobodyIsAskedForAnExpiredCharge(t *testing.T) {
	f := newFixture(t, quota.Second)
	id := quota.ChargeID{Key: "ann", Cost: quota.Token}
	f.Accept(f.now, Sender{Region: "ap"}, quota.RemoteCharge{ID: id, Limit: f.view.Limit, Within: time.Hour})
	f.now += quota.Second
	f.want("whatever time the sender allows", "0:denied")

	f.pool.Level = quota.Token
	f.charge(quota.Token)
	f.want("the pool is asked", "")
	if ops := f.AppendSpends(nil, f.now+quota.Second); len(ops) > 0 {
		t.Errorf("a late round proposes %+v", ops)
	}
}

func TestThePoolPaysOnlyWhatIsCommitted(t *testing.T) {
	for _, tt := range []struct {
		reason string
		errs   []error
		want   string
	}{
		{"both are applied", []error{ledger.ErrInvalid, nil, nil}, "1:paid 2:paid"},
		{"the first is refused", []error{nil, ledger.ErrCredit, nil}, "us 2:paid"},
		{"the outcome is unknown", nil, "us us"},
	} {
		f := newFixture(t, minute)
		f.pool.Level = 2 * quota.Token
		f.charge(quota.Token)
		f.charge(quota.Token)
		f.want("before the round", "")
		ops := f.AppendSpends([]ledger.Op{ledger.Drop{}}, f.now)
		spend := ledger.Spend{Region: "ap", Session: 1, Key: "ann", Tokens: quota.Token}
		if !slices.Equal(ops, []ledger.Op{ledger.Drop{}, spend, spend}) {
			t.Fatalf("have %+v", ops)
		}
		f.Committed([]ledger.Op{ledger.OpenSession{}}, []error{nil})
		f.want("before the commit", "")
		f.pool.Level = 0
		f.Committed(ops, tt.errs)
		f.want(tt.reason, tt.want)
		if again := f.AppendSpends(nil, f.now); len(again) > 0 {
			t.Errorf("%s: it proposes %+v again", tt.reason, again)
		}
	}
}

func TestOpenChargesAreBounded(t *testing.T) {
	const many = 2 * maxOpenPerRegion
	for _, tt := range []struct{ rules, keys, want int }{
		{1, 1, maxOpenPerKey}, {1, many, maxOpenPerRule}, {many, many, maxOpenPerRegion},
	} {
		r := NewRouter(1)
		for i := range many {
			id := quota.ChargeID{Number: uint64(i), Session: 1, Key: quota.Key(fmt.Sprint(i % tt.keys))}
			r.Accept(0, Sender{Region: "ap", Rule: fmt.Sprint(i % tt.rules)}, quota.RemoteCharge{ID: id})
		}
		if _, declined := r.Messages(); many-len(declined) != tt.want {
			t.Errorf("%+v: %d are accepted", tt, many-len(declined))
		}
		if !r.Accept(0, Sender{Region: "eu", Rule: "other"}, quota.RemoteCharge{}) {
			t.Errorf("%+v: others have no room", tt)
		}
	}
}

func TestABucketThatHasDeniedIsAskedAgainOnlyAfterAPause(t *testing.T) {
	f := newFixture(t, quota.Second)
	f.eu.Reserve = f.eu.Burst
	f.charge(quota.Token)
	f.want("at first", "us")
	f.Answered(f.now, "us", quota.ChargeResult{ID: f.forwarded, Outcome: quota.ChargeDenied})
	f.want("at once", "")
	f.now += RouteEvery
	f.want("after the pause", "us")
}

// chargeWithoutStore is charge from an agent that cannot reach its store.
func (f *fixture) chargeWithoutStore(purpose quota.ChargePurpose) (isAccepted bool) {
	f.number++
	id := quota.ChargeID{Process: 9, Number: f.number, Key: "ann", Cost: quota.Token}
	c := quota.RemoteCharge{ID: id, Limit: f.view.Limit, Within: 800 * time.Millisecond, Purpose: purpose}
	return f.Accept(f.now, Sender{Region: "ap"}, c)
}

func TestWhoIsAskedForARegionWithoutItsStore(t *testing.T) {
	onlyTheSender := func(f *fixture) {
		f.us.Level = 0
		f.eu.Level = 0
		f.ap.Level = quota.Token
	}
	for _, tt := range []struct {
		reason  string
		purpose quota.ChargePurpose
		change  func(*fixture)
		want    string
	}{
		{"no lease could help", quota.ForRequest, func(f *fixture) { f.view.Mode = LeasesOnly }, "us"},
		{"its own tokens are out of reach", quota.ForRequest, onlyTheSender, "1:denied"},
		{"its store may be back for an unpaid hit", quota.ForCredit, onlyTheSender, "ap"},
		{"the limit has changed", quota.ForCredit, func(f *fixture) { f.view.Limit.Burst++ }, "us"},
		{"the limit is gone", quota.ForCredit, func(f *fixture) { f.view = View{} }, "1:declined"},
	} {
		f := newFixture(t, minute)
		f.chargeWithoutStore(tt.purpose)
		tt.change(f)
		f.want(tt.reason, tt.want)
	}
}

func TestARegionWithoutItsStoreLeavesRoomForTheChargesOfOthers(t *testing.T) {
	f := newFixture(t, minute)
	for f.chargeWithoutStore(quota.ForRequest) {
	}
	id := quota.ChargeID{Process: 8, Number: 1, Session: 3, Key: "ann", Cost: quota.Token}
	if !f.Accept(f.now, Sender{Region: "us"}, quota.RemoteCharge{ID: id, Limit: f.view.Limit}) {
		t.Error("the charge of another region is declined")
	}
}

func (*fixture) Tally(string, quota.ChargeID) Tally { return nil }
