package decider

import (
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
)

// newTeamWorld has no tokens of the team in its region, whose share is 12 of 40.
func newTeamWorld(t *testing.T) *remoteWorld {
	w := newRemoteWorld(t, "")
	w.takeBeside("team=a", 12*quota.Token)
	return w
}

func (w *remoteWorld) wantCharges(reason string, want int, r *openRequest) *openRequest {
	w.t.Helper()
	if len(r.charges) != want {
		w.t.Fatalf("%s: have %d charges, want %d", reason, len(r.charges), want)
	}
	return r
}

// spend empties a user's share, and tells the agent that no other region has tokens.
func (w *remoteWorld) spend(user string) {
	w.takeBeside(user, 3*quota.Token)
	w.e.SetElsewhere(w.now, []quota.Elsewhere{{Key: quota.Key("api|" + user)}})
}

func TestEachLimitThatDeniesIsChargedRemotely(t *testing.T) {
	const paid, denied = quota.ChargePaid, quota.ChargeDenied
	for _, tt := range []struct {
		user, team quota.ChargeOutcome
		counted    []string
	}{
		{paid, paid, []string{"paid", "paid"}},
		{paid, denied, []string{"lost", "denied"}},
		{denied, paid, []string{"denied", "lost"}},
	} {
		w := newTeamWorld(t)
		w.takeBeside("user=ann", 3*quota.Token)
		r := w.wantCharges("both deny", 2, w.begin(d("user=ann"), d("team=a"), d("org=acme")))
		r.answerCharge(0, tt.user)
		if r.wait == nil {
			t.Fatalf("%+v: one result has decided the request", tt)
		}
		r.answerCharge(1, tt.team)
		isPaid := tt.user == paid && tt.team == paid
		w.want(fmt.Sprint(tt), !isPaid, r.finish())
		w.wantCounted(tt.counted...)
		if isPaid {
			w.wantLevel("org=acme", 299)
		} else {
			w.wantLevel("org=acme", 300)
		}
	}
}

func TestALimitThatDeniesAfterAPaymentIsChargedToo(t *testing.T) {
	w := newRemoteWorld(t, "")
	r := w.beginCharge(d("team=a"))
	w.takeBeside("team=a", 12*quota.Token)
	r.answer(quota.ChargePaid)
	w.wantCharges("after the payment", 2, r).answerCharge(1, quota.ChargePaid)
	w.want("both are paid", false, r.finish())
	w.wantCounted("paid", "paid")
}

func TestNoLimitIsChargedWhileAnotherIsSpent(t *testing.T) {
	w := newTeamWorld(t)
	w.spend("user=ann")
	w.want("the user is spent", true, w.wantCharges("the user is spent", 0, w.begin(d("user=ann"), d("team=a"))).finish())

	w.takeBeside("user=ann", -quota.Token)
	w.wantCharges("the user has just been spent", 0, w.begin(d("user=ann"), d("team=a")))
	w.now += 6 * time.Second
	w.sync(1)
	w.takeBeside("team=a", quota.Whole(uint64(w.takeBeside("team=a", 0))))
	w.wantCharges("the user has paused", 1, w.begin(d("user=ann"), d("team=a")))
}

func TestWaitingRequestsDoNotRelyOnTheSameToken(t *testing.T) {
	w := newTeamWorld(t)
	w.spend("user=ann")
	w.takeBeside("user=ann", -2*quota.Token)
	first := w.wantCharges("the first", 1, w.begin(d("user=ann"), d("team=a")))
	w.wantCharges("the second", 1, w.begin(d("user=ann"), d("team=a")))
	w.wantCharges("the third", 0, w.begin(d("user=ann"), d("team=a")))
	first.answer(quota.ChargeDenied)
	w.e.SetElsewhere(w.now, []quota.Elsewhere{{Key: "api|team=a", Tokens: 20 * quota.Token}})
	w.wantCharges("in place of the first", 1, w.begin(d("user=ann"), d("team=a")))
}

// The agent has never heard of these users, so each seems to have tokens elsewhere.
func TestALimitLosesOnlyOnePageOfPayments(t *testing.T) {
	w := newTeamWorld(t)
	lost := 0
	for i := range 30 {
		user := fmt.Sprint("user=", i)
		w.takeBeside(user, 3*quota.Token)
		if r := w.begin(d(user), d("team=a")); len(r.charges) == 2 {
			r.answerCharge(0, quota.ChargeDenied)
			r.answerCharge(1, quota.ChargePaid)
			lost++
		}
	}
	if lost != 10 {
		t.Errorf("the team has lost %d payments, want the 10 that one user may ask for at once", lost)
	}
	w.wantCharges("a user with tokens in the region", 1, w.begin(d("user=bob"), d("team=a")))
}

// newSharingWorld has no tokens of users or of their team in its region. A user's page is 2 requests, and the team
// refills 5 in a round trip.
func newSharingWorld(t *testing.T) *remoteWorld {
	return newRemoteWorldOf(t, `{domain: api, descriptors: [
		{key: user, rate_limit: {requests_per_unit: 2, unit: second, quota: {standing_share: 0}}},
		{key: team, rate_limit: {requests_per_unit: 32, unit: second, quota: {standing_share: 0}}}]}`)
}

func TestASharedLimitHasRoomForThePaymentsOfARoundTrip(t *testing.T) {
	w := newSharingWorld(t)
	for i := range 2 + 5 {
		w.wantCharges(fmt.Sprint("user ", i), 2, w.begin(d(fmt.Sprint("user=", i)), d("team=a")))
	}
	w.wantCharges("beyond a page and a round trip", 0, w.begin(d("user=ann"), d("team=a")))
}

func TestLostPaymentsGetNoRoomOfThoseInFlight(t *testing.T) {
	w := newSharingWorld(t)
	for i := range 2 {
		r := w.wantCharges(fmt.Sprint("user ", i), 2, w.begin(d(fmt.Sprint("user=", i)), d("team=a")))
		r.answerCharge(0, quota.ChargeDenied)
		r.answerCharge(1, quota.ChargePaid)
	}
	w.wantCharges("a page is lost", 0, w.begin(d("user=ann"), d("team=a")))
}

func TestPaymentsThatAreUsedDoNotCountAsLost(t *testing.T) {
	w := newTeamWorld(t)
	for i := range 30 {
		user := fmt.Sprint("user=", i)
		w.takeBeside(user, 3*quota.Token)
		r := w.wantCharges(user, 2, w.begin(d(user), d("team=a")))
		r.answerCharge(0, quota.ChargePaid)
		r.answerCharge(1, quota.ChargePaid)
	}
}

func TestAQuotaRuleWithAnAlternativePreventsNoCharge(t *testing.T) {
	doc := remoteRules(10, "minute", "") +
		"  - {key: or, quota_mode: true, rate_limit: {requests_per_unit: 100, unit: minute}}\n"
	w := newRemoteWorldOf(t, doc)
	r := w.beginCharge(d("either=x"), d("or=x"))
	r.answer(quota.ChargePaid)
	w.want("the alternative pays", false, r.finish())
}

func TestARequestIsDeniedAtOnceIfOpenChargesClaimAllThatIsLeft(t *testing.T) {
	w := newRemoteWorld(t, "")
	for range 10 {
		w.begin(d("user=ann"))
	}
	if r := w.begin(d("user=ann")); r.wait != nil || !r.Over {
		t.Errorf("have %+v and the wait %+v", r.Decision, r.wait)
	}
}

// newOutageWorld has no store, and its agent no part of the team's limit. Users have none of their 2 a second.
func newOutageWorld(t *testing.T) *remoteWorld {
	w := newRemoteWorldOf(t, `{domain: api, descriptors: [
		{key: user, rate_limit: {requests_per_unit: 2, unit: second}},
		{key: team, rate_limit: {requests_per_unit: 200, unit: second, quota: {standing_share: 0}}}]}`)
	w.fail = enforce.ErrStoreDown
	return w
}

func TestWithoutTheStoreUsersDoNotQueueForTheLimitThatTheyShare(t *testing.T) {
	w := newOutageWorld(t)
	for i := range 50 {
		w.wantCharges(fmt.Sprint("user ", i), 2, w.begin(d(fmt.Sprint("user=", i)), d("team=a")))
	}
}

// The fallback has relied on the user's token, which the debts of another agent then take from the store.
func TestTheTallyPaysForARequestThatWaitsWhileTheStoreRecovers(t *testing.T) {
	w := newRemoteWorldOf(t, `{domain: api, descriptors: [
		{key: user, rate_limit: {requests_per_unit: 10, unit: minute}},
		{key: team, rate_limit: {requests_per_unit: 200, unit: second, quota: {standing_share: 0}}}]}`, withDefaultTiming)
	w.seeAgents(2)
	w.e.Lost(w.now, 0)
	w.now += 2 * time.Second // so that requests no longer ask the store
	r := w.wantCharges("the team", 1, w.begin(d("user=ann"), d("team=a")))
	w.sync(1)
	w.comeBack(2)
	w.spend("user=ann")
	r.answer(quota.ChargeApproved)
	w.wantCharges("the user too", 2, r)
	if c := r.charges[1]; c.ID.Session != 0 || !c.StoreFailed {
		t.Fatalf("have %+v, want a charge that the region's tally may approve", c)
	}
	r.answerCharge(1, quota.ChargeApproved)
	w.want("both are approved", false, r.finish())
}

// The team's tokens are stranded in another region, so only a charge can bring one. The leader declines the user's
// charge, because their lease is on its way.
func TestARequestAwaitsOneLimitsLeaseBeforeAnotherOnesCharge(t *testing.T) {
	w := newRemoteWorldOf(t, `{domain: api, descriptors: [
		{key: user, rate_limit: {requests_per_unit: 10, unit: minute}},
		{key: team, rate_limit: {requests_per_unit: 15, unit: second}}]}`)
	user, team := key(w.world, d("user=ann")), key(w.world, d("team=a"))
	w.grant(team, 1, 3, 5, 5*quota.Token)
	w.takeBeside("user=ann", 3*quota.Token)
	r := w.wantCharges("the user", 1, w.begin(d("user=ann"), d("team=a")))
	w.takeBeside("team=a", 9*quota.Token)
	w.e.SetElsewhere(w.now, []quota.Elsewhere{
		{Key: user, Tokens: quota.Whole(5)},
		{Key: team, Advice: quota.AdviseTally, AdviceFor: time.Minute},
	})
	r.answer(quota.ChargeDeclined)
	if r.wait == nil {
		t.Fatal("the request does not wait for the user's lease")
	}
	w.grant(user, 1, 3, 5, 5*quota.Token)
	r.resume(true)
	w.wantCharges("the team", 2, r)
	r.answerCharge(1, quota.ChargePaid)
	w.want("a lease and a payment", false, r.finish())
}

// Most of the team's tokens are stranded in another region. Ann relies on the last one here while her charge is open.
func TestAStrandedLimitIsChargedIfItsLastTokenIsPromised(t *testing.T) {
	w := newRemoteWorld(t, "")
	w.takeBeside("team=a", 11*quota.Token)
	w.takeBeside("user=ann", 3*quota.Token)
	w.takeBeside("user=bob", 3*quota.Token)
	stranded := quota.Elsewhere{Key: key(w.world, d("team=a")), Advice: quota.AdviseTally, AdviceFor: time.Minute}
	w.e.SetElsewhere(w.now, []quota.Elsewhere{stranded})

	ann := w.wantCharges("ann", 1, w.begin(d("user=ann"), d("team=a")))
	bob := w.wantCharges("bob and the team", 2, w.begin(d("user=bob"), d("team=a")))
	bob.answerCharge(0, quota.ChargePaid)
	bob.answerCharge(1, quota.ChargePaid)
	w.want("bob is paid for", false, bob.finish())
	ann.answer(quota.ChargePaid)
	w.want("ann takes the last token", false, ann.finish())
}

// That happens to honest users while a store repays the last outage.
func TestADenialByTheStoreMakesNoUserAThreatInTheNextOutage(t *testing.T) {
	const users = 50 // the team's stakes would hold 10, and the refill of a round trip
	w := newRemoteWorldOf(t, `{domain: api, descriptors: [
		{key: user, rate_limit: {requests_per_unit: 10, unit: second}},
		{key: team, rate_limit: {requests_per_unit: 200, unit: second, quota: {standing_share: 0}}}]}`)
	for i := range users {
		user := fmt.Sprint("user=", i)
		w.takeBeside(user, 3*quota.Token)
		spent := quota.Elsewhere{Key: quota.Key("api|" + user), Advice: quota.AdviseDeny, AdviceFor: time.Millisecond}
		w.e.SetElsewhere(w.now, []quota.Elsewhere{spent})
		w.want("spent", true, w.begin(d(user), d("team=a")).Decision)
	}
	w.now += 200 * time.Millisecond
	w.fail = enforce.ErrStoreDown
	for i := range users {
		w.wantCharges(fmt.Sprint("user ", i), 2, w.begin(d(fmt.Sprint("user=", i)), d("team=a")))
	}
}

// The leader denies a charge while the user's tokens are on their way to this region, whose store then admits them.
func TestADeniedChargeOfAnAdmittedRequestMakesNoUserAThreat(t *testing.T) {
	const users = 10 // the team's stakes would hold 2, and 5 of a round trip
	w := newRemoteWorldOf(t, `{domain: api, descriptors: [
		{key: user, rate_limit: {requests_per_unit: 10, unit: second}},
		{key: team, rate_limit: {requests_per_unit: 32, unit: second, quota: {standing_share: 0}}}]}`)
	for i := range users {
		user := fmt.Sprint("user=", i)
		w.sync(1)
		w.takeBeside(user, 3*quota.Token)
		advice := quota.Elsewhere{Key: quota.Key("api|" + user), Advice: quota.AdviseTally, AdviceFor: time.Second}
		w.e.SetElsewhere(w.now, []quota.Elsewhere{advice})
		r := w.begin(d(user))
		w.wantCharges("an empty bucket", 1, r)
		w.now += 400 * time.Millisecond
		r.answer(quota.ChargeDenied)
		w.want("the bucket has a token by now", false, r.finish())
	}
	w.fail = enforce.ErrStoreDown
	for i := range users {
		w.wantCharges(fmt.Sprint("user ", i), 2, w.begin(d(fmt.Sprint("user=", i), 4), d("team=a")))
	}
}

// Honest users are denied while their region's store stalls, and count as threats for ten seconds.
func TestWithoutTheStoreUsersWhoWereDeniedOnceDoNotQueue(t *testing.T) {
	const users = 10 // a page is 2, and the team refills more than 8 in a round trip
	w := newOutageWorld(t)
	for i := range users {
		r := w.wantCharges("an empty limit", 1, w.begin(d(fmt.Sprint("user=", i), 2)))
		r.answer(quota.ChargeDenied)
		w.want("the leader has denied it", true, r.finish())
	}
	w.now += 2 * time.Second
	for i := range users {
		w.wantCharges(fmt.Sprint("user ", i), 2, w.begin(d(fmt.Sprint("user=", i)), d("team=a")))
	}
}

func TestWithoutTheStoreABotWastesLittleOfASharedLimit(t *testing.T) {
	w := newOutageWorld(t)
	var wasted int
	for range 40 { // round trips
		var open []*openRequest
		for range 50 {
			if r := w.begin(d("user=bot"), d("team=a")); r.wait != nil && len(r.charges) == 2 {
				open = append(open, r)
			}
		}
		w.now += 200 * time.Millisecond
		for _, r := range open {
			r.answerCharge(0, quota.ChargeDenied)
			r.answerCharge(1, quota.ChargePaid)
			wasted++
		}
	}
	const most = 2 + 2 + 8*200*lossShare/3 // a burst before the first denial, one at stake, and 8 seconds of recovery
	if wasted == 0 || wasted > most {
		t.Errorf("the bot has wasted %d payments, want 1 to %v", wasted, most)
	}
	w.wantCharges("an honest user", 2, w.begin(d("user=ann"), d("team=a")))
}
