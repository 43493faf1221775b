package httpapi

import (
	"strings"
	"testing"
)

const fallback = "team=header:X-Missing,else:"

var queryTargets = []string{"/v1/check?domain=d&", "/v1/settle?domain=d&estimate=1&actual=2&"}

func TestAMistakenSourceIsRefused(t *testing.T) {
	const unknown, invalid = "unknown source", "not a valid header name"
	for query, want := range map[string]string{
		"who=client:IP": unknown, "who=request:uri": unknown, "who=Header:X-Team": unknown,
		"who=headers:X-Team": unknown, "who=query:api_key": unknown, "who=cookie:sid": unknown,
		"who=clinet:ip": unknown, "who=requst:path": unknown, "who=heder:X-Team": unknown,
		"who=haeder:x-team,else:ip=1": unknown, "descriptor=who%3Darg:key": unknown,
		fallback + "who=query:api_key": unknown,

		"team=header:X-Team,else:who=Client:ip":  unknown, // also if the fallback is not needed
		"team=header:X-Team,else:who=header:X/Y": invalid,
		"team=header:X-Team,or:who=1":            invalid,
		"team=header:X-Team|who=1":               invalid,
		"team=header:X-Team%2Celse%3Awho%3D1":    invalid,
		"descriptor=team%3Dheader:X%20Team":      invalid,
	} {
		for _, target := range queryTargets {
			r := newRecorder()
			w := post(r, target+query, "", "X-Team", "blue")
			if w.Code != 400 || !strings.Contains(w.Body.String(), want) || r.last.Domain != "" {
				t.Errorf("%s: have %d %s, want 400 with %q", target+query, w.Code, w.Body, want)
			}
		}
	}
}

func TestPlainTextStaysLiteralAndAnEscapedSourceGetsAWarning(t *testing.T) {
	for _, c := range []struct{ query, value, warning, key string }{
		{fallback + "who=client%3Aip", "client:ip", "escaped_source", "who"},
		{fallback + "a=header:A,else:who=client%3Aip", "client:ip", "escaped_source", "who"},
		{"team=header:X-Team,else:who=client%3Aip", "blue", "escaped_source", "who"}, // also if it is not needed
		{"who=query%3Aapi_key", "query:api_key", "", ""},
		{"who=leader:Ann", "leader:Ann", "", ""},
		{"who=2001:db8::5", "2001:db8::5", "", ""},
		{"team=header:X-Team,else:who=client:ip", "blue", "", ""},
		{"who=urn:client:7", "urn:client:7", "", ""},
		{"who=clients", "clients", "", ""},
		{"descriptor=client%3Aid%3D7", "7", "", ""},
	} {
		for _, target := range queryTargets {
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
