package verdict

import (
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

type (
	dryRun   = quoratev1.Verdict
	response = quoratev1.ExplainResponse
)

const newYear = 1_798_761_600

func admits(reason string) *dryRun { return &dryRun{Outcome: outcomeAdmits, Reason: reason} }

func denies(reason string, retry time.Duration) *dryRun {
	return &dryRun{Outcome: outcomeDenies, Reason: reason, RetryUs: retry.Microseconds()}
}

// explained returns the explanation of user=ann under a strict limit of 5 per minute, of which 3.4 are left.
func explained(eu, us *dryRun) *response {
	eu.Region = "eu"
	us.Region = "us"
	l := &quoratev1.ExplainedLimit{
		Rule: "shop/user", LeftMicrotokens: new(int64(3_400_000)),
		Account: &quoratev1.Account{Descriptor_: "user=ann", Limit: &quoratev1.Capacity{
			Rate: &quoratev1.Rate{Microtokens: 5e6, PerUs: 60e6}, BurstMicrotokens: 5e6,
		}},
	}
	for _, v := range []*dryRun{eu, us} {
		v.Rule = l.GetRule()
		l.Demand = append(l.Demand, &quoratev1.RegionDemand{Region: v.GetRegion(), Verdict: v, LevelMicrotokens: 1_700_000})
	}
	return &response{Verdicts: []*dryRun{eu, us}, Limits: []*quoratev1.ExplainedLimit{l}}
}

func deniedInEU(descriptor, reason string, age time.Duration) func(*response) {
	return func(x *response) {
		x.Denials = []*quoratev1.Denial{{
			Region: "eu", Descriptor_: descriptor, Rule: "shop/user", Reason: reason, AgeUs: new(age.Microseconds()),
		}}
	}
}

func withLeft(microtokens int64) func(*response) {
	return func(x *response) { x.Limits[0].LeftMicrotokens = &microtokens }
}

// monthly makes the limit a quota of 900 a month, of which some microtokens are left.
func monthly(left int64) func(*response) {
	return func(x *response) {
		x.Limits[0].LeftMicrotokens = &left
		x.Limits[0].Budget = &quoratev1.BudgetUsage{
			LimitMicrotokens: 900e6, LeftMicrotokens: left, Period: "month", WindowEndUs: newYear * 1e6,
		}
	}
}

// prepaid makes the limit a balance of some microtokens, of which a hit costs a cent.
func prepaid(left int64) func(*response) {
	return func(x *response) {
		x.Limits[0].LeftMicrotokens = &left
		x.Limits[0].HitMicrotokens = 10_000
		x.Limits[0].Budget = &quoratev1.BudgetUsage{Prepaid: true, LeftMicrotokens: left, BalanceMicrotokens: left}
	}
}

func incomplete(x *response) {
	x.Incomplete = true
	x.Limits = nil
}

func TestTheAnswerIsWhatTheRegionsSay(t *testing.T) {
	const (
		limit     = "the limit of 5 per minute (rule shop/user)"
		raise     = "; raise it for good with `quoratectl customers set --rate`, or for a while with `quoratectl limits set`."
		quota     = "the quota of 900 per month (rule shop/user)"
		exhausted = "the limit is used up (global_exhausted)"
		share     = "admitted: 1 left in its share"

		nothingToSpare = "probably denied: its share is empty, and the other regions have nothing to spare"
	)
	usedUp := func() *dryRun { return denies("global_exhausted", 11200*time.Millisecond) }
	for name, tt := range map[string]struct {
		eu, us   *dryRun
		changes  []func(*response)
		sentence string
		rowOfEU  string
	}{
		"admitted": {
			eu: admits("within_lease"), us: admits("standing_share"),
			sentence: "Admitted: within " + limit + ", with 3 left.", rowOfEU: share,
		},
		"no rule": {
			eu: admits("no_rule"), us: admits("no_rule"), changes: []func(*response){func(x *response) { x.Limits = nil }},
			sentence: "Admitted: no rule matches, so no limit applies.", rowOfEU: "admitted: no rule matches",
		},
		"shadow mode in one region": {
			eu: admits("within_lease"), us: admits("shadow"), rowOfEU: share,
			sentence: "Admitted: " + limit + " would deny it in us, but shadow mode is on; " +
				"to enforce it, turn off shadow mode in the rule or the agents.",
		},
		"overage": {
			eu: admits("shadow"), us: admits("shadow"), changes: []func(*response){monthly(0)},
			sentence: "Admitted: " + quota + " is used up, and shadow mode serves and counts the overage.",
			rowOfEU:  "admitted: in overage (shadow)",
		},
		"a shadow quota with an empty allowance": {
			eu: admits("shadow"), us: admits(""), changes: []func(*response){monthly(5e6)},
			sentence: "Admitted: " + quota + " would deny it in eu, but shadow mode is on.",
			rowOfEU:  "admitted: it would be denied without shadow mode",
		},
		"a quota that is used up during a rollout": {
			eu: &dryRun{Outcome: outcomeAdmits, Reason: "shadow", Agents: 2, ShadowAgents: 2}, us: admits(""),
			changes:  []func(*response){monthly(0)},
			sentence: "Admitted: " + quota + " would deny it in eu, but shadow mode is on.",
			rowOfEU:  "admitted: it would be denied without shadow mode",
		},
		"90 cents are left": {
			eu: &dryRun{Outcome: outcomeWouldAsk}, us: admits(""), changes: []func(*response){monthly(900_000)},
			sentence: "Probably admitted in eu: the region's share of " + quota +
				" is empty, so a request waits for more of the 0.9 left.",
			rowOfEU: "probably admitted: its share is empty, so it would ask for more",
		},
		"a bucket has less than a token, but many hits": {
			eu: &dryRun{Outcome: outcomeWouldAsk}, us: admits(""),
			changes: []func(*response){func(x *response) {
				x.Limits[0].LeftMicrotokens = new(int64(900_000))
				x.Limits[0].HitMicrotokens = 1000
			}},
			sentence: "Probably admitted in eu: the region's share of " + limit +
				" is empty, so a request waits for more.",
			rowOfEU: "probably admitted: its share is empty, so it would ask for more",
		},
		"used up": {
			eu: usedUp(), us: usedUp(), rowOfEU: "denied: " + exhausted + "; retry in 12 seconds",
			sentence: "Denied for another 12 seconds: " + limit + " is used up" + raise,
		},
		"used up for different times": {
			eu: denies("global_exhausted", time.Hour), us: usedUp(), rowOfEU: "denied: " + exhausted + "; retry in 60 minutes",
			sentence: "Denied for up to 60 minutes: " + limit + " is used up" + raise,
		},
		"different reasons": {
			eu: denies("unknown_region", 0), us: usedUp(), rowOfEU: "denied: the region is not registered (unknown_region)",
			sentence: "Denied: in eu, the region is not registered (rule shop/user); register it with `quoratectl regions add`.",
		},
		"a temporary limit of 0": {
			eu: denies("zero_limit", 0), us: admits(""), rowOfEU: "denied: the limit is 0 (zero_limit)",
			changes: []func(*response){func(x *response) {
				x.Limits[0].Temporary = []*quoratev1.TemporaryLimit{
					{Limit: "9 per minute", OwnRate: true}, {Limit: "0 per minute", UntilS: newYear},
				}
			}},
			sentence: "Denied in eu until 1 Jan 2027, 00:00 UTC: the temporary limit of 0 per minute (rule shop/user) " +
				"admits nothing; change it with `quoratectl limits set`, or end it with `quoratectl limits rm`.",
		},
		"a monthly quota": {
			eu: usedUp(), us: usedUp(), rowOfEU: "denied: " + exhausted + "; retry in 12 seconds",
			changes: []func(*response){func(x *response) {
				x.Limits[0].Budget = &quoratev1.BudgetUsage{LimitMicrotokens: 900e6, Period: "month", WindowEndUs: newYear * 1e6}
			}},
			sentence: "Denied until 1 Jan 2027, 00:00 UTC: the quota of 900 per month (rule shop/user) is used up; raise it " +
				"with `quoratectl customers set --limit`, or add credit with `quoratectl customers top-up`.",
		},
		"a plan of 0 without a balance": {
			eu: denies("zero_limit", 0), us: denies("zero_limit", 0), rowOfEU: "denied: the limit is 0 (zero_limit)",
			changes: []func(*response){func(x *response) {
				x.Limits[0].Budget = &quoratev1.BudgetUsage{Period: "month", Counter: "tokens"}
			}},
			sentence: "Denied: the quota of 0 per month (rule shop/user) admits nothing; raise it " +
				"with `quoratectl customers set --limit`, or add credit with `quoratectl customers top-up`.",
		},
		"a balance below one hit": {
			eu: usedUp(), us: usedUp(), changes: []func(*response){prepaid(9_999)}, rowOfEU: "denied: " + exhausted,
			sentence: "Denied until the next top-up: the prepaid balance (rule shop/user) is used up; " +
				"add credit with `quoratectl customers top-up`.",
		},
		"a top-up that has not reached a region": {
			eu: usedUp(), us: admits(""), changes: []func(*response){prepaid(900_000)}, rowOfEU: "denied: " + exhausted,
			sentence: "Denied in eu for now: the prepaid balance (rule shop/user) has 0.9 left at the leader, " +
				"but none in the region; " +
				"a top-up or the latest usage is still on its way, so explain again in a few seconds.",
		},
		"a top-up of a monthly quota that has not reached a region": {
			eu: usedUp(), us: admits(""), changes: []func(*response){func(x *response) {
				x.Limits[0].Budget = &quoratev1.BudgetUsage{LimitMicrotokens: 20e6, Period: "month"}
				x.Limits[0].Budget.BalanceMicrotokens = 50e6
				x.Limits[0].LeftMicrotokens = new(int64(50e6))
			}},
			rowOfEU: "denied: " + exhausted + "; retry in 12 seconds",
			sentence: "Denied in eu for now: the quota of 20 per month (rule shop/user) has 50 left at the leader, " +
				"but none in the region; " +
				"a top-up or the latest usage is still on its way, so explain again in a few seconds.",
		},
		"a local-first quota": {
			eu: admits(""), us: admits(""), rowOfEU: "admitted: it may spend all that is left, as far as it knows",
			changes: []func(*response){func(x *response) {
				x.Limits[0].Budget = &quoratev1.BudgetUsage{LimitMicrotokens: 900e6, Period: "month"}
				x.Limits[0].Enforcement = "local_first"
			}},
			sentence: "Admitted: within the quota of 900 per month (rule shop/user), with 3 left.",
		},
		"a custom quota": {
			eu: admits(""), us: admits(""), rowOfEU: "admitted: it may spend 1 before it asks for more",
			changes: []func(*response){func(x *response) {
				x.Limits[0].Budget = &quoratev1.BudgetUsage{LimitMicrotokens: 900e6, Period: "month", OwnLimit: true}
			}},
			sentence: "Admitted: within the customer's custom quota of 900 per month (instead of that of rule shop/user), " +
				"with 3 left.",
		},
		"an empty share, and no wait": {
			eu: &dryRun{Outcome: outcomeWouldAsk, Reason: "lease_empty", NoWait: true}, us: admits(""),
			sentence: "Denied in eu: the region has used its share (rule shop/user); " +
				"raise the limit's `cold_start_wait` above 0, or use `enforcement: local_first`.",
			rowOfEU: "denied: the region has used its share (lease_empty)",
		},
		"an empty share": {
			eu: &dryRun{Outcome: outcomeWouldAsk}, us: admits(""),
			sentence: "Probably admitted in eu: the region's share of " + limit +
				" is empty, so a request waits for more of the 3 left.",
			rowOfEU: "probably admitted: its share is empty, so it would ask for more",
		},
		"an empty share, and less than a token elsewhere": {
			eu: &dryRun{Outcome: outcomeWouldAsk}, us: &dryRun{Outcome: outcomeWouldAsk},
			changes:  []func(*response){withLeft(117_416)},
			sentence: "Probably denied: " + limit + " is used up" + raise,
			rowOfEU:  nothingToSpare,
		},
		"the regions have fractions, and denials go on": {
			eu: &dryRun{Outcome: outcomeWouldAsk}, us: admits(""),
			changes:  []func(*response){withLeft(1_300_000), deniedInEU("user=ann", "lease_empty", time.Second)},
			sentence: "Probably denied in eu: the client is over " + limit + raise,
			rowOfEU:  nothingToSpare + "; last denied a moment ago (lease_empty)",
		},
		"only one region knows that the limit is used up": {
			eu: &dryRun{Outcome: outcomeWouldAsk}, us: usedUp(), changes: []func(*response){withLeft(400_000)},
			sentence: "Denied in us for another 12 seconds, and probably in eu: " + limit + " is used up" + raise,
			rowOfEU:  nothingToSpare,
		},
		"over the limit, and no wait": {
			eu: &dryRun{Outcome: outcomeWouldAsk, Reason: "lease_empty", NoWait: true}, us: admits(""),
			changes:  []func(*response){withLeft(1_300_000), deniedInEU("user=ann", "lease_empty", time.Second)},
			sentence: "Denied in eu: the client is over " + limit + raise,
			rowOfEU:  "denied: the region has used its share (lease_empty)",
		},
		"over the limit, between two denials": {
			eu: admits(""), us: admits(""),
			changes: []func(*response){withLeft(1_900_000), deniedInEU("user=ann", "lease_empty", time.Second)},
			sentence: "Admitted now, but denied a moment ago in eu: too little of the limit was left " +
				"(rule shop/user)" + raise,
			rowOfEU: share + "; last denied a moment ago (lease_empty)",
		},
		"a caller who cannot wait for what is left": {
			eu: &dryRun{Outcome: outcomeWouldAsk}, us: admits(""),
			changes: []func(*response){deniedInEU("user=ann", "lease_empty", time.Second)},
			sentence: "Admitted now in us, but denied a moment ago in eu: the region had used its share, and got no " +
				"more in time (rule shop/user); give the caller a longer timeout, or use `enforcement: local_first`.",
			rowOfEU: "probably admitted: its share is empty, so it would ask for more; " +
				"last denied a moment ago (lease_empty)",
		},
		"an empty share while another region is unreachable": {
			eu: admits(""), us: &dryRun{Unknown: "it is not connected"},
			changes: []func(*response){deniedInEU("user=ann", "lease_empty", time.Second)},
			sentence: "Admitted now in eu, but denied a moment ago in eu: the region had used its share, and got no " +
				"more in time (rule shop/user); the share of us is out of reach, so check the regions with " +
				"`quoratectl doctor`.",
			rowOfEU: share + "; last denied a moment ago (lease_empty)",
		},
		"within a plan with overage": {
			eu: admits("unlimited"), us: admits("unlimited"),
			changes:  []func(*response){monthly(5e6), func(x *response) { x.Limits[0].Budget.ServesOverage = true }},
			sentence: "Admitted: within " + quota + ", with 5 left.", rowOfEU: "admitted: within the limit",
		},
		"a region does not answer": {
			eu: &dryRun{Unknown: "it is late"}, us: admits(""),
			changes: []func(*response){deniedInEU("user=ann", "global_exhausted", 3*time.Hour)},
			sentence: "Admitted in us, but unknown in eu: within " + limit +
				", with 3 left; check the regions with `quoratectl doctor`.",
			rowOfEU: "unknown: it is late; last denied 3 hours ago (global_exhausted)",
		},
		"no region answers": {
			eu: &dryRun{Unknown: "it is late"}, us: &dryRun{}, rowOfEU: "unknown: it is late",
			sentence: "Unknown: no region gave a verdict; check the regions with `quoratectl doctor`.",
		},
		"the limit refills between requests": {
			eu: admits(""), us: admits(""), changes: []func(*response){deniedInEU("user=ann", "global_exhausted", 0)},
			sentence: "Admitted now, but denied a moment ago in eu: too little of the limit was left (rule shop/user)" + raise,
			rowOfEU:  share + "; last denied a moment ago (global_exhausted)",
		},
		"another rule has denied": {
			eu: admits(""), us: admits(""),
			changes: []func(*response){deniedInEU("ip=a", "global_exhausted", 0), func(x *response) {
				x.Denials[0].Rule = "shop/ip"
			}},
			sentence: "Admitted now, but denied a moment ago in eu, as ip=a: too little of the limit was left (rule shop/ip); " +
				adviceAnotherRule + ".",
			rowOfEU: share + "; last denied a moment ago (global_exhausted)",
		},
		"a block was lifted": {
			eu: admits(""), us: admits(""), changes: []func(*response){deniedInEU("user=ann", "blocked", time.Minute)},
			sentence: "Admitted now, but denied 60 seconds ago in eu: a block or a ban denied it.",
			rowOfEU:  share + "; last denied 60 seconds ago (blocked)",
		},
		"incomplete": {
			eu: denies("unmatched", 0), us: denies("unmatched", 0), changes: []func(*response){incomplete},
			sentence: "Unknown: the rules need more keys than these, and no denial is recorded; " + adviceIncomplete + ".",
			rowOfEU:  "unknown: the rules need more keys",
		},
		"incomplete and denied": {
			eu: admits("no_rule"), us: admits("no_rule"),
			changes: []func(*response){incomplete, deniedInEU("plan=pro, user=ann", "global_exhausted", time.Hour)},
			sentence: "Denied 60 minutes ago in eu, as plan=pro, user=ann: too little of the limit was left (rule shop/user); " +
				adviceWholeKey + ".",
			rowOfEU: "unknown: the rules need more keys; last denied 60 minutes ago (global_exhausted)",
		},
	} {
		x := explained(tt.eu, tt.us)
		for _, change := range tt.changes {
			change(x)
		}
		have := Of(x, nil)
		if have.Sentence != tt.sentence {
			t.Errorf("%s:\nhave %s\nwant %s", name, have.Sentence, tt.sentence)
		}
		if row := have.Regions[0]; row.Verdict+": "+row.Details != tt.rowOfEU {
			t.Errorf("%s:\nhave %+v\nwant %s", name, row, tt.rowOfEU)
		}
	}
}

func TestWithoutVerdictsTheAnswerIsUnknown(t *testing.T) {
	x := explained(admits(""), admits(""))
	x.Verdicts = nil
	if have := Of(x, nil).Sentence; !strings.HasPrefix(have, "Unknown: no region") {
		t.Errorf("no regions: have %q", have)
	}
}

func TestTheBlockThatLastsLongestIsTheVerdict(t *testing.T) {
	blocks := []*quoratev1.Block{
		{Descriptor_: "user=ann", Ban: true, Who: "rule shop/user", Until: &timestamppb.Timestamp{Seconds: newYear + 5}},
		{Descriptor_: "user=ann", Who: "support/kim", Proven: true, Reason: "chargeback"},
	}
	const ban = "user=ann is banned by the rule shop/user until 1 Jan 2027, 00:00:05 UTC."
	const block = `user=ann is blocked by support/kim for "chargeback"`

	have := Of(explained(admits(""), denies("blocked", time.Minute)), blocks)
	want := "Denied in us with no expiry: " + block + "; lift it with `quoratectl unblock`."
	if have.Sentence != want || !slices.Equal(have.Notes, []string{ban}) {
		t.Errorf("have %q and %q", have.Sentence, have.Notes)
	}
	have = Of(explained(admits(""), admits("")), blocks)
	notes := []string{block + " with no expiry.", ban}
	if !strings.HasPrefix(have.Sentence, "Admitted") || !slices.Equal(have.Notes, notes) {
		t.Errorf("before the blocks reach a region: have %q and %q", have.Sentence, have.Notes)
	}
}

func TestTheLimitThatDeniesDecides(t *testing.T) {
	x := explained(denies("global_exhausted", 0), admits(""))
	denying := x.GetLimits()[0]
	asking := explained(&dryRun{Outcome: outcomeWouldAsk}, admits(""))
	admitting := explained(admits(""), admits(""))
	x.Limits = []*quoratev1.ExplainedLimit{asking.GetLimits()[0], denying, admitting.GetLimits()[0]}
	if have := Of(x, nil).Limit; have != denying {
		t.Errorf("have %v", have)
	}
}

func TestADenialByOverdueHoldsNamesTheirRegion(t *testing.T) {
	x := explained(&dryRun{}, denies("quota_held", time.Second))
	monthly(0)(x)
	const denial = "Denied in us: running calls hold what is left (rule shop/user); "
	if a := Of(x, nil); a.Sentence != denial+"retry when they are settled, or reserve smaller estimates." {
		t.Errorf("have %+v", a)
	}
	x.Limits[0].HoldsAwait = []string{"eu"}
	a := Of(x, nil)
	if a.Sentence != denial+adviceDoctor+"." || len(a.Notes) != 1 || !strings.Contains(a.Notes[0], "a report from eu,") {
		t.Errorf("have %+v", a)
	}
}

func TestAnEmptyShareWasOverTheLimitBesideAnExhaustedOne(t *testing.T) {
	denial := func(descriptor, reason string, firstS, lastS int64) *quoratev1.Denial {
		bursts := []*quoratev1.DenialBurst{{FirstUs: firstS * 1e6, LastUs: lastS * 1e6}}
		return &quoratev1.Denial{Descriptor_: descriptor, Rule: "shop/user", Reason: reason, Bursts: bursts}
	}
	d := denial("user=ann", "lease_empty", 100, 160)
	for name, tt := range map[string]struct {
		other *quoratev1.Denial
		want  bool
	}{
		"at the same time": {denial("user=ann", "global_exhausted", 130, 131), true},
		"just before":      {denial("user=ann", "global_exhausted", 90, 99), true},
		"an hour later":    {denial("user=ann", "global_exhausted", 3700, 3800), false},
		"another key":      {denial("user=bob", "global_exhausted", 100, 160), false},
		"another reason":   {denial("user=ann", "store_degraded", 100, 160), false},
	} {
		if have := WasOverLimit(d, d.GetBursts()[0], []*quoratev1.Denial{d, tt.other}); have != tt.want {
			t.Errorf("%s: have %t", name, have)
		}
	}
}
