package rules

import (
	"testing"

	"github.com/quorate/quorate/coordinator/rules/normal"
)

const pathRules = `
- {key: path, value: /login, descriptors: [{key: user, rate_limit: {unlimited: true}}]}
- {key: path, value: /docs/}
- {key: path, value: /Files}
- {key: path, value: /files}
- {key: path, value: /MyAccount}
- {key: path, value: /café}
- {key: path, value: /api/token}
- {key: path, value: /api/admin/*}
- {key: path, value: /api/*}
- {key: path, value: /users/*/keys}
- {key: path, value: /search/*}
- {key: path, value: /Shop/*}
- {key: path, value: /shop/cart}
- {key: path, value: "*.php"}
- {key: path, value: /peer, dialect: envoyproxy, rate_limit: {unlimited: true}}
- {key: path, value: /old, descriptors: [{key: user, dialect: envoyproxy, rate_limit: {unlimited: true}}]}
- {key: path}
- {key: user, value: ann}`

func TestAPathInAnotherCaseCountsUnderTheRulesSpelling(t *testing.T) {
	set := parseDescriptors(t, pathRules)
	for _, c := range []struct {
		sent, want string
		form       normal.Form
	}{
		{"/LOGIN", "/login", 0},
		{"/Login", "/login", normal.Directory},
		{"/myaccount", "/MyAccount", 0},
		{"/CAFÉ", "/café", normal.Path},
		{"/Docs", "/docs/", normal.Path},
		{"/Docs", "/Docs", 0},
		{"/USERS/Ann/Keys", "/users/Ann/keys", 0},
		{"/Search", "/search/", normal.Directory},
		{"/Index.PHP", "/Index.php", normal.Path},
		{"/API/Orders", "/api/Orders", 0},
		{"/api/Token", "/api/token", 0},
		{"/api/Admin/X", "/api/admin/X", normal.Path},
		{"/api/Orders", "/api/Orders", 0},
		{"/Shop/cart", "/Shop/cart", 0},
		{"/Files", "/Files", 0},
		{"/files", "/files", 0},
		{"/FILES", "/Files", 0},
		{"/Other\xff", "/Other\xff", 0},
		{"/Peer", "/Peer", 0},
		{"/Old", "/Old", normal.Path},
	} {
		var sources []Source
		if c.form != 0 {
			sources = []Source{{Key: "path", Form: c.form}}
		}
		if have := set.Resolve("shop", []Entry{{"path", c.sent}}, sources)[0].Value; have != c.want {
			t.Errorf("%s in form %d: have %s, want %s", c.sent, c.form, have, c.want)
		}
	}
	if have := set.Resolve("shop", []Entry{{"user", "Ann"}}, nil)[0].Value; have != "Ann" {
		t.Errorf("a value that is no path: have %s", have)
	}
	if have := set.Readings("shop", []Entry{{"user", "bob"}, {"path", "/Login"}}); have[0][0].Value != "/login" {
		t.Errorf("typed in another order: have %v", have)
	}
}

func TestResolvingAPathAsWrittenAllocatesNothing(t *testing.T) {
	set := parseDescriptors(t, pathRules)
	for _, path := range []string{"/files", "/MyAccount", "/api/orders", "/users/Ann/keys"} {
		entries := []Entry{{"path", path}}
		if n := testing.AllocsPerRun(10, func() { set.Resolve("shop", entries, nil) }); n > 0 {
			t.Errorf("%s: %v allocations", path, n)
		}
	}
}
