package rules

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestExample(t *testing.T) {
	const limit = "rate_limit: {unit: minute, requests_per_unit: 5}"
	for _, c := range []struct{ name, descriptors, want string }{
		{"any value", "[{key: api_key, " + limit + "}]", "shop [api_key=k1]"},
		{"a value of its own", "[{key: plan, value: free, " + limit + "}]", "shop [plan=free]"},
		{"a pattern", "[{key: path, value: /api/*, " + limit + "}]", "shop [path=/api/1]"},
		{"nested descriptors", "[{key: action, value: login, descriptors: [{key: remote_address, " + limit + "}]}]", "shop [action=login remote_address=a1]"},
		{"the first that limits", "[{key: health, rate_limit: {unlimited: true}}, {key: banned, rate_limit: {unit: day, requests_per_unit: 0}}, {key: user, " + limit + "}]", "shop [user=u1]"},
		{"a rule that another one hides", "[{key: user, value: '*', " + limit + "}, {key: user, " + limit + "}]", "shop [user=1]"},
		{"no limit at all", "[{key: user}]", " []"},
		{"a key in another alphabet", "[{key: ключ, " + limit + "}]", "shop [ключ=к1]"},
		{"a key that ends like none", "[{key: key_, " + limit + "}]", "shop [key_=1]"},
	} {
		set, err := Accepted([]quota.Source{{Name: "rules.yaml", Text: "domain: shop\ndescriptors: " + c.descriptors}})
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		domain, entries := set.Example()
		if have := fmt.Sprint(domain, " ", entries); have != c.want {
			t.Errorf("%s: want %q, have %q", c.name, c.want, have)
		}
	}
}

func TestPath(t *testing.T) {
	set, _, err := Input{AllowIneffective: true}.Parse([]quota.Source{{Name: "rules.yaml", Text: `domain: shop
descriptors:
  - key: plan
    value: free
    descriptors: [{key: path, value: /a/*, descriptors: [{key: user, rate_limit: {unit: minute, requests_per_unit: 5}}]}]`}})
	if err != nil {
		t.Fatal(err)
	}
	if have, want := fmt.Sprint(set.Rules()[0].Path()), "[plan=free path=/a/* user=]"; have != want {
		t.Errorf("have %s, want %s", have, want)
	}
}
