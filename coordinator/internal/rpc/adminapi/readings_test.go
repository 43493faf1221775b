package adminapi_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestATypedValueNamesTheKeysOfEnvoyAndOfSources(t *testing.T) {
	n, _, conn := rpctest.Serve(t)
	n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "shop.yaml", Text: `{domain: shop, descriptors: [
  {key: ip, rate_limit: {unit: minute, requests_per_unit: 9}},
  {key: ip, value: 172.16.0.0/12, rate_limit: {unlimited: true}},
  {key: secret, hash_value: true, rate_limit: {unit: minute, requests_per_unit: 9}}]}`}}})
	c := quoratev1.NewAdminClient(conn)
	key := shopKey("", "ip=2001:db8:3::7")
	want := func(what string, notes []string, err error, note, limits string) {
		t.Helper()
		all, _ := c.ListLimits(t.Context(), &quoratev1.ListLimitsRequest{})
		var have []string
		for _, l := range all.GetLimits() {
			have = append(have, l.GetDescriptor_())
		}
		if err != nil || !strings.Contains(strings.Join(notes, "\n"), note) || fmt.Sprint(have) != limits {
			t.Errorf("%s: have %q, %v and the limits %v; want %q and %s", what, notes, err, have, note, limits)
		}
	}
	const both = "[ip=2001:db8:3::/64 ip=2001:db8:3::7]"
	change, err := c.SetLimit(t.Context(), &quoratev1.SetLimitRequest{Key: key, Limit: "0/M", ForS: 60})
	want("a period that is unclear", []string{fmt.Sprint(change, err)}, nil, "a minute or a month", "[]")
	change, err = c.SetLimit(t.Context(), &quoratev1.SetLimitRequest{Key: key, Limit: "0/MIN", ForS: 60})
	want("set", change.GetNotes(), err, "two keys: ip=2001:db8:3::/64 for values from a source", both)
	_, err = c.SetLimit(t.Context(), &quoratev1.SetLimitRequest{Key: key, Limit: "5/hour", ForS: 60})
	want("another period", []string{fmt.Sprint(err)}, nil, "the rule allows 9 per minute", both)
	x, err := c.Explain(t.Context(), &quoratev1.ExplainRequest{Domain: "shop", Entries: key.GetEntries()})
	want("explain", x.GetNotes(), err, "ipv6_prefix_length", both)
	if l := x.GetLimits(); len(l) != 2 || l[0].GetAccount().GetKey() != "shop|ip=2001:db8:3::/64" || len(l[0].GetTemporary()) != 1 {
		t.Errorf("explain: have %v", l)
	}
	change, err = c.RemoveLimit(t.Context(), &quoratev1.RemoveLimitRequest{Key: key})
	want("rm", change.GetNotes(), err, "two keys", "[]")
	change, err = c.ResetLimit(t.Context(), &quoratev1.ResetLimitRequest{Key: key})
	want("reset", change.GetNotes(), err, "two keys", both)
	change, err = c.SetLimit(t.Context(), &quoratev1.SetLimitRequest{Key: shopKey("", "ip=172.16.0.1"), Limit: "0/m", ForS: 60})
	want("only one has a limit", change.GetNotes(), err, "nothing was changed for ip=172.16.0.0/12",
		"[ip=172.16.0.1 "+both[1:])
	x, err = c.Explain(t.Context(), &quoratev1.ExplainRequest{Domain: "shop", Entries: shopKey("", "secret=/hidden/").GetEntries()})
	if err != nil || len(x.GetNotes()) != 1 || strings.Contains(x.String(), "hidden") {
		t.Errorf("a hidden value: have %v, %v", x, err)
	}
}
