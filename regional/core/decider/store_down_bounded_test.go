package decider

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// boundedRules give the region a share of 60 a minute.
const boundedRules = `{domain: api, descriptors: [{key: user, rate_limit: {unit: minute, requests_per_unit: 60,
  quota: {standing_share: 1}}}]}`

func newBoundedWorld(t *testing.T, agents int, set ...func(*Config)) *world {
	w := newWorld(t, boundedRules, append(set, withDefaultTiming)...)
	w.comeBack(agents)
	return w
}

// wantAll fails the test unless so many of 100 requests are admitted.
func (w *world) wantAll(what string, want int) {
	w.t.Helper()
	if have := w.passing(100, "user=ann"); have != want {
		w.t.Errorf("%s: %d requests pass, want %d", what, have, want)
	}
}

// hearLent plays the leader's answer during an outage.
func (w *world) hearLent(keys ...quota.Key) {
	w.e.Away()
	w.e.SetAsleep(quota.Asleep{Session: 1, Epoch: 1, Keys: keys})
	w.e.Lost(w.now, 0)
}

func TestABoundedPartRefillsAtItsOwnRateOnceTheOutageIsLong(t *testing.T) {
	w := newBoundedWorld(t, 1)
	w.fail = enforce.ErrStoreDown
	w.wantAll("the initial burst", 60)
	w.hearLent()
	w.now += 1200 * time.Millisecond
	w.wantAll("other agents may not have noticed yet", 0)
	w.now += 8800 * time.Millisecond
	w.wantAll("ten seconds of refill", 10)
}

func TestABoundedPartStartsFromWhatTheAgentHasSeen(t *testing.T) {
	w := newBoundedWorld(t, 2)
	w.want("most of the share", false, w.decide(50, d("user=ann")))
	w.fail = enforce.ErrStoreDown
	w.wantAll("half of the rest", 5)
}

func TestOnlyTheStoresLevelRenewsTheInitialBurst(t *testing.T) {
	w := newBoundedWorld(t, 1)
	k := key(w, d("user=ann"))
	w.grant(k, 1, 0, 1, 0) // the share is lent, so the store repays nothing
	for flap, want := range []int{60, 0, 0} {
		w.fail = enforce.ErrStoreDown
		w.wantAll(fmt.Sprint("outage ", flap), want)
		for range 5 {
			w.now += 5 * time.Second
			w.connect(1)
			w.comeBack(1)
		}
	}

	w = newBoundedWorld(t, 1)
	w.fail = enforce.ErrStoreDown
	w.wantAll("a full bucket", 60)
	w.comeBack(1)
	w.now += 30 * time.Second
	w.comeBack(1)
	w.fail = enforce.ErrStoreDown
	w.wantAll("the store is not in debt, and has refilled for 30 s", 30)
}

func TestAShareThatIsKnownToBeLentStaysSoWithoutTheLeader(t *testing.T) {
	for isLent, want := range map[bool]int{true: 0, false: 10} {
		w := newBoundedWorld(t, 1)
		w.fail = enforce.ErrStoreDown
		w.want("another key", false, w.decide(1, d("user=bob")))
		if isLent {
			w.hearLent(key(w, d("user=ann")))
		}
		w.comeBack(1)
		w.now += time.Second
		w.fail = enforce.ErrStoreDown
		w.wantAll("the initial burst", 60)
		w.now += 10 * time.Second
		w.wantAll(fmt.Sprint("lent: ", isLent), want)
	}
}

func TestAfterALongOutageAnAgentKeepsToItsPart(t *testing.T) {
	for _, policy := range []string{
		"bounded, standing_share: 1", "local, standing_share: 1",
		"local, enforcement: per_region", "local, enforcement: local_first",
	} {
		w := newWorld(t, `{domain: api, descriptors: [{key: user, rate_limit: {unit: minute, requests_per_unit: 60,
  quota: {on_store_failure: `+policy+`}}}]}`)
		w.comeBack(4)
		w.fail = enforce.ErrStoreDown
		w.e.Lost(w.now, 0)
		w.now += 70 * time.Second
		w.want("from memory", false, w.decide(10, d("user=ann")))
		w.comeBack(4)
		w.wantAll(policy+": the rest of its part", 5)
		w.now += 1500 * time.Millisecond
		w.wantAll(policy+": the rest of the store's bucket", 46)
	}
}

func TestKeysBeyondTheTableGetNoBoundedPart(t *testing.T) {
	w := newBoundedWorld(t, 1, func(c *Config) { c.MaxLocalKeys = 1 })
	w.fail = enforce.ErrStoreDown
	w.want("the first key", false, w.decide(1, d("user=bob")))
	w.wantAll("the second", 0)
	w.comeBack(1)
	w.fail = enforce.ErrStoreDown
	w.wantAll("the first was charged and forgotten", 60)
}

// newUnpaidHitWorld has no store, and no share of its limit of 2 a minute.
func newUnpaidHitWorld(t *testing.T) *remoteWorld {
	w := newRemoteWorldOf(t, remoteRules(2, "minute", ""))
	w.fail = enforce.ErrStoreDown
	return w
}

// answerRepayment lets the agent repay its one unpaid hit, and returns the purpose of that charge.
func (w *remoteWorld) answerRepayment(outcome quota.ChargeOutcome) quota.ChargePurpose {
	w.t.Helper()
	charges := w.e.Remote().Unsent().Charges
	if len(charges) != 1 {
		w.t.Fatalf("have %d repayments, want 1", len(charges))
	}
	m := quota.RemoteCharges{Results: []quota.ChargeResult{{ID: charges[0].ID, Outcome: outcome}}}
	w.e.Remote().Receive(m, func(quota.Key) {})
	w.e.Remote().Unsent()
	return charges[0].Purpose
}

func TestARemoteChargePaysWithoutStoreOrSession(t *testing.T) {
	for outcome, want := range map[quota.ChargeOutcome][]string{
		quota.ChargePaid:     {"paid"},
		quota.ChargeDenied:   {"denied"},
		quota.ChargeDeclined: {"credit", "declined"},
	} {
		w := newUnpaidHitWorld(t)
		r := w.begin(d("user=ann"))
		if len(r.charges) != 1 || r.charges[0].ID.Session != 0 {
			t.Fatalf("have the charges %+v, want one without a session", r.charges)
		}
		r.answer(outcome)
		w.want(want[0], outcome == quota.ChargeDenied, r.finish())
		w.wantCounted(want...)
	}
}

func TestARequestThatTheStoreDecidesWhileItCatchesUpIsNotDegraded(t *testing.T) {
	w := newUnpaidHitWorld(t)
	w.e.Lost(w.now, 0)
	w.now += 2 * time.Second
	w.comeBack(4)
	r := w.begin(d("user=ann"))
	if len(r.charges) != 1 || r.charges[0].ID.Session != 0 {
		t.Fatalf("have the charges %+v, want one of the fallback", r.charges)
	}
	r.answer(quota.ChargePaid)
	if w.want("paid", false, r.finish()).Degraded {
		t.Error("the answer says that the store was unavailable")
	}
}

func TestOnlyAPaymentAllowsAnotherUnpaidHit(t *testing.T) {
	w := newUnpaidHitWorld(t)
	w.e.Remote().SetUp(false)
	ask := func(what string, over bool, hits uint64) {
		t.Helper()
		w.want(what, over, w.begin(d("user=ann", hits)).finish())
	}
	ask("more than a hit", true, 2)
	ask("the unpaid hit", false, 1)
	ask("a second one", true, 1)

	w.now += 10 * time.Second
	w.comeBack(1)
	w.fail = enforce.ErrStoreDown
	ask("after the store was back", true, 1)

	w.e.Remote().SetUp(true)
	w.answerRepayment(quota.ChargeDenied)
	w.now += 30 * time.Second
	if purpose := w.answerRepayment(quota.ChargePaid); purpose != quota.ForCredit {
		t.Errorf("an unpaid hit of 40 s is repaid with the purpose %d", purpose)
	}
	w.e.Remote().SetUp(false)
	ask("after the payment", false, 1)

	w.now += time.Hour
	w.e.Remote().SetUp(true)
	if purpose := w.answerRepayment(quota.ChargeWaived); purpose != quota.ForOldCredit {
		t.Errorf("an unpaid hit of an hour is repaid with the purpose %d", purpose)
	}
	w.wantCounted("credit", "repaid", "credit", "waived")
}

func TestAnUnpaidHitAgesFromItsAdmission(t *testing.T) {
	const age = 150 * time.Second // a minute to fill, and a hit for each of three regions
	for after, want := range map[time.Duration]quota.ChargePurpose{
		age - time.Millisecond: quota.ForCredit, age: quota.ForOldCredit,
	} {
		w := newRemoteWorldOf(t, remoteRules(2, "minute", ""))
		w.e.Remote().SetUp(false)
		w.slow = func() { w.now += 250 * time.Millisecond }
		w.want("after the store's timeout", false, w.begin(d("user=ann")).Decision)
		w.now += after
		w.e.Remote().SetUp(true)
		if have := w.answerRepayment(quota.ChargePaid); have != want {
			t.Errorf("%v after its admission: have the purpose %d, want %d", after, have, want)
		}
	}
}

func TestAnUnpaidHitDeniesNothingThatABucketPays(t *testing.T) {
	w := newUnpaidHitWorld(t)
	w.timeLeft = 20 * time.Millisecond
	w.want("a caller who cannot wait", false, w.begin(d("user=ann")).finish())
	w.timeLeft = time.Second
	r := w.begin(d("user=ann"))
	r.answerCharge(slices.IndexFunc(r.charges, func(c quota.RemoteCharge) bool { return c.Purpose == quota.ForRequest }),
		quota.ChargePaid)
	w.want("one who can", false, r.finish())
}

func TestADryRunKnowsOfUnpaidHits(t *testing.T) {
	w := newUnpaidHitWorld(t)
	w.e.Remote().SetUp(false)
	for _, over := range []bool{false, true} {
		look, err := w.e.Look(t.Context(), w.now,
			enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{d("user=ann")}})
		if err != nil {
			t.Fatal(err)
		}
		w.want("the dry run", over, look)
		w.want("the request", over, w.begin(d("user=ann")).finish())
	}
}

func TestReservedTokensLeaveNoRoomForRefill(t *testing.T) {
	for _, policy := range []string{"bounded", "local"} {
		w := newWorld(t, `{domain: api, descriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: 60,
  quota: {standing_share: 1, on_store_failure: `+policy+`}}}]}`)
		w.comeBack(4)
		w.fail = enforce.ErrStoreDown
		w.e.Lost(w.now, 0)
		w.now += 70 * time.Second
		w.fail = nil
		w.slow = func() {
			w.now += 500 * time.Millisecond
			w.fail = enforce.ErrStoreDown
			w.wantAll(policy+": a part of 15, less the 5 that wait for the store", 10)
		}
		w.want(policy+": the reserved tokens", false, w.decide(5, d("user=ann")))
	}
}

// Requests fail by turns, as if their other limit were on a lost node of a Redis Cluster. No poll succeeds.
func TestAStoreThatWorksInPartDoesNotHandOutTheRefillOfMemory(t *testing.T) {
	w := newBoundedWorld(t, 1)
	admitted := 0
	for range 600 {
		w.now += 200 * time.Millisecond
		w.fail = enforce.ErrStoreDown
		admitted += w.passing(1, "user=ann")
		w.hearLent()
		w.fail = nil
		admitted += w.passing(1, "user=ann")
		w.want("a key without a debt", false, w.decide(1, d(fmt.Sprint("user=", w.now))))
	}
	if admitted < 60+115 || admitted > 60+120+60 {
		t.Errorf("%d requests pass in two minutes, want a burst of 60, the refill of 120, and at most 60 more", admitted)
	}
	w.want("such a key has the store's whole bucket", false, w.decide(60, d("user=bob")))
}

// The agent forgets the bucket of a share that an edit has ended, so the old rules would find a new burst each time.
func TestARequestThatHasWaitedGetsNoPartOfAShareThatHasEnded(t *testing.T) {
	w := newBoundedWorld(t, 1)
	w.slow = func() { w.adopt(strings.Replace(boundedRules, "standing_share: 1", "standing_share: 0", 1)) }
	w.want("by the adopted rules", true, w.decide(5, d("user=ann")))
}

// The session outlasts the outage. Of two agents, this one admits its whole part, which is 5 a second.
func TestADebtIsForgivenOnlyForRefillThatNoAgentCouldSpend(t *testing.T) {
	const doc = `{domain: api, descriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: 10,
  quota: {standing_share: 1}}}]}`
	for agentsAway, want := range map[int]quota.Tokens{1: -30 * quota.Token, 2: 5 * quota.Token} {
		w := newWorld(t, doc, withDefaultTiming)
		w.connect(1)
		w.comeBack(2)
		w.fail = enforce.ErrStoreDown
		admitted := w.passing(10, "user=ann")
		for range 8 {
			w.e.Away()
			w.e.SetAsleep(quota.Asleep{Session: 1, Epoch: 1, Agents: agentsAway})
			w.now += time.Second
			w.e.Lost(w.now, 0)
			admitted += w.passing(10, "user=ann")
		}
		w.comeBack(2)
		k := key(w, d("user=ann"))
		have := w.level(k, w.e.Adoption().StandingAt(k, w.time(), 0))
		if admitted != 40 || have != want {
			t.Errorf("%d agents away: %d are admitted, and the store has %v, want %v", agentsAway, admitted, have, want)
		}
	}
}

func TestADenialFromBeforeAnOutagePausesNoChargeInIt(t *testing.T) {
	w := newRemoteWorldOf(t, remoteRules(2, "minute", "algorithm: sliding_window_log"))
	w.e.Lost(w.now, 0)
	w.comeBack(1)
	before := w.begin(d("user=ann"))
	if len(before.charges) != 1 || before.charges[0].StoreFailed {
		t.Fatalf("have the charges %+v, want one that no tally may pay", before.charges)
	}
	before.answer(quota.ChargeDenied)
	before.finish()
	if paused := w.begin(d("user=ann")); len(paused.charges) != 0 {
		t.Errorf("have the charges %+v while the store works, want none", paused.charges)
	}
	w.fail = enforce.ErrStoreDown
	if during := w.begin(d("user=ann")); len(during.charges) != 1 || !during.charges[0].StoreFailed {
		t.Errorf("have the charges %+v, want one for the tally", during.charges)
	}
}

// Each of twelve agents has one token of the team's limit, and the first request relies on it.
func TestAPartThatIsPromisedGetsACharge(t *testing.T) {
	w := newUnpaidHitWorld(t)
	w.comeBack(12)
	w.fail = enforce.ErrStoreDown
	first := w.begin(d("user=ann"), d("team=a"))
	second := w.begin(d("user=bob"), d("team=a"))
	if len(first.charges) != 1 || len(second.charges) != 2 {
		t.Errorf("have %d and %d charges, want 1 and 2", len(first.charges), len(second.charges))
	}
}
