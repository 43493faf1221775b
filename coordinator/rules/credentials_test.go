package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func apiDocument(descriptors string) []quota.Source {
	return []quota.Source{{Name: "api.yaml", Text: "{domain: api, descriptors: [" + descriptors + "]}"}}
}

func mustAccept(t *testing.T, sources []quota.Source) *Set {
	t.Helper()
	set, err := Accepted(sources)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func TestWhichNamesAreThoseOfCredentials(t *testing.T) {
	credentials := "api_key apikey X-Api-Key apiKey token access_token accessToken client_secret password " +
		"Authorization bearer cookie session session_id sessionId jwt"
	for _, key := range strings.Fields(credentials) {
		if !credentialName.MatchString(key) {
			t.Errorf("%s is no credential", key)
		}
	}
	for _, key := range strings.Fields("api_key_id tokens input_tokens generic_key key user key_name obsession") {
		if credentialName.MatchString(key) {
			t.Errorf("%s is a credential", key)
		}
	}
}

func TestWhichDescriptorsAreHashed(t *testing.T) {
	const mixed = `{key: token, hash_value: true}, {key: path, descriptors: [{key: token, hash_value: false}]}`
	for name, c := range map[string]struct {
		inForce, stored, given string
		hashAll                bool
		want                   string
	}{
		"by name":   {given: `{key: token}, {key: user}`, want: "token"},
		"opted out": {given: `{key: token, hash_value: false}`},
		"hashed further down": {
			given: `{key: user}, {key: path, descriptors: [{key: user, hash_value: true}]}`, want: "user path/user",
		},
		"a shared pattern keeps no value": {given: `{key: token, value: "a*", share_threshold: true}`},
		"counted in clear":                {inForce: `{key: token}`, given: `{key: token}, {key: token, value: "a*"}`},
		"counted in clear elsewhere": {
			inForce: `{key: token}`, given: `{key: token}, {key: a, descriptors: [{key: token}]}`, want: "a/token",
		},
		"a flag": {given: `{key: has_token, value: "true"}, {key: has_token, value: "No"}`},
		"a flag that is hashed already": {
			inForce: `{key: token, hash_value: true}`, given: `{key: token, value: "true"}`, want: "token",
		},
		"beside a flag": {
			inForce: `{key: token, value: "true"}`, given: `{key: token, value: "true"}, {key: token}`, want: "token",
		},
		"converted": {inForce: `{key: token}`, given: `{key: token, hash_value: true}`, want: "token"},
		"both ways": {
			inForce: mixed, given: `{key: token}, {key: token, value: "a*"}, {key: path, descriptors: [{key: token}]}`,
			want: "token token",
		},
		"an account in clear":      {stored: "api|token=abc", given: `{key: token}`},
		"a hashed account":         {stored: "api|token==" + Digest("abc"), given: `{key: token}`, want: "token"},
		"another domain's account": {stored: "shop|token=abc", given: `{key: token}`, want: "token"},
		"Envoy Gateway": {
			hashAll: true, stored: "api|a=a|m0=m0", inForce: `{key: a, value: a, descriptors: [{key: m0, value: m0}]}`,
			given: `{key: a, value: a, descriptors: [{key: m0, value: m0}, {key: m0}]}, {key: remote_address}`,
			want:  "a/m0",
		},
	} {
		stored := ClearKeys{}
		stored.Add(quota.Key(c.stored))
		defaults := &Defaults{HashAll: c.hashAll, StoredInClear: func() (ClearKeys, error) { return stored, nil }}
		input := Input{InForce: mustAccept(t, apiDocument(c.inForce)), Defaults: defaults}
		_, sources, err := input.Parse(apiDocument(c.given))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		var have []string
		mustAccept(t, sources).domains["api"].walk(func(n *node) {
			if n.hash {
				have = append(have, strings.TrimPrefix(n.parent.key+"/"+n.key, "api/"))
			}
		})
		if strings.Join(have, " ") != c.want {
			t.Errorf("%s: have %q, want %q", name, have, c.want)
		}
	}
}

func TestASecretInARuleIsRefused(t *testing.T) {
	const secret = `{key: token, value: sk-1, hash_value: true, rate_limit: {unit: second, requests_per_unit: 5}}`
	const clear = `{key: token, value: sk-1, rate_limit: {unit: second, requests_per_unit: 5}}`
	for name, c := range map[string]struct {
		input          Input
		inForce, given string
		refused        bool
	}{
		"new":               {given: secret, refused: true},
		"hashed by default": {given: clear, refused: true},
		"changed":           {inForce: secret, given: strings.Replace(secret, "5", "6", 1), refused: true},
		"unchanged":         {inForce: secret, given: clear + ", {key: user}"},
		"counted in clear":  {inForce: clear, given: strings.Replace(clear, "5", "6", 1)},
		"no secret":         {given: `{key: token}, {key: token, value: sk-1, hash_value: false}`},
		"a flag":            {given: `{key: token}, {key: token, value: "yes", hash_value: true}`},
		"a pattern":         {given: `{key: token, value: "sk-*"}`},
		"envoyproxy":        {input: Input{Dialect: DialectEnvoyproxy}, given: secret},
	} {
		c.input.InForce = mustAccept(t, apiDocument(c.inForce))
		c.input.Defaults = &Defaults{}
		_, _, err := c.input.Parse(apiDocument(c.given))
		if (err != nil) != c.refused {
			t.Errorf("%s: have %v, want a refusal: %t", name, err, c.refused)
		}
		if err != nil && !strings.Contains(err.Error(), "`dialect: envoyproxy`") {
			t.Errorf("%s: %v must name the dialect that lifts it", name, err)
		}
		if err != nil && (!strings.Contains(err.Error(), "write its digest") || strings.Contains(err.Error(), "sk-")) {
			t.Errorf("%s: %v must say what to do, and quote no value", name, err)
		}
	}
	if have := LintDoubts(mustAccept(t, apiDocument(secret))); len(have) != 1 {
		t.Errorf("a tolerated secret has the warnings %v, want one", have)
	}
}

func TestCredentialsInClearAreNamed(t *testing.T) {
	const descriptors = `{key: token}, {key: token, value: "a*"}, {key: secret, hash_value: false}, {key: user}`
	want := []string{"api.yaml:1: `token` in the domain `api`"}
	if have := mustAccept(t, apiDocument(descriptors)).ClearCredentials(); !slices.Equal(have, want) {
		t.Errorf("have %q, want %q", have, want)
	}
}

func TestANewRuleForAKeyInPlainTextIsHashedOrRefused(t *testing.T) {
	const (
		rate    = `rate_limit: {unit: minute, requests_per_unit: 5}`
		budget  = `rate_limit: {unit: month, requests_per_unit: 5}`
		counter = `rate_limit: {unit: month, requests_per_unit: 5, quota: {algorithm: fixed_window, counter: plan}}`
		renamed = `rate_limit: {unit: month, requests_per_unit: 5, quota: {counter: tier, was: plan}}`
		nested  = `{key: path, ` + budget + `}`
	)
	token := func(settings string) string { return `{key: token, ` + settings + `}` }
	below := func(key, settings string) string { return `{key: ` + key + `, descriptors: [` + token(settings) + `]}` }
	const free, pro = "plan, value: free", "plan, value: pro"
	for name, c := range map[string]struct {
		inForce, stored string
		given           []string
		fromXDS         bool
		want            string // of the last rule
	}{
		"other keys":          {inForce: token(rate), given: []string{token(rate), below(pro, budget)}, want: "hashed"},
		"its own counter":     {inForce: token(budget), given: []string{token(budget), below(pro, counter)}, want: "hashed"},
		"unrelated accounts":  {stored: "api|token=abc", given: []string{below(pro, budget)}, want: "hashed"},
		"an edited rule":      {inForce: token(rate), given: []string{token(budget)}, want: "clear"},
		"the same keys":       {inForce: below(free, rate), given: []string{below(free, rate), below(pro, rate)}},
		"a shared counter":    {inForce: token(counter), given: []string{token(counter), below(pro, counter)}},
		"a new counter":       {inForce: token(budget), given: []string{token(counter), below(pro, counter)}},
		"a renamed counter":   {inForce: token(counter), given: []string{below(pro, renamed)}},
		"below an old rule":   {inForce: token(rate), given: []string{token(rate + ", descriptors: [" + nested + "]")}},
		"a stored account":    {stored: "api|plan=pro|token=abc", given: []string{below(pro, budget)}},
		"a stored counter":    {stored: "api|token=abc" + counterMarker + "plan", given: []string{below(pro, counter)}},
		"a stored override":   {stored: "api|token=abc" + overrideMarker + "86400", given: []string{below(pro, rate)}},
		"xDS cannot be asked": {inForce: below(free, rate), given: []string{below(pro, rate)}, fromXDS: true, want: "clear"},
		"the first way": {
			inForce: token(counter), given: []string{token(counter), below(pro, counter+", hash_value: false")}, want: "clear",
		},
		"the second way": {
			inForce: token(counter), want: "hashed",
			given: []string{token(counter + ", hash_value: true"), below(pro, counter+", hash_value: true")},
		},
	} {
		stored := ClearKeys{}
		stored.Add(quota.Key(c.stored))
		defaults := &Defaults{AllowSecrets: c.fromXDS, StoredInClear: func() (ClearKeys, error) { return stored, nil }}
		given := apiDocument(strings.Join(c.given, ", "))
		_, sources, err := Input{InForce: mustAccept(t, apiDocument(c.inForce)), Defaults: defaults}.Parse(given)
		if c.want == "" || err != nil {
			message := fmt.Sprint(err)
			hasBothWays := strings.Contains(message, "`hash_value: false`") && strings.Contains(message, "`hash_value: true`")
			if c.want != "" || !hasBothWays {
				t.Errorf("%s: have %v, want %q", name, err, cmp.Or(c.want, "a refusal"))
			}
			continue
		}
		set := mustAccept(t, sources)
		if last := set.Rules()[len(set.Rules())-1]; last.HashValue != (c.want == "hashed") {
			t.Errorf("%s: %s is not %s", name, last.ID, c.want)
		}
		_, again, err := Input{InForce: set, Defaults: defaults}.Parse(given)
		if err != nil || !slices.Equal(again, sources) {
			t.Errorf("%s, applied again: have %v, %v", name, again, err)
		}
	}
}

func TestEachRefusalThatTheDialectLiftsSaysSo(t *testing.T) {
	const limit = `rate_limit: {unit: second, requests_per_unit: 5}`
	for _, descriptors := range []string{
		`{key: token, value: sk-1, ` + limit + `}`,
		`{key: a, value: "", ` + limit + `}`,
		`{key: a, shadow_mode: true}`,
		`{key: a, value: "x*", ` + limit + `}, {key: a, value: "xy*", ` + limit + `}`,
		`{key: a, value: "${PLAN}", ` + limit + `}`,
		`{key: masked_remote_address, value: 10.0.0.1, ` + limit + `}`,
		`{key: a, rate_limit: {unit: second, requests_per_unit: 5, replaces: [{name: gone}]}}`,
	} {
		input := Input{Defaults: &Defaults{}}
		if _, _, err := input.Parse(apiDocument(descriptors)); !strings.Contains(fmt.Sprint(err), "`dialect: envoyproxy`") {
			t.Errorf("%s: have %v", descriptors, err)
		}
		input.Dialect = DialectEnvoyproxy
		if _, _, err := input.Parse(apiDocument(descriptors)); err != nil {
			t.Errorf("%s, in the dialect: %v", descriptors, err)
		}
	}
}

func TestWhichSecretsARuleWouldExpose(t *testing.T) {
	const limit = `rate_limit: {unit: second, requests_per_unit: 5}`
	for _, c := range []struct {
		descriptors, key string
		isExposed        bool
	}{
		{`{key: client, ` + limit + `}`, "client", true},
		{`{key: client, value: "sk-*", ` + limit + `}`, "client", true},
		{`{key: other, ` + limit + `}`, "token", true}, // an override needs no rule
		{`{key: client, hash_value: true, ` + limit + `}`, "client", false},
		{`{key: client, hash_value: false, ` + limit + `}`, "client", false},
		{`{key: client, value: "sk-*", share_threshold: true, ` + limit + `}`, "client", false},
		{`{key: token, ` + limit + `}`, "token", false}, // ClearCredentials lists it
		{`{key: client, ` + limit + `}, {key: a, descriptors: [{key: client, hash_value: true}]}`, "client", false},
	} {
		have := mustAccept(t, apiDocument(c.descriptors)).ExposedKey("api", []Entry{{c.key, "sk-1"}}, []string{c.key})
		if (have == c.key) != c.isExposed {
			t.Errorf("%s: have %q", c.descriptors, have)
		}
	}
}
