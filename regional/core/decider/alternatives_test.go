package decider

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

const (
	east = "backend_name=east|model_name_override=large|"
	west = "backend_name=west|model_name_override=large|"
)

func TestAClientWaitsForTheGroupThatAdmitsFirst(t *testing.T) {
	w := newWorldOf(t, groupRules)
	for _, spent := range []enforce.Descriptor{
		d(east+"local=x", 6), d(east+"budget=x", 8), d(west+"local=x", 6), d(west+"bucket=x", 5),
	} {
		w.want("all of it", false, w.decide(0, spent))
	}
	w.book()
	dec := w.want("both groups", true,
		w.decide(1, d(east+"local=x"), d(east+"budget=x"), d(west+"local=x"), d(west+"bucket=x"), d(west+"plan=x")))
	if want := time.Hour / 5; dec.Retry.Round(time.Second) != want {
		t.Errorf("have a wait of %v, want %v, for the slower member of west", dec.Retry, want)
	}
	for i, denies := range []bool{false, false, true, true, false} {
		if s := dec.Statuses[i]; s.Denies() != denies || s.Role != enforce.UsedUp {
			t.Errorf("descriptor %d: have %+v", i, s)
		}
	}
}

func TestARequestWaitsOnlyForGroupsThatALeaseWouldHelp(t *testing.T) {
	w := newWorld(t, `domain: api
descriptors:
- key: backend_name
  descriptors:
  - {key: cold, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 10, quota: {standing_share: 0}}}
  - {key: zero, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 0}}
  - {key: one, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 1, quota: {enforcement: local_first}}}
`)
	w.onAwait = func(k quota.Key) error { w.grant(k, 1, 1, 1, quota.Whole(10)); return nil }
	w.want("the only token", false, w.decide(1, d("backend_name=east|one=x")))
	spent := []enforce.Descriptor{d("backend_name=east|cold=x"), d("backend_name=east|one=x")}
	if w.want("a spent member", true, w.decide(1, spent...)); len(w.waited) > 0 {
		t.Errorf("have waited for %v", w.waited)
	}
	cold := d("backend_name=west|cold=x")
	w.want("another group", false, w.decide(1, append(spent, cold)...))
	if len(w.waited) != 1 || w.waited[0] != key(w, cold) {
		t.Errorf("have waited for %v, want west alone", w.waited)
	}
}

func TestAnOverrideKeepsItsQuotaGroup(t *testing.T) {
	w := newWorldOf(t, groupRules)
	overridden := d(east + "local=x")
	overridden.Override, _ = rules.ParseOverride("1/minute")
	w.want("the override", false, w.decide(1, overridden, d(east+"bucket=x")))
	w.want("its group", true, w.decide(1, overridden, d(east+"bucket=x")))
	w.want("another group", false, w.decide(1, overridden, d(east+"bucket=x"), d(west+"bucket=x")))
	w.wantStatus(w.decide(0, d(east+"bucket=x", 0)), false, enforce.StandingShare, 4)
}

func TestGroupsThatShareALimitOrAMeter(t *testing.T) {
	w := newWorldOf(t, `domain: api
enforcement: local_first
descriptors:
- key: backend_name
  value: "*"
  share_threshold: true
  quota_mode: true
  rate_limits:
  - {name: all, unit: hour, requests_per_unit: 10}
  - {name: use, unit: day, quota: {meter: true}}
- {key: tenant, descriptors: [{key: backend_name, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 1}}]}
`)
	request := []enforce.Descriptor{d("backend_name=east"), d("tenant=a|backend_name=east"), d("backend_name=west")}
	w.wantStatus(w.decide(1, request...), false, enforce.StandingShare, 8)
	dec := w.want("west alone", false, w.decide(1, request...))
	if have := dec.Statuses[2].Remaining; have != 7 {
		t.Errorf("have %d left, want 7", have)
	}
	w.want("east alone", true, w.decide(1, request[:2]...))
	rule := w.e.Adoption().Set.Match("api", request[0].Entries)
	w.wantCounted(quota.Key(rule.AppendBudgetKey(nil, "api", request[0].Entries, 1)), 2)
}

func TestAReservationNamesNoAccountOfAGroupThatIsUsedUp(t *testing.T) {
	w := newWorldOf(t, groupRules)
	dec := w.decideRequest(enforce.Request{Domain: "api", Reserves: true, Descriptors: []enforce.Descriptor{
		d(east + "plan=x"), d(east + "meter=x"), d(east + "trial=x"), d(east + "zero=x"), d(west + "plan=x"),
	}})
	if all := dec.Charges.Accounts; dec.Over || len(all) != 1 || all[0].Descriptor != 4 {
		t.Errorf("have %+v", dec)
	}
	for i, s := range dec.Statuses {
		if s.Charged() != (i == 4) {
			t.Errorf("descriptor %d: have %+v", i, s)
		}
	}
}

func TestALateCostIsChargedToAGroupThatIsUsedUp(t *testing.T) {
	for _, key := range []string{"costs: after", "dialect: envoyproxy"} {
		w := newWorldOf(t, key+"\n"+groupRules)
		w.want("more than a member has", true, w.decide(6, d(east+"bucket=x"), d(east+"window=x")))
		if have := w.decide(0, d(east+"window=x", 0)).Statuses[0].Remaining; have != 1 {
			t.Errorf("%s: the other member has %d left, want 1", key, have)
		}
	}
}

func TestOverageLiftsOtherGroupsButNotItsOwn(t *testing.T) {
	w := newWorldOf(t, groupRules+`- key: paid
  descriptors:
  - key: backend_name
    quota_mode: true
    rate_limit: {unit: month, requests_per_unit: 1, quota: {algorithm: fixed_window, overage: true}}
- {key: none, descriptors: [{key: backend_name, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 0}}]}
`)
	w.want("its own", true, w.decide(5, d("paid=x|backend_name=east"), d("none=x|backend_name=east")))
	w.want("another", false, w.decide(5, d("paid=x|backend_name=east"), d("none=x|backend_name=west")))
}

func TestShadowModeOnAnAlternativeAddsNoDenial(t *testing.T) {
	const doc = `domain: api
descriptors:
- {key: backend_name, value: east, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 0}}
- key: backend_name
  value: west
  quota_mode: true
  shadow_mode: true
  rate_limit: {unit: hour, requests_per_unit: 1, quota: {standing_share: 1}}
- {key: extra, quota_mode: true, shadow_mode: true, rate_limit: {unit: month, requests_per_unit: 1}}
- {key: free, quota_mode: true, shadow_mode: true, rate_limit: {unlimited: true}}
`
	for _, fallback := range []string{"backend_name=west", "extra=a", "free=a"} {
		w := newWorldOf(t, doc)
		w.want("without a fallback", true, w.decide(1, d("backend_name=east")))
		for range 3 {
			w.want(fallback, false, w.decide(1, d("backend_name=east"), d(fallback)))
		}
	}
}

func TestWithoutQuotaGroupsAnyBucketAdmits(t *testing.T) {
	const doc = `
domain: api
descriptors:
- key: backend_name
  descriptors:
  - {key: anybody, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 2, quota: {standing_share: 1}}}
  - {key: premium, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 5, quota: {standing_share: 1}}}
`
	for head, want := range map[string]int{"": 2, "quota_groups: true": 2, "quota_groups: false": 5} {
		w := newWorld(t, head+doc)
		served := 0
		for served < 9 && !w.decide(1, d("backend_name=east|anybody=x"), d("backend_name=east|premium=x")).Over {
			served++
		}
		if served != want {
			t.Errorf("%q: have %d served, want %d", head, served, want)
		}
	}
}
