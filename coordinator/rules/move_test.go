package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func shopWith(t *testing.T, descriptors string) *Set {
	t.Helper()
	set, err := Parse([]quota.Source{{Name: "shop.yaml", Text: "{domain: shop, descriptors: [" + descriptors + "]}"}})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// perOrg returns a descriptor with limits given as NAME/UNIT/QUOTA. A single limit may be unnamed.
func perOrg(limits ...string) string {
	var items []string
	for _, l := range limits {
		f := strings.Split(l, "/")
		item := fmt.Sprintf("unit: %s, requests_per_unit: 90, quota: {%s}", f[1], f[2])
		if f[0] == "" {
			return "{key: org, rate_limit: {" + item + "}}"
		}
		items = append(items, "{name: "+f[0]+", "+item+"}")
	}
	return "{key: org, rate_limits: [" + strings.Join(items, ", ") + "]}"
}

func TestWhereAnEditTakesAnAccount(t *testing.T) {
	inPlan := func(rule string) string { return "{key: plan, value: pro, descriptors: [" + rule + "]}" }
	hashed := func(rule string) string { return strings.Replace(rule, "key: org", "key: org, hash_value: true", 1) }
	plain := perOrg("/month/")
	counted := perOrg("/month/counter: calls")
	digest := "==" + Digest("acme")
	for name, c := range map[string]struct{ old, new, key, newKey, note string }{
		"a rate beside it":   {plain, perOrg("fast/second/", "plan/month/"), "org=acme", "org=acme#plan", usageMoved},
		"a day beside it":    {plain, perOrg("daily/day/", "plan/month/"), "org=acme", "org=acme#plan", usageMoved},
		"another name":       {perOrg("a/month/"), perOrg("b/month/"), "org=acme#a", "org=acme#b", usageMoved},
		"no name":            {perOrg("a/month/"), plain, "org=acme#a", "org=acme", usageMoved},
		"a counter":          {plain, counted, "org=acme", "org=acme##counter+calls", usageMoved},
		"a counter of plans": {inPlan(plain), inPlan(counted), "plan=pro|org=acme", "org=acme##counter+calls", usageMoved},
		"no counter":         {inPlan(counted), inPlan(plain), "org=acme##counter+calls", "plan=pro|org=acme", usageMoved},
		"a hidden value": {hashed(plain), hashed(counted), "org" + digest, "org" + digest + "##counter+calls",
			usageMoved},
		"another counter": {
			counted, perOrg("/month/counter: hits"), "org=acme##counter+calls", "org=acme##counter+hits", usageMoved,
		},
		"two heirs, one named": {plain, perOrg("a/month/", `b/month/was: ""`), "org=acme", "org=acme#b", usageMoved},
		"another time zone": {
			perOrg("/month/algorithm: fixed_window"), perOrg("/month/algorithm: fixed_window, time_zone: Asia.Tokyo"),
			"org=acme", "org=acme", usageKept,
		},
		"two heirs":           {plain, perOrg("a/month/", "b/month/"), "org=acme", "", ""},
		"one of two removed":  {perOrg("a/day/", "b/month/"), perOrg("b/month/"), "org=acme#a", "", ""},
		"another unit":        {plain, perOrg("/hour/"), "org=acme", "", usageLost},
		"other hits":          {plain, perOrg("a/month/hits_per_request: 100"), "org=acme", "", ""},
		"hashed":              {plain, hashed(plain), "org=acme", "", usageLost},
		"no longer hashed":    {hashed(plain), plain, "org" + digest, "", usageLost},
		"a counter is hashed": {counted, hashed(counted), "org=acme##counter+calls", "", usageLost},
	} {
		old := shopWith(t, c.old)
		new := shopWith(t, strings.ReplaceAll(c.new, "Asia.", "Asia/"))
		_, oldLimit := old.BudgetOf(quota.Key("shop|" + c.key))
		if oldLimit == nil {
			t.Fatalf("%s: no budget counts %s", name, c.key)
		}
		newKey, l := NewEdit(old, new, quota.InvoiceVersion).Keeps(quota.Key("shop|"+c.key), oldLimit)
		if (l != nil) != (c.newKey != "") || l != nil && string(newKey) != "shop|"+c.newKey {
			t.Errorf("%s: have %q with the limit %v, want %q", name, newKey, l, c.newKey)
		}
		if diff := fmt.Sprint(Diff(old, new)); !strings.Contains(diff, c.note) {
			t.Errorf("%s: the diff %s does not say %q", name, diff, c.note)
		}
		if KeepsClasses(old, new) != (c.newKey == c.key) {
			t.Errorf("%s: KeepsClasses is %v", name, c.newKey != c.key)
		}
	}
}

func TestAnAmbiguousEditNamesTheLineThatKeepsAccounts(t *testing.T) {
	old := shopWith(t, perOrg("plan/month/"))
	new := shopWith(t, perOrg("a/month/", "b/month/"))
	advice := NewEdit(old, new, quota.InvoiceVersion).Advice()
	if len(advice) != 1 || !strings.HasSuffix(advice[0], `"a" or "b":  was: "plan"`) {
		t.Errorf("have %q", advice)
	}
}

func TestMovesFollowLaterEdits(t *testing.T) {
	a := shopWith(t, perOrg("a/month/"))
	b := shopWith(t, perOrg("b/month/"))
	c := shopWith(t, perOrg("c/month/"))
	none := func(string) bool { return false }
	twice := MovesOf(a, b).Then(b, c, none)
	if want := (Moves{{"shop/org#a", "shop/org#c"}, {"shop/org#b", "shop/org#c"}}); !slices.Equal(twice, want) {
		t.Errorf("after two edits: have %v, want %v", twice, want)
	}
	if back, want := MovesOf(a, b).Then(b, a, none), (Moves{{"shop/org#b", "shop/org#a"}}); !slices.Equal(back, want) {
		t.Errorf("after a rollback: have %v, want %v", back, want)
	}
}

func TestOnlyARivalDescriptorTakesKeysFromAClass(t *testing.T) {
	plain := perOrg("/month/")
	for other, want := range map[string]bool{"{key: ip}": true, "{key: org, value: acme}": false} {
		if have := KeepsClasses(shopWith(t, plain), shopWith(t, plain+", "+other)); have != want {
			t.Errorf("beside %s: have %v", other, have)
		}
	}
}

func TestALineageLeadsBackToTheFormerKey(t *testing.T) {
	const document = `{domain: shop, descriptors: [{key: plan, value: "a#b", descriptors: [{key: user, %s
		rate_limits: [{unit: month, requests_per_unit: 10, %s}]}]}]}`
	names := []string{
		`name: a`, `name: "50% #"`, `name: a, quota: {counter: calls}`, `name: a, quota: {counter: "per/user"}`,
	}
	entries := []Entry{{Key: "plan", Value: "a#b"}, {Key: "user", Value: "ann|x"}}
	for _, descriptor := range []string{"", "hash_value: true,", `value: "a*",`, `value: "a*", hash_value: true,`} {
		parse := func(name string) (*Set, quota.Key) {
			set, err := Parse([]quota.Source{{Name: "shop.yaml", Text: fmt.Sprintf(document, descriptor, name)}})
			if err != nil {
				t.Fatal(err)
			}
			return set, quota.Key(set.Match("shop", entries).AppendBudgetKey(nil, "shop", entries, 0))
		}
		for i, name := range names {
			oldSet, former := parse(name)
			newSet, current := parse(names[(i+1)%len(names)])
			lineage := newSet.Lineages(MovesOf(oldSet, newSet), nil)[newSet.Budgets()[0].Limit.Class()]
			if have := lineage.Keys(current); !slices.Equal(have, []quota.Key{former}) {
				t.Errorf("%s was %q, want %s", current, have, former)
			}
		}
	}
}
