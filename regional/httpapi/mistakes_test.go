package httpapi

import (
	"strings"
	"testing"
)

func TestAMistakenSourceStaysLiteralAndGetsAWarning(t *testing.T) {
	const fallback = "team=header:X-Missing,else:"
	for _, c := range []struct{ query, value, warning, key string }{
		{"who=client:IP", "client:IP", "unknown_source", "who"},
		{"who=request:uri", "request:uri", "unknown_source", "who"},
		{"who=Header:X-Team", "Header:X-Team", "unknown_source", "who"},
		{"who=headers:X-Team", "headers:X-Team", "unknown_source", "who"},
		{"who=query:api_key", "query:api_key", "unknown_source", "who"},
		{"who=cookie:sid", "cookie:sid", "unknown_source", "who"},
		{"descriptor=who%3Darg:key", "arg:key", "unknown_source", "who"},
		{fallback + "who=query:api_key", "query:api_key", "unknown_source", "who"},
		{fallback + "who=client%3Aip", "client:ip", "escaped_source", "who"},
		{fallback + "a=header:A,else:who=client%3Aip", "client:ip", "escaped_source", "who"},
		{"team=header:X-Team,else:who=client%3Aip", "blue", "escaped_source", "who"}, // also if it is not needed
		{"team=header:X-Team,or:who=1", "", "invalid_header", "team"},
		{"team=header:X-Team%2Celse%3Awho%3D1", "", "invalid_header", "team"},
		{"team=header:X-Team,else:who=client:ip", "blue", "", ""},
		{"who=urn:client:7", "urn:client:7", "", ""},
		{"who=clients", "clients", "", ""},
		{"descriptor=client%3Aid%3D7", "7", "", ""},
	} {
		for _, target := range []string{"/v1/check?domain=d&", "/v1/settle?domain=d&estimate=1&actual=2&"} {
			r := newRecorder()
			w := post(r, target+c.query, "", "X-Team", "blue")
			if w.Code != 200 {
				t.Fatalf("%s: have %d %s", target+c.query, w.Code, w.Body)
			}
			if have := r.last.Descriptors[0].Entries[0].Value; have != c.value {
				t.Errorf("%s: have the value %q, want %q", target+c.query, have, c.value)
			}
			kind, _, _ := strings.Cut(w.Header().Get(warning), ":")
			logged := strings.Join(r.mistaken, "; ")
			if want := strings.TrimSpace(c.warning + " " + c.key); kind != c.warning || logged != want {
				t.Errorf("%s: have the warning %q and the log %q, want %q", target+c.query, kind, logged, want)
			}
		}
	}
}
