package planner

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// large gives every one of three regions 300 of 1,000 a second.
var large = document(1000, "second", 1000, "0.9")

// sure is how long after a region has stored an answer its shares sleep for certain.
var sure = quota.MicrosOf(quota.DefaultTiming().Sure(time.Minute))

// trusts returns until when, on the clock of the test, the region may use the shares of others.
func (d *desk) trusts(region string, change ...func(*quota.SyncRequest)) quota.Micros {
	d.t.Helper()
	resp := d.sync(region, change...)
	if resp.Refusal != nil {
		d.t.Fatalf("%s: %+v", region, resp.Refusal)
	}
	return d.now + quota.MicrosOf(resp.Trust)
}

func TestTrustCountsFromTheOldestAnswerThatARegionHasStored(t *testing.T) {
	d := newDesk(t, large, "ap", "eu", "us")
	want := func(reason string, have, from quota.Micros) {
		t.Helper()
		if have != from+sure {
			t.Errorf("%s: have %v, want %v", reason, have.Duration(), (from + sure).Duration())
		}
	}
	// Each question says that the answer to the one before is stored.
	stores := func() (last quota.Micros) {
		for _, r := range []string{"ap", "eu", "us"} {
			last = d.trusts(r)
		}
		return last
	}
	stores()
	first := d.now
	d.wait(time.Second)
	want("all have stored the first answer", stores(), first)
	second := d.now
	d.wait(time.Second)
	want("one has stored the second", d.trusts("ap"), first)
	want("two have", d.trusts("eu"), first)
	want("the last one is heard, and has not", d.trusts("us", func(r *quota.SyncRequest) { r.Stored = 1 }), first)
	want("all have", d.trusts("us"), second)

	// A region without a session has its shares, so nobody waits for it.
	if errs := d.commit(ledger.EndSession{Region: "us", Session: d.session("us")}); errs[0] != nil {
		t.Fatal(errs[0])
	}
	d.wait(time.Second)
	third := d.now
	d.trusts("ap")
	d.trusts("eu")
	d.wait(time.Second)
	d.trusts("ap")
	want("the others have stored the third", d.trusts("eu"), third)
}

// The network repeats a request, and it is answered again: by the same leader, or by the next one. The region has
// stored only the first answer, so its shares wake earlier than the second answer suggests.
func TestARepeatedRequestGivesNoMoreTrust(t *testing.T) {
	for _, elect := range []bool{false, true} {
		d := newDesk(t, large, "ap", "eu")
		first := d.now
		answer := d.sync("ap")
		d.wait(time.Second)
		if elect {
			d.elect()
		}
		d.sync("ap", func(r *quota.SyncRequest) { r.Seq, r.Stored = answer.Seq, 1 })
		for range 50 { // more answers than the first leader has made
			d.sync("ap", func(r *quota.SyncRequest) { r.Stored = answer.Receipt })
		}
		d.sync("eu")
		if have := d.trusts("eu"); have > first+sure {
			t.Errorf("new leader %v: eu may use the shares of ap for %v too long", elect, (have - first - sure).Duration())
		}
	}
}

// A new leader does not know what the regions have stored. Until it does, nobody gets more time,
// and no session opens: it would have none.
func TestANewLeaderTrustsNobodyBeforeAllHaveStoredAnAnswer(t *testing.T) {
	d := newDesk(t, large, "ap", "eu", "us")
	d.commit(ledger.EndSession{Region: "us", Session: d.session("us")})
	d.elect()
	first := d.now
	for _, r := range []string{"ap", "eu"} {
		if have := d.trusts(r, func(r *quota.SyncRequest) { r.Stored = 1 }); have != d.now {
			t.Errorf("%s has %v, want nothing", r, (have - d.now).Duration())
		}
	}
	d.wait(time.Second)
	if have := d.trusts("ap"); have != d.now {
		t.Errorf("eu has not said anything: ap has %v, want nothing", (have - d.now).Duration())
	}
	if resp := d.sync("us"); resp.Refusal == nil || d.session("us") != 0 {
		t.Errorf("us has got a session: %+v", resp)
	}
	if have := d.trusts("eu"); have != first+sure {
		t.Errorf("all have stored an answer: have %v, want %v", have.Duration(), (first + sure).Duration())
	}
	if resp := d.sync("us"); resp.Refusal != nil || resp.Trust == 0 {
		t.Errorf("us has no session: %+v", resp)
	}
}

// While a share may have woken that the ledger counts as asleep, pools must not be refilled: its
// tokens would be there twice.
func TestPoolsStandStillWhileNobodyIsTrusted(t *testing.T) {
	d := newDesk(t, large, "ap", "eu")
	took := func(reason string, clock, elapsed time.Duration) {
		t.Helper()
		before, all := d.l.Clock(), d.l.Elapsed()
		d.now += 2 * quota.Second
		d.commit()
		if have := (d.l.Clock() - before).Duration(); have != clock {
			t.Errorf("%s: pools were refilled for %v of 2 s, want %v", reason, have, clock)
		}
		if have := (d.l.Elapsed() - all).Duration(); have != elapsed {
			t.Errorf("%s: %v of 2 s have passed, want %v", reason, have, elapsed)
		}
	}
	d.commit()
	took("all is well", 2*time.Second, 2*time.Second)
	d.elect()
	d.commit()
	took("a new leader", 0, 2*time.Second)
	for range 2 {
		d.sync("ap")
	}
	took("that has heard of one region", 0, 2*time.Second)
	for range 2 {
		d.sync("eu")
	}
	took("and of both", 2*time.Second, 2*time.Second)
	for d.term.sleep.trust(d.at(), d.l) > d.at() {
		d.now += quota.Second
	}
	d.commit()
	took("nobody has stored anything for a minute", 0, 2*time.Second)
}

// Neither does a region get one that has lost its own.
func TestALostStoreWaitsForANewLeader(t *testing.T) {
	d := newDesk(t, large, "ap", "eu")
	d.elect()
	if resp := d.sync("eu", replacing("new-store", "eu-store")); resp.Refusal == nil || d.session("eu") != 0 {
		t.Errorf("nobody has stored an answer: have %+v", resp)
	}
	d.sync("ap")
	d.sync("ap")
	if resp := d.sync("eu", replacing("new-store", "eu-store")); resp.Refusal != nil || resp.Trust == 0 {
		t.Errorf("ap has: %+v", resp)
	}
}

// overdrawn is a desk on which eu uses the shares of ap and us, and that of us has woken.
func overdrawn(t *testing.T) *desk {
	t.Helper()
	d := newDesk(t, large, "ap", "eu", "us")
	d.busy("eu", shop)
	if a := d.l.Account(shop); a.Reserved("eu").Rate.PerSecond() < 900 || a.Reserved("us").Rate.Tokens > 0 {
		t.Fatalf("eu has %v, us %v", a.Reserved("eu"), a.Reserved("us"))
	}
	d.commit(ledger.EndSession{Region: "us", Session: d.session("us")})
	if d.l.Overdrawn() != 1 {
		t.Fatal("the account is not overdrawn")
	}
	return d
}

// busy lets a region ask for more of a key than there is, and all regions apply what they are told.
func (d *desk) busy(region string, k quota.Key) {
	d.t.Helper()
	for range 10 {
		d.sync(region, uses(greedy(k)))
		d.settle()
		d.now += 200_000
	}
}

// settle lets all regions apply what they are told, until there is nothing left to tell.
func (d *desk) settle() {
	d.t.Helper()
	for range 20 {
		d.round()
		pushes := d.term.Push(d.at(), d.l)
		if len(pushes) == 0 {
			return
		}
		for _, p := range pushes {
			d.sync(p.Region, by(p.Agent), applies(p.Assignments))
		}
	}
	d.t.Fatal("assignments do not end")
}

// A share that has woken may still be in use elsewhere. Until it is given back nobody gets more time.
func TestTrustStandsStillWhileAnAccountIsOverdrawn(t *testing.T) {
	d := overdrawn(t)
	before := d.trusts("ap")
	for range 5 {
		d.now += quota.Second
		if have := d.trusts("ap"); have != before {
			t.Fatalf("have %v, want %v as before", have.Duration(), before.Duration())
		}
		d.trusts("eu")
		if d.sync("us"); d.session("us") != 0 {
			t.Fatal("us has got a session")
		}
	}
	d.settle() // eu gives it back
	if d.l.Overdrawn() != 0 {
		t.Fatalf("eu still has %v", d.l.Account(shop).Reserved("eu"))
	}
	if have := d.trusts("ap"); have <= before {
		t.Errorf("eu has given it back: have %v, want more than %v", have.Duration(), before.Duration())
	}
	if d.sync("us"); d.session("us") == 0 {
		t.Error("us has got no session")
	}
}

// Everybody waits for a region that stores nothing, or that gives nothing back. So its session ends.
func TestARegionThatOthersWaitForIsNotRenewed(t *testing.T) {
	stuck := func(r *quota.SyncRequest) { r.Stored = 1 }
	for _, tt := range []struct {
		reason string
		desk   func(t *testing.T) *desk
		eu     func(d *desk) []func(*quota.SyncRequest)
		after  time.Duration // 0 for never
	}{
		{"it stores nothing", func(t *testing.T) *desk { return newDesk(t, large, "ap", "eu") },
			func(*desk) []func(*quota.SyncRequest) { return []func(*quota.SyncRequest){stuck} }, 30 * time.Second},
		{"it does not confirm a recall", overdrawn,
			func(*desk) []func(*quota.SyncRequest) { return nil }, 20 * time.Second},
		{"it does not confirm an assignment, and nobody waits", func(t *testing.T) *desk {
			d := newDesk(t, large, "ap", "eu")
			d.sync("eu", uses(greedy(shop)))
			return d
		}, func(*desk) []func(*quota.SyncRequest) { return nil }, 0},
	} {
		d := tt.desk(t)
		began, ended, session := d.now, time.Duration(0), d.session("eu")
		for range 45 {
			d.round()
			d.term.Push(d.at(), d.l)
			d.now += quota.Second
			d.sync("ap")
			if resp := d.sync("eu", tt.eu(d)...); resp.Refusal != nil && ended == 0 {
				ended = (d.now - began).Duration()
				if resp.Refusal.Code != quota.RefusedBusy {
					t.Errorf("%s: refused with %+v", tt.reason, resp.Refusal)
				}
			}
		}
		if ended < tt.after || ended > tt.after+2*time.Second {
			t.Errorf("%s: not renewed after %v, want %v", tt.reason, ended, tt.after)
		}
		if same := d.session("eu") == session; same != (tt.after == 0) {
			t.Errorf("%s: has its session still: %t", tt.reason, same)
		}
		if d.session("ap") == 0 {
			t.Errorf("%s: ap has lost its session, too", tt.reason)
		}
	}
}

// An agent that does not reach its region's store serves shares from memory, but not those that
// sleep. It is told all of them once, and then what has come since.
func TestWhichSharesSleep(t *testing.T) {
	user := func(i int) quota.Key { return quota.Key(fmt.Sprintf("shop|user=%d", i)) }
	d := newDesk(t, large, "ap", "eu", "us")
	sleep := func(region string, keys ...int) {
		t.Helper()
		var ops []ledger.Op
		for _, k := range keys {
			ops = append(ops, ledger.Assign{Region: region, Session: d.session(region), Key: user(k), Lease: quota.Capacity{Rate: quota.Rate{Per: quota.Second}}})
		}
		for _, err := range d.commit(ops...) {
			if err != nil {
				t.Fatal(err)
			}
		}
	}
	ask := func(known quota.Asleep) quota.Asleep {
		t.Helper()
		resp := d.sync("us", func(r *quota.SyncRequest) {
			r.StoreAway, r.Session, r.Epoch, r.Config = true, known.Session, known.Epoch, d.l.Current().Version
		})
		if resp.Asleep == nil || resp.Session != 0 {
			t.Fatalf("have %+v", resp)
		}
		return *resp.Asleep
	}
	check := func(reason string, have quota.Asleep, epoch quota.Epoch, more bool, keys ...int) {
		t.Helper()
		var want []quota.Key
		for _, k := range keys {
			want = append(want, user(k))
		}
		if !slices.Equal(have.Keys, want) || have.Epoch != epoch || have.More != more || have.Session != d.session("us") {
			t.Errorf("%s: have %d keys until epoch %d of session %d, more %t: %.3v; want until %d, %t: %.3v",
				reason, len(have.Keys), have.Epoch, have.Session, have.More, have.Keys, epoch, more, want)
		}
	}
	sleep("us", 3, 1, 2)
	sleep("ap", 7)
	known := ask(quota.Asleep{})
	check("the first time all", known, 3, false, 3, 1, 2)
	check("nothing has come since", ask(known), 3, false)
	sleep("us", 5)
	check("one has", ask(known), 4, false, 5)
	check("of another session it knows nothing", ask(quota.Asleep{Session: known.Session + 9, Epoch: 3}), 4, false, 3, 1, 2, 5)

	var many []int
	for i := range maxAsleep + 5 {
		many = append(many, 10+i)
	}
	sleep("us", many...)
	part := ask(quota.Asleep{Session: known.Session, Epoch: 4})
	check("more than one answer has room for", part, 4+maxAsleep, true, many[:maxAsleep]...)
	check("the rest", ask(part), 9+maxAsleep, false, many[maxAsleep:]...)
}

// A lease that covers the share of a lowered limit is smaller than the share when the limit is raised again.
func TestARaisedLimitPutsAShareToSleep(t *testing.T) {
	d := newDesk(t, large, "eu", "us")
	var known quota.Asleep
	config := d.l.Current().Version
	ask := func() []quota.Key {
		resp := d.sync("us", func(r *quota.SyncRequest) {
			r.StoreAway, r.Session, r.Epoch, r.Config = true, known.Session, known.Epoch, config
		})
		known, config = *resp.Asleep, d.l.Current().Version
		return known.Keys
	}
	// us is away when the limit is lowered, and has the old rules when it is back.
	d.commit(ledger.EndSession{Region: "us", Session: d.session("us")}, ledger.SetRules{Sources: document(100, "second", 100, "0.9")})
	d.commit(ledger.Offer{Region: "eu", Version: config + 1}, ledger.Adopted{Region: "eu", Version: config + 1})
	d.commit(ledger.OpenSession{Region: "us", Incarnation: "us-store"})
	share := d.l.Opening(shop).Share("us")
	if errs := d.commit(ledger.Assign{Region: "us", Session: d.session("us"), Key: shop, Lease: share}); errs[0] != nil {
		t.Fatal(errs[0])
	}
	if keys := ask(); len(keys) != 0 {
		t.Fatalf("by the lower limit %v sleep", keys)
	}
	d.commit(ledger.SetRules{Sources: large})
	if keys := ask(); !slices.Equal(keys, []quota.Key{shop}) {
		t.Errorf("by the raised limit %v sleep, want %v", keys, shop)
	}
}

// Without a session all shares are the region's, but for those that others have not given back.
func TestWhichSharesSleepWithoutASession(t *testing.T) {
	d := overdrawn(t)
	away := func(r *quota.SyncRequest) { r.StoreAway = true }
	if have := d.sync("us", away).Asleep; have == nil || have.Session != 0 || !slices.Equal(have.Keys, []quota.Key{shop}) {
		t.Errorf("eu uses the share: have %+v", have)
	}
	d.settle()
	if have := d.sync("us", away).Asleep; have == nil || len(have.Keys) != 0 {
		t.Errorf("eu has given it back: have %+v", have)
	}
}

// An agent that does not reach its region's store hears of new rules. This offers nothing to the region.
func TestNewRulesForAnAgentWithoutItsStore(t *testing.T) {
	d := newDesk(t, large, "eu", "us")
	ask := func(config uint64) quota.SyncResponse {
		return d.sync("us", func(r *quota.SyncRequest) { r.StoreAway, r.Config = true, config })
	}
	old := d.l.Current().Version
	if resp := ask(old); resp.Config != nil || resp.Asleep == nil {
		t.Errorf("it has the newest: have %+v", resp)
	}
	d.commit(ledger.SetRules{Sources: document(500, "second", 500, "0.1")})
	offered := d.l.Region("us").Offered
	if resp := ask(old); resp.Config == nil || resp.Config.Version != old+1 || resp.Asleep == nil || d.l.Region("us").Offered != offered {
		t.Errorf("after an edit: have %+v, and %d is offered", resp, d.l.Region("us").Offered)
	}
	d.commit(ledger.RemoveRegion{Region: "us", Force: true})
	if resp := ask(old + 1); resp.Config == nil || len(resp.Config.Shares) != 1 {
		t.Errorf("after its removal: have %+v", resp)
	}
}

// A region is removed by force and added again while its store is away. Others have its share until it adopts rules.
func TestARegionThatWasAddedAgainHasNoShareWithoutItsStore(t *testing.T) {
	d := newDesk(t, large, "eu", "us")
	ask := func(config uint64) *quota.Config {
		return d.sync("us", func(r *quota.SyncRequest) { r.StoreAway, r.Config = true, config }).Config
	}
	old := d.l.Current().Version
	d.commit(ledger.EndSession{Region: "us", Session: d.session("us")}, ledger.RemoveRegion{Region: "us", Force: true})
	removed := ask(old)
	d.commit(ledger.AddRegion{Region: "us", Weight: 1})
	for what, known := range map[string]uint64{"knows that it was removed": removed.Version, "does not know": old} {
		if c := ask(known); c == nil || c.Shares[1] != (quota.Share{Region: "us"}) || d.l.Current().Shares[1].Weight != 1 {
			t.Errorf("an agent that %s: have %+v", what, c)
		}
	}
}

// Agents without their store, and those that have not heard of a new session, serve shares from
// memory. None is put to sleep under their hands.
func TestNoShareIsPutToSleepWhereAgentsDoNotHearOfIt(t *testing.T) {
	for reason, blind := range map[string]func(d *desk){
		"an agent does not reach the store": func(d *desk) { d.sync("us", by("us-2"), func(r *quota.SyncRequest) { r.StoreAway = true }) },
		"the session has just begun": func(d *desk) {
			d.commit(ledger.EndSession{Region: "us", Session: d.session("us")})
			d.sync("us")
		},
	} {
		d := newDesk(t, large, "ap", "eu", "us")
		blind(d)
		began := d.now
		for d.l.Account(shop) == nil || d.l.Account(shop).Reserved("us").Rate.Tokens > 0 {
			d.sync("us")
			d.sync("eu", uses(greedy(shop)))
			d.settle()
			if d.now += 100_000; d.now > began+10*quota.Second {
				t.Fatalf("%s: never", reason)
			}
		}
		if took := d.now - began; took < storeAwayAge || took > storeAwayAge+quota.Second/2 {
			t.Errorf("%s: asleep after %v, want %v", reason, took.Duration(), storeAwayAge.Duration())
		}
		if a := d.l.Account(shop); a.Reserved("ap").Rate.Tokens > 0 {
			t.Errorf("%s: ap has %v", reason, a.Reserved("ap"))
		}
	}
}
