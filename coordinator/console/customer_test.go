package console

import (
	"context"
	"fmt"
	"net/url"
	"reflect"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestCustomerQueryRoundTrips(t *testing.T) {
	want := customer{"my shop", "per month", map[string]string{"domain": "a&b=c#d", "budget": "+%", "tag": "x", "tag#2": "=9f", "empty": ""}}
	query, err := url.ParseQuery(want.query())
	if have := customerFromQuery(query); err != nil || !reflect.DeepEqual(have, want) {
		t.Errorf("have %#v, %v", have, err)
	}
	if have := want.String(); have != "budget=+%, domain=a&b=c#d, empty=, tag=x, tag==9f" {
		t.Errorf("have %s", have)
	}
	if have := (customer{keys: map[string]string{"user": "ann\u202e\n"}}).String(); have != `user=ann\u202e\n` {
		t.Errorf("characters that do not print: have %q", have)
	}
	if name := "O\"Neil\u00a0\\"; visible(name) != name {
		t.Errorf("a name is not as it was typed: have %s", visible(name))
	}
	if have := customerOf("shop", &quoratev1.BudgetUsage{Keys: want.keys, Override: true}).query(); have != "" {
		t.Errorf("a limit that requests bring has the page %s", have)
	}
}

func TestASearchCanBeginWithADomain(t *testing.T) {
	const descriptors = "descriptors: [{key: user, rate_limit: &no {unlimited: true}}, {key: all, rate_limit: *no}]"
	set, err := rules.Accepted([]quota.Source{
		{Name: "api", Text: "domain: api\n" + descriptors}, {Name: "shop", Text: "domain: shop\n" + descriptors},
	})
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{
		"user=Acme, Inc.":          "[api shop] user=Acme, Inc.;",
		"user=Acme, Inc., all,":    "[api shop] user=Acme, Inc.;all=;",
		"user=Mozilla (a, b c=d)":  "[api shop] user=Mozilla (a, b c=d);",
		"user=CN=a,O=b, all=1":     "[api shop] user=CN=a,O=b;all=1;",
		"shop user=ann lee  all=1": "[shop] user=ann lee;all=1;",
		"user=ann":                 "[api shop] user=ann;",
		" shop user=ann, plan=pro": "[shop] user=ann;plan=pro;",
		"api, user = ann lee":      "[api] user=ann lee;",
		"shop":                     "[api shop] shop=;",
		"shop=a b=c":               "[api shop] shop=a b=c;",
	} {
		domains, entries := readTyped(set, text)
		have := fmt.Sprint(domains, " ")
		for _, e := range entries {
			have += e.GetKey() + "=" + e.GetValue() + ";"
		}
		if have != want {
			t.Errorf("%q: have %q, want %q", text, have, want)
		}
	}
}

func TestEditsSayWhatHasChanged(t *testing.T) {
	kept := []*quoratev1.CustomerEdit{
		{OwnLimit: new(uint32(0)), Anchor: "2026-01-31", Who: "billing/stripe"},
		{OwnLimit: new(uint32(9000)), Anchor: "2026-01-31", Who: "eve (not proven)"},
		{OwnLimit: new(uint32(9000)), Anchor: "2026-01-31", TopUpId: "refund-2", TopUp: -400, Who: "unknown (not proven)"},
		{},
	}
	describe := func() (lines []string) {
		all, _ := edits(kept)
		for _, c := range all {
			lines = append(lines, strings.Join(c.Lines, "; ")+". "+c.By)
		}
		return lines
	}
	want := []string{
		"Removed the custom limit of 9,000; Removed the billing anchor. ",
		"Deducted 400 from the balance (refund-2). ",
		"Changed the limit from 0 to 9,000. By eve (name not verified).",
		"Set a custom limit of 0; Set the billing anchor to 31 Jan 2026. By stripe (billing).",
	}
	if have := describe(); !reflect.DeepEqual(have, want) {
		t.Errorf("have %q", have)
	}
	for len(kept) < keptEdits {
		kept = append(kept, &quoratev1.CustomerEdit{TopUpId: "a", TopUp: 1})
	}
	if have := describe()[keptEdits-1]; have != "Changed the record. By stripe (billing)." {
		t.Errorf("the oldest of ten, before which nothing is known: have %q", have)
	}
}

func TestAPeriodNamesTheRegionsThatWereAway(t *testing.T) {
	day := func(month time.Month, date int) *timestamppb.Timestamp {
		return timestamppb.New(time.Date(2026, month, date, 0, 0, 0, 0, time.UTC))
	}
	have := describePeriod(&quoratev1.CustomerPeriod{Start: day(1, 31), End: day(2, 28), Limit: 1000, Charged: 1250,
		FromBalance: 250, AwayAtEnd: []string{"eu"}})
	want := period{
		When: "31 Jan – 28 Feb 2026", Limit: "1,000", Charged: "1,250", FromBalance: "250", Used: 1,
		Note: "Unreachable when it ended: eu. Some usage from there is charged in a later period.",
	}
	if have != want {
		t.Errorf("have %+v", have)
	}
}

// leaderWithLosses has lost usage in a closed period.
type leaderWithLosses struct {
	quoratev1.UnimplementedAccountsServer
}

func (leaderWithLosses) ListUsage(
	_ context.Context, q *quoratev1.ListUsageRequest,
) (*quoratev1.ListUsageResponse, error) {
	if q.GetPeriod() != "all" {
		return &quoratev1.ListUsageResponse{}, nil
	}
	return &quoratev1.ListUsageResponse{Warnings: []string{"eu has dropped charges"}}, nil
}

func TestACustomersPageWarnsOfLostUsage(t *testing.T) {
	cluster := startLeader(t, func(s *grpc.Server) { quoratev1.RegisterAccountsServer(s, leaderWithLosses{}) })
	ann := customer{domain: "shop", keys: map[string]string{"user": "ann"}}
	have := New(Config{Cluster: cluster}).lossWarnings(t.Context(), ann)
	if !reflect.DeepEqual(have, []string{"Warning: eu has dropped charges."}) {
		t.Errorf("have %q", have)
	}
}

func TestUsageNamesWhatTheBalanceHasPaid(t *testing.T) {
	c := &quoratev1.Customer{
		Per: "month", Limit: 1000, Used: 1000, Period: &quoratev1.CustomerPeriod{Charged: 1250, FromBalance: 250},
	}
	want := figure{"Used", "1,000", "of 1,000 (100 %), plus 250 from the balance"}
	if have := figures(c)[0]; have != want {
		t.Errorf("have %v, want %v", have, want)
	}
	b := usageOf(c)
	b.FromBalanceMicrotokens = 250e6
	if have, want := sayUse(b, ""), "1,000 of 1,000 are used, plus 250 from the balance, and 0 are left"; have != want {
		t.Errorf("have %q, want %q", have, want)
	}
}
