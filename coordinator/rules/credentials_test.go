package rules

import (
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
		"counted in clear elsewhere":      {inForce: `{key: token}`, given: `{key: a, descriptors: [{key: token}]}`},
		"converted":                       {inForce: `{key: token}`, given: `{key: token, hash_value: true}`, want: "token"},
		"both ways": {
			inForce: mixed, given: `{key: token}, {key: token, value: "a*"}, {key: path, descriptors: [{key: token}]}`,
			want: "token token",
		},
		"an account in clear":      {stored: "api|token=abc##counter+plan", given: `{key: token}`},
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
		"a pattern":         {given: `{key: token, value: "sk-*"}`},
		"envoyproxy":        {input: Input{Dialect: DialectEnvoyproxy}, given: secret},
	} {
		c.input.InForce = mustAccept(t, apiDocument(c.inForce))
		c.input.Defaults = &Defaults{}
		_, _, err := c.input.Parse(apiDocument(c.given))
		if (err != nil) != c.refused {
			t.Errorf("%s: have %v, want a refusal: %t", name, err, c.refused)
		}
		if err != nil && (!strings.Contains(err.Error(), "customers set") || strings.Contains(err.Error(), "sk-")) {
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
