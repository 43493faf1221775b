package remotecharge

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

const share = 3 * quota.Token

// afterRequests returns the reserves after a minute of steady requests, and their key at that time.
func afterRequests(perSecond int) (*Reserves, Use) {
	r := new(Reserves)
	u := Use{Key: "ann", Limit: tenASecond}
	for range 60 * perSecond {
		u.Now += time.Second / time.Duration(perSecond)
		r.Decided(u, quota.Token, true)
	}
	return r, u
}

func wantReserve(t *testing.T, reason string, r *Reserves, u Use, want quota.Tokens) {
	t.Helper()
	if have := r.ForCharge(u, share, 1); have != want {
		t.Errorf("%s: it keeps %v, want %v", reason, have, want)
	}
}

func TestTheReserveFollowsOwnDemand(t *testing.T) {
	for perSecond, want := range map[int]quota.Tokens{0: 0, 2: 2 * quota.Token, 100: share} {
		r, u := afterRequests(perSecond)
		wantReserve(t, strconv.Itoa(perSecond)+" a second", r, u, want)
		u.Now += 5 * time.Minute
		wantReserve(t, "after a pause", r, u, 0)
	}
	r, u := afterRequests(1)
	if have := r.ForCharge(u, share, 2); have != 2*quota.Token {
		t.Errorf("with two agents it keeps %v, want 2", have)
	}
}

func TestARegionRepaysFromItsReserveOnlyWhatItHasReceived(t *testing.T) {
	r, u := afterRequests(100)
	wantReserve(t, "at first", r, u, share)
	r.Received(u, quota.Token)
	wantReserve(t, "it has received a token", r, u, share-quota.Token)
	r.Paid(u, quota.Token)
	wantReserve(t, "it has repaid that", r, u, share)

	r.Received(u, quota.Token)
	u.Now += time.Hour
	r.Decided(u, quota.MaxTokens, false)
	wantReserve(t, "it has received one long ago", r, u, share)
}

func TestAFloodOfChargesEvictsNoReserve(t *testing.T) {
	r, u := afterRequests(100)
	for i := range 3 * shardCount * generationSize {
		r.ForCharge(Use{Now: u.Now, Key: quota.Key(strconv.Itoa(i)), Limit: tenASecond}, share, 1)
	}
	wantReserve(t, "after the flood", r, u, share)
}

func TestGenerationsAreBoundedAndKeepABusyKey(t *testing.T) {
	var g generations
	const keys = 5 * generationSize
	for hash := range uint64(keys) {
		g.put(1+hash, history{})
		g.put(0, history{demand: g.holder(0)[0].demand + 1})
	}
	size, demand := len(g.young)+len(g.old), g.holder(0)[0].demand
	if size > 2*generationSize || demand != keys {
		t.Errorf("have %d keys and a demand of %v", size, demand)
	}
}

func TestAKeyRemembersARemoteChargeUntilItHasRefilled(t *testing.T) {
	var r Reserves
	u := Use{Key: "ann", Limit: tenASecond}
	u.Limit.Rate.Per = quota.MicrosOf(time.Hour)
	r.ForCharge(u, share, 1)
	for _, u.Now = range []time.Duration{0, 59 * time.Minute, 61 * time.Minute} {
		if have := r.Decided(u, quota.Token, true); have != (u.Now < time.Hour) {
			t.Errorf("after %v: have %v", u.Now, have)
		}
	}
}

func TestAnyChargedLastsAsLongAsTheSlowestKey(t *testing.T) {
	var r Reserves
	hourly := Use{Key: "ann", Limit: tenASecond}
	hourly.Limit.Rate.Per = quota.MicrosOf(time.Hour)
	r.Decided(hourly, quota.Token, true)
	if r.AnyCharged(0) {
		t.Error("a request of this region counts as a charge")
	}
	r.ForCharge(hourly, share, 1)
	r.ForCharge(Use{Key: "bob", Limit: tenASecond}, share, 1)
	for _, now := range []time.Duration{0, 59 * time.Minute, 61 * time.Minute} {
		if have := r.AnyCharged(now); have != (now < time.Hour) {
			t.Errorf("after %v: have %v", now, have)
		}
	}
}

func TestNotingARequestAllocatesNothing(t *testing.T) {
	var r Reserves
	u := Use{Key: quota.Key(strings.Repeat("k", 100)), Limit: tenASecond}
	if have := testing.AllocsPerRun(100, func() { r.Decided(u, quota.Token, true) }); have > 0 {
		t.Errorf("have %v allocations", have)
	}
}
