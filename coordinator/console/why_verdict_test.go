package console

import (
	"strings"
	"testing"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestTheAnswerIsWhatTheRegionsSay(t *testing.T) {
	type verdict = quoratev1.Verdict
	admits := func(reason string) *verdict { return &verdict{Outcome: outcomeAdmits, Reason: reason} }
	denies := func(reason string) *verdict { return &verdict{Outcome: outcomeDenies, Reason: reason} }
	const recorded = " ago in eu, as org=acme, plan=pro. The limit was reached."
	const admitted = " A request of one hit would be admitted now in "
	const more = " The rules need more keys than these. Enter all keys of a request for a dry run."
	for name, tt := range map[string]struct {
		eu, us     *verdict
		deniedAgo  time.Duration
		incomplete bool
		want       string
	}{
		"admitted": {eu: admits("within_lease"), us: admits("standing_share"), want: "No."},
		"no rule":  {eu: admits("no_rule"), us: admits("no_rule"), want: "No: no limit applies."},
		"denied": {
			eu: denies("zero_limit"), us: denies("zero_limit"), deniedAgo: time.Second, want: "Yes: the limit is 0.",
		},
		"a block that one region lacks": {
			eu: admits(""), us: denies("blocked"), want: "Yes, in us: org=acme is blocked." + admitted + "eu.",
		},
		"an empty share": {
			eu: &verdict{Outcome: outcomeWouldAsk}, us: admits(""),
			want: "Undecided in eu: the share is empty, so a request would ask for more." + admitted + "us.",
		},
		"unknown": {
			eu: &verdict{Unknown: "it is late"}, us: admits(""), deniedAgo: time.Hour,
			want: "Unknown in eu: it is late." + admitted + "us. It was denied 60 minutes" + recorded,
		},
		"a larger request was denied": {
			eu: admits(""), us: admits(""), deniedAgo: time.Minute,
			want: "It was denied 60 s" + recorded + admitted + "eu and us.",
		},
		"denied long ago": {
			eu: admits(""), us: admits(""), deniedAgo: 3 * time.Hour, want: "No. It was denied 3 hours" + recorded,
		},
		"incomplete": {
			eu: denies("unmatched"), us: denies("unmatched"), incomplete: true, want: "Unknown: no denial is recorded." + more,
		},
		"incomplete and denied": {
			eu: admits("no_rule"), us: admits("no_rule"), incomplete: true, deniedAgo: time.Hour,
			want: "It was denied 60 minutes" + recorded + more,
		},
	} {
		tt.eu.Region = "eu"
		tt.us.Region = "us"
		x := &quoratev1.ExplainResponse{Verdicts: []*verdict{tt.eu, tt.us}, Incomplete: tt.incomplete}
		if tt.deniedAgo > 0 {
			x.Denials = []*quoratev1.Denial{{
				Region: "eu", Descriptor_: "org=acme, plan=pro", Reason: "global_exhausted",
				AgeUs: new(tt.deniedAgo.Microseconds()),
			}}
		}
		if have := strings.Join(sayVerdicts(x, nil, "org=acme is blocked"), " "); have != tt.want {
			t.Errorf("%s:\nhave %s\nwant %s", name, have, tt.want)
		}
	}
	if have := sayVerdicts(&quoratev1.ExplainResponse{}, nil, "")[0]; !strings.HasPrefix(have, "Unknown") {
		t.Errorf("an older coordinator: have %q", have)
	}
}

func TestTheLimitThatDeniesIsShown(t *testing.T) {
	limit := func(outcome quoratev1.Verdict_Outcome) *quoratev1.ExplainedLimit {
		return &quoratev1.ExplainedLimit{Demand: []*quoratev1.RegionDemand{{Verdict: &quoratev1.Verdict{Outcome: outcome}}}}
	}
	all := []*quoratev1.ExplainedLimit{limit(outcomeWouldAsk), limit(outcomeDenies), limit(outcomeAdmits)}
	if have := decisive(all); have != all[1] {
		t.Errorf("have %v", have)
	}
}

func TestRulesAreParsedOncePerEdit(t *testing.T) {
	var cache ruleCache
	documents := func(second, scope string) *quoratev1.GetRulesResponse {
		return &quoratev1.GetRulesResponse{CallerDomain: scope, Sources: []*quoratev1.Source{
			{Name: "a.yaml", Text: "domain: shop"}, {Name: "b.yaml", Text: "domain: " + second},
		}}
	}
	first, err := cache.parse(documents("api", ""))
	if again, _ := cache.parse(documents("api", "")); err != nil || again != first {
		t.Fatalf("the same rules were parsed again, or have the error %v", err)
	}
	if edited, _ := cache.parse(documents("pay", "")); !edited.HasDomain("pay") {
		t.Error("an edit is missed")
	}
	if scoped, _ := cache.parse(documents("pay", "shop")); scoped.HasDomain("pay") {
		t.Error("a scoped caller gets another domain")
	}
}
