package rules

import (
	"testing"
)

const pathQueryRules = `
- {key: path, value: /login, rate_limit: &rate {unit: hour, requests_per_unit: 3}}
- {key: path, value: /accounts/, descriptors: [{key: user, rate_limit: *rate}]}
- {key: path, value: /docs, rate_limit: *rate}
- {key: path, value: /docs/, rate_limit: *rate}
- {key: path, value: "/search?q=*", rate_limit: *rate}
- {key: path, value: /search, rate_limit: *rate}
- {key: path, value: /users/*/keys, rate_limit: *rate}
- {key: path, value: /users/*/*, rate_limit: *rate}
- {key: path, value: /users/*, rate_limit: *rate}
- {key: path, value: /export/*, rate_limit: *rate}
- {key: path, value: /billed, rate_limit: {unit: month, requests_per_unit: 3}}
- {key: path, value: /health, rate_limit: {unlimited: true}}
- {key: path, value: /peer, dialect: envoyproxy, rate_limit: *rate}
- {key: route, value: /login, rate_limit: *rate}
- {key: route, value: /export/*, rate_limit: *rate}
- {key: route, rate_limit: *rate}`

func TestARateLimitMatchesAPathWhateverItsQueryAndTrailingSlash(t *testing.T) {
	set := parseDescriptors(t, pathQueryRules)
	for sent, want := range map[Entry]string{
		{"path", "/login?next=/"}:    "/login",
		{"path", "/LOGIN/?next=/"}:   "/login",
		{"path", "/login#top"}:       "/login",
		{"path", "/login//"}:         "/login",
		{"path", "/accounts"}:        "/accounts/",
		{"path", "/accounts?a"}:      "/accounts/",
		{"path", "/docs/?a"}:         "/docs/",
		{"path", "/docs?a"}:          "/docs",
		{"path", "/search?page=2"}:   "/search",
		{"path", "/users/5/keys?a"}:  "/users/5/keys",
		{"path", "/users/5/keys/"}:   "/users/5/keys",
		{"path", "/export"}:          "/export/",
		{"route", "/login?next=/"}:   "/login",
		{"path", "/search?q=a"}:      "",
		{"path", "/users/5"}:         "",
		{"path", "/billed?a"}:        "",
		{"path", "/health?a"}:        "",
		{"path", "/peer?a"}:          "",
		{"route", "/export"}:         "",
		{"route", "/other?a=/login"}: "",
	} {
		if want == "" {
			want = sent.Value
		}
		if have := set.Resolve(set.Domains()[0], []Entry{sent}, nil)[0].Value; have != want {
			t.Errorf("%v: have %s, want %s", sent, have, want)
		}
	}
}

func TestAllSpellingsOfAPathHaveOneBan(t *testing.T) {
	set := parseDescriptors(t, pathQueryRules)
	domain := set.Domains()[0]
	for want, spellings := range map[string][]string{
		"/login":    {"/login", "/login?a", "/Login/"},
		"/export/a": {"/export/a", "/export/A?b", "/export/a/"},
	} {
		for _, sent := range spellings {
			if have := set.Offender(domain, []Entry{{"path", sent}}, nil, 64)[0].Value; have != want {
				t.Errorf("%s is banned as %s, want %s", sent, have, want)
			}
		}
	}
}
