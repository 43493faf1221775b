package regional

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/memory"
)

const loginRules = `
domain: api
enforcement: local_first
descriptors:
  - key: path
    value: /login
    descriptors:
      - key: remote_address
        rate_limit: {unit: hour, requests_per_unit: 1, quota: {ban: {after: 1s, within: 1m, for: 10m}}}
`

func TestAnotherSpellingEvadesNeitherALimitNorABan(t *testing.T) {
	t.Parallel()
	l := startLeader(t)
	l.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: loginRules}}})
	a := l.agent(t, "eu", "", memory.New())
	for _, c := range []struct {
		descriptor string
		isOver     bool
	}{
		{"path=/login,remote_address=2001:db8::1", false},
		{"path=/Login,remote_address=2001:db8::2", true},
		{"path=/Login,remote_address=2001:db8:1::2", false},
	} {
		if have := over(a.ask(t, 1, c.descriptor)); have != c.isOver {
			t.Fatalf("%s: have over the limit %t", c.descriptor, have)
		}
	}

	isBlocked := func(path, address string) bool {
		entries := []Entry{{Key: "remote_address", Value: address}, {Key: "path", Value: path}}
		req := Request{Domain: "api", AnyOrder: true, Descriptors: []enforce.Descriptor{{Entries: entries}}}
		d, err := a.Decide(t.Context(), req)
		if err != nil {
			t.Fatal(err)
		}
		return d.Statuses[0].Reason == enforce.Blocked
	}
	eventually(t, "the client is banned", func() bool { return isBlocked("/LOGIN", "2001:db8::3") })
	if !isBlocked("/login", "2001:db8::4") || isBlocked("/login", "2001:db8:1::4") {
		t.Error("the ban must cover the client's network in any spelling of the path, and no other")
	}
}
