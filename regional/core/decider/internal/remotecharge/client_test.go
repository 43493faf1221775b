package remotecharge

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

var tenASecond = quota.Capacity{Rate: quota.Rate{Tokens: 10 * quota.Token, Per: quota.Second}, Burst: 10 * quota.Token}

func chargeFor(k quota.Key) quota.RemoteCharge {
	id := quota.ChargeID{Session: 3, Key: k, Cost: quota.Token}
	return quota.RemoteCharge{ID: id, Limit: tenASecond, Within: 500 * time.Millisecond}
}

// openOne opens the only charge of a request. It returns nil if too many are open.
func (c *Client) openOne(now time.Duration, rule string, m quota.RemoteCharge) *Charge {
	if charges := c.Open(now, Order{rule, m}); charges != nil {
		return charges[0]
	}
	return nil
}

var annsClaim = Claim{Session: 3, Key: "ann", Cost: quota.Token, Limit: tenASecond}

func payment(id quota.ChargeID) quota.ChargeResult {
	return quota.ChargeResult{ID: id, Outcome: quota.ChargePaid}
}

// answered returns a charge for annsClaim that was made at one hour.
func answered(outcome quota.ChargeOutcome) *Charge {
	c := NewClient(1)
	charge := c.openOne(time.Hour, "user", chargeFor("ann"))
	return c.Answer(quota.ChargeResult{ID: charge.ID, Outcome: outcome})
}

func TestAResultCountsOnlyForItsOwnCharge(t *testing.T) {
	predecessor := NewClient(1).openOne(0, "user", chargeFor("ann"))
	c := NewClient(2)
	charge := c.openOne(0, "user", chargeFor("ann"))
	twin := c.openOne(0, "user", chargeFor("ann"))
	for field, change := range map[string]func(*quota.ChargeID){
		"process": func(id *quota.ChargeID) { *id = predecessor.ID },
		"number":  func(id *quota.ChargeID) { id.Number += 7 },
		"session": func(id *quota.ChargeID) { id.Session++ },
		"key":     func(id *quota.ChargeID) { id.Key = "bob" },
		"cost":    func(id *quota.ChargeID) { id.Cost-- },
	} {
		id := charge.ID
		change(&id)
		if c.Answer(payment(id)) != nil {
			t.Errorf("a payment with another %s counts", field)
		}
	}
	if c.Answer(payment(charge.ID)) != charge {
		t.Error("its own payment does not count")
	}
	if c.Answer(payment(charge.ID)) != nil || !c.IsOpen(twin) {
		t.Error("a payment counts twice")
	}
	c.Close(twin)
	if c.Answer(payment(twin.ID)) != nil || twin.Covers(0, annsClaim) {
		t.Error("a payment counts after its request has given up")
	}
}

func TestAPaymentCoversOnlyItsClaim(t *testing.T) {
	for _, outcome := range []quota.ChargeOutcome{quota.ChargePaid, quota.ChargeDenied, quota.ChargeDeclined} {
		if have := answered(outcome).Covers(time.Hour, annsClaim); have != (outcome == quota.ChargePaid) {
			t.Errorf("outcome %d covers the claim: %v", outcome, have)
		}
	}
	for field, change := range map[string]func(*Claim){
		"session": func(c *Claim) { c.Session++ },
		"key":     func(c *Claim) { c.Key = "bob" },
		"cost":    func(c *Claim) { c.Cost++ },
		"limit":   func(c *Claim) { c.Limit.Burst-- },
	} {
		claim := annsClaim
		change(&claim)
		if answered(quota.ChargePaid).Covers(time.Hour, claim) {
			t.Errorf("it covers another %s", field)
		}
	}
}

func TestAPaymentExpires(t *testing.T) {
	for age, want := range map[time.Duration]bool{time.Second - 1: true, time.Second: false} {
		if have := answered(quota.ChargePaid).Covers(time.Hour+age, annsClaim); have != want {
			t.Errorf("after %v: have %v, want %v", age, have, want)
		}
	}
}

func TestAnOpenChargeIsSentOnceWithTheTimeThatIsLeft(t *testing.T) {
	c := NewClient(1)
	c.Close(c.openOne(0, "user", chargeFor("bob")))
	c.openOne(0, "user", chargeFor("ann"))
	have := c.Unsent(100 * time.Millisecond)
	if len(have) != 1 || have[0].ID.Key != "ann" || have[0].Within != 400*time.Millisecond {
		t.Errorf("have %+v", have)
	}
	if again := c.Unsent(100 * time.Millisecond); len(again) > 0 {
		t.Errorf("it sends %+v again", again)
	}
}

func TestOpenChargesAreBounded(t *testing.T) {
	const many = 2 * maxOpen
	for _, tt := range []struct{ rules, keys, want int }{
		{1, 1, maxOpenPerKey}, {1, many, maxOpenPerRule}, {many, many, maxOpen},
	} {
		c := NewClient(1)
		have := 0
		for i := range many {
			c.openOne(0, fmt.Sprint(i%tt.rules), chargeFor(quota.Key(fmt.Sprint(i%tt.keys))))
			have += len(c.Unsent(0))
		}
		if have != tt.want {
			t.Errorf("%+v: have %d", tt, have)
		}
		if tt.rules == 1 && c.openOne(0, "other", chargeFor("ann")) == nil {
			t.Errorf("%+v: another rule has no room", tt)
		}
	}
}

func TestChargesWithoutASessionHaveMoreRoom(t *testing.T) {
	for keys, want := range map[int]int{1: maxSessionlessPerKey, maxOpen: maxSessionlessPerRule} {
		c := NewClient(1)
		for i := range maxOpen {
			charge := chargeFor(quota.Key(fmt.Sprint(i % keys)))
			charge.ID.Session = 0
			c.openOne(0, "user", charge)
		}
		if have := len(c.Unsent(0)); have != want {
			t.Errorf("%d keys: have %d, want %d", keys, have, want)
		}
	}
}

func TestAStuckLoopQueuesNoMoreCharges(t *testing.T) {
	c := NewClient(1)
	for range maxOpen {
		c.Close(c.openOne(0, "user", chargeFor("ann")))
	}
	if c.openOne(0, "user", chargeFor("ann")) != nil {
		t.Error("the queue grows without bound")
	}
}

// Otherwise the loss of a payment would be counted twice, or not at all.
func TestAResultThatRacesWithATimeoutHasOneOwner(t *testing.T) {
	c := NewClient(1)
	for range 500 {
		charge := c.openOne(0, "user", chargeFor("ann"))
		var loop sync.WaitGroup
		var delivered bool
		loop.Go(func() { delivered = c.Answer(payment(charge.ID)) != nil })
		c.Close(charge)
		_, received := charge.Outcome()
		loop.Wait()
		if delivered != received {
			t.Fatalf("delivered %v, received %v", delivered, received)
		}
	}
	if len(c.open)+len(c.byKey)+len(c.byRule) > 0 {
		t.Errorf("closed charges leave %v, %v and %v", c.open, c.byKey, c.byRule)
	}
}

func TestARequestOpensAllItsChargesOrNone(t *testing.T) {
	c := NewClient(1)
	for range maxOpenPerKey {
		c.openOne(0, "org", chargeFor("acme"))
	}
	c.Unsent(0)
	if charges := c.Open(0, Order{"user", chargeFor("ann")}, Order{"org", chargeFor("acme")}); charges != nil {
		t.Errorf("have %d charges beside a full key", len(charges))
	}
	if pending, _ := c.Pending("ann"); pending != 0 || len(c.Unsent(0)) > 0 {
		t.Error("the charge of the other key is open")
	}
}

// A hasty request may have made its charge just before the store failed. That says nothing of the leader.
func TestAnUnansweredChargeStopsOthersOnlyIfLeasesArrive(t *testing.T) {
	for _, leasesArrive := range []bool{true, false} {
		c := NewClient(1)
		c.SetUp(true)
		charge := c.openOne(0, "user", chargeFor("ann"))
		c.NoteUnanswered(100*time.Millisecond, charge, time.Second, leasesArrive)
		if _, isFaster := c.Pending("ann"); isFaster == leasesArrive {
			t.Errorf("leases arrive: %v, and a charge is faster: %v", leasesArrive, isFaster)
		}
		if !c.IsUp() {
			t.Errorf("leases arrive: %v, and a request without a session makes no charge", leasesArrive)
		}
	}
}

// The store fails while a charge in its session waits, and is back when the request gives up. The next outage still
// needs charges.
func TestOnlyAChargeWithoutASessionShowsThatTheLeaderIsDown(t *testing.T) {
	for session, wantUp := range map[quota.SessionID]bool{3: true, 0: false} {
		c := NewClient(1)
		c.SetUp(true)
		m := chargeFor("ann")
		m.ID.Session = session
		c.NoteUnanswered(500*time.Millisecond, c.openOne(0, "user", m), 250*time.Millisecond, session != 0)
		if c.IsUp() != wantUp {
			t.Errorf("session %d: the leader is up: %v", session, c.IsUp())
		}
	}
}
