package billing

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

const berlinMonths = `
domain: shop
descriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window, time_zone: Europe/Berlin}}}]
`

// chargedUntil returns an account with a full history of periods as of now. Each period's charge is its month number.
func chargedUntil(l *rules.Limit, now quota.Micros) budget.Usage {
	month := func(w rules.Window) quota.Tokens {
		return quota.Tokens(time.UnixMicro(int64(w.Start)).UTC().Add(2*time.Hour).Month()) * quota.Token
	}
	u := budget.Usage{Key: "shop|user=ann", Counted: l, Window: l.WindowAt(now)}
	u.Used = month(u.Window)
	for w := u.Window; len(u.Customer.Closed) < budget.KeptPeriods; {
		w = l.WindowAt(w.Start - 1)
		u.Customer.Closed = append([]budget.Period{{Window: w, Charged: month(w)}}, u.Customer.Closed...)
	}
	return u
}

func TestWhichPeriodsARequestMeans(t *testing.T) {
	set, err := rules.Parse([]quota.Source{{Name: "shop", Text: berlinMonths}})
	if err != nil {
		t.Fatal(err)
	}
	now := quota.Micros(time.Date(2027, time.June, 10, 12, 0, 0, 0, time.UTC).UnixMicro())
	const later = 30 * 24 * 3600 * quota.Second
	for _, tt := range []struct {
		period string
		anchor rules.Date
		after  quota.Micros // time since the first page
		want   string       // the charges; "?" for a warning about the account, "!" about the rule, "!!" for an error
	}{
		{"", 0, 0, "6"}, {"previous", 0, 0, "5"}, {"ALL", 0, 0, "3 4 5 6"},
		{"previous", 0, later, "5"},
		{"2027-04", 0, 0, "4"}, {"2027-03", 0, 0, "3"}, {"2027-06", 0, 0, "6"}, {"2027-07", 0, 0, ""},
		{"2027-04-30", 0, 0, "4"}, {"2027-05-01", 0, 0, "5"}, {"2027-03-01", 0, 0, "3"}, {"2027-06-10", 0, 0, "6"},
		{"2027-02", 0, 0, "? !"}, {"2027-02-28", 0, 0, "? !"}, {"2027-01", 0, 0, "? !!"}, {"2027-01-31", 0, 0, "? !!"},

		{"previous", 20260117, 0, "4"}, {"2027-05", 20260117, 0, "5"}, {"2027-05-16", 20260117, 0, "4"}, {"2027-05-17", 20260117, 0, "5"},
		{"2027-02", 20260117, 0, "2 !"}, {"2027-02-16", 20260117, 0, "? !"},
		{"2027-03", 20260105, 0, "3"}, {"2027-03-04", 20260105, 0, "?"},
	} {
		filter, err := parsePeriodFilter(tt.period)
		if err != nil {
			t.Fatal(err)
		}
		filter.asOf = now
		var have []string
		for _, p := range filter.apply(chargedUntil(set.Budgets()[0].Limit.AnchoredAt(tt.anchor), now+tt.after)) {
			have = append(have, p.Charged.String())
		}
		if len(filter.warnings) > 0 {
			have = append(have, "?")
			filter.warnings = nil
		}
		if err := filter.checkRetention(set.Budgets()); errors.Is(err, ErrNotKept) {
			have = append(have, "!!")
		} else if len(filter.warnings) > 0 {
			have = append(have, "!")
		}
		if strings.Join(have, " ") != tt.want {
			t.Errorf("%q with the anchor %q: have %q, want %q", tt.period, tt.anchor, have, tt.want)
		}
	}
}

// Invoicing needs the periods of a budget whose rule was removed, and the regions that were unavailable.
func TestClosedPeriodsOutliveTheirRule(t *testing.T) {
	u := budget.Usage{Key: "shop|user=ann|user=%FF##counter+plan", Used: 7, Customer: budget.Customer{Closed: []budget.Period{
		{Window: rules.Window{Start: 1, End: 2}, Limit: 50, Charged: 80, Paid: 30}, {Window: rules.Window{Start: 2, End: 3}},
	}}}
	var have []string
	for _, m := range appendPeriods(nil, nil, u, &periodFilter{kind: allPeriods}, budget.Absences{{At: 2, Region: "eu"}}) {
		have = append(have, fmt.Sprint(m.GetKeys(), m.GetName(), m.GetClosed(), m.GetChargedMicrotokens(), m.GetFromBalanceMicrotokens(), m.GetAwayAtEnd()))
	}
	if want := `map[user:ann user#2:\xff]plantrue 80 30 [eu], map[user:ann user#2:\xff]planfalse 7 0 []`; strings.Join(have, ", ") != want {
		t.Errorf("have %s, want %s", have, want)
	}
}

func TestABookmarkKeepsItsTime(t *testing.T) {
	for _, want := range []pageToken{{}, {shard: 3, after: "shop|user=a"}, {shard: 63, asOf: 1 << 50},
		{after: "shop", asOf: 1}} {
		if have, err := parsePageText(pageText(want.bytes())); err != nil || have != want {
			t.Errorf("have %+v, want %+v; %v", have, want, err)
		}
	}
}
