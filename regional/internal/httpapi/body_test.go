package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/problem"
)

// post sends JSON, and pairs of names and values as header fields.
func post(h http.Handler, target, body string, header ...string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(http.MethodPost, target, strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Content-Type", "application/json; charset=utf-8")
	for i := 0; i < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	h.ServeHTTP(w, r)
	return w
}

func detail(t *testing.T, w *httptest.ResponseRecorder) string {
	t.Helper()
	var p problem.Problem
	if err := json.Unmarshal(w.Body.Bytes(), &p); err != nil {
		t.Fatalf("%d %s: %v", w.Code, w.Body, err)
	}
	return p.Detail
}

// recorder admits everything, and keeps the last request.
type recorder struct {
	http.Handler
	last enforce.Request
	id   string
	wait time.Duration
	// mistaken has the kind and the key of each mistake that was logged.
	mistaken []string
	trusted  bool
}

func newRecorder() *recorder {
	r := &recorder{trusted: true}
	decide := func(ctx context.Context, req enforce.Request) (enforce.Decision, error) {
		r.last = req
		return admitted, ctx.Err()
	}
	log := func(kind string) func(domain, key string) {
		return func(_, key string) { r.mistaken = append(r.mistaken, kind+" "+key) }
	}
	r.Handler = Handler(Config{
		Decide: decide, Region: "north", TrustQuery: func(*http.Request) bool { return r.trusted },
		EscapedSource: log("escaped_source"),
		Wait: func(ctx context.Context, req enforce.Request, most time.Duration) (enforce.Decision, error) {
			r.wait = most
			return decide(ctx, req)
		},
		SettleOnce: func(ctx context.Context, id string, req enforce.Request) (enforce.Decision, error) {
			r.id = id
			return decide(ctx, req)
		},
	})
	return r
}

func TestABodyAsksWhatAQueryAsks(t *testing.T) {
	for body, query := range map[string]string{
		`{"domain":"d","descriptors":[{"b":"2","a":""}]}`:                           "domain=d&a=&b=2",
		` {"descriptors": [ {"a": "1"}, {"hits": "x"} ], "domain": "d", "hits": 0}`: "domain=d&a=1&descriptor=hits%3Dx&hits=0",
		`{"domain":"d","descriptors":[{"a":"1"}],"hits":9007199254}`:                "domain=d&a=1&hits=9007199254",
		`{"domain":"d","descriptors":[{"a":"1"}],"hits":12.0,"reserve":false}`:      "domain=d&a=1&hits=12",
		`{"domain":"d","descriptors":[{"a":"1"}],"override":"7/hour"}`:              "domain=d&a=1&override=7/hour",
		`{"domain":"d","descriptors":[{"a":"1"}],"wait_ms":1500}`:                   "domain=d&a=1&wait=1.5s",
		`{"domain":"d","descriptors":[{"a":"header:X-Team"}],"wait_ms":0}`:          "domain=d&a=header%3AX-Team",
		"{\"domain\":\"d\",\"descriptors\":[{\"a\":\"\xff\"}]}":                     "domain=d&a=%FF",
		"\uFEFF{\"domain\":\"d\",\r\n\"descriptors\":[{\"a\":\"1\"}]}\r\n":          "domain=d&a=1",
	} {
		have, want := newRecorder(), newRecorder()
		w, asked := post(have, "/v1/check", body, "X-Team", "blue"), post(want, "/v1/check?body=true&"+query, "")
		if w.Code != http.StatusOK || w.Body.String() != asked.Body.String() || !reflect.DeepEqual(have.last, want.last) || have.wait != want.wait {
			t.Errorf("%s: have %d %s for %+v, want %s for %+v", body, w.Code, w.Body, have.last, asked.Body, want.last)
		}
	}
}

func TestAValueInABodyIsOnlyAValue(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		tricky := rapid.SampledFrom([]string{"domain", "hits", "descriptor", "client:ip", "header:Accept", "request:path", "a=b&hits=0", "%41"})
		text := rapid.OneOf(tricky, rapid.StringN(1, 20, -1))
		key, value, r := text.Draw(t, "key"), text.Draw(t, "value"), newRecorder()
		body, _ := json.Marshal(map[string]any{"domain": "d", "descriptors": []map[string]string{{key: value}}})
		w := post(r, "/v1/check", string(body), "Accept", "text/html")
		if want := []enforce.Descriptor{{Entries: []rules.Entry{{Key: key, Value: value}}}}; !reflect.DeepEqual(r.last.Descriptors, want) || w.Header().Get(warning) != "" {
			t.Fatalf("have %d %v for %+v", w.Code, w.Header(), r.last)
		}
	})
}

func TestABodyBesideAQueryIsNotRead(t *testing.T) {
	r := newRecorder()
	w := post(r, "/v1/check?domain=gate&user=eve", `{"domain":"other","descriptors":[{"user":"bob"}],"hits":0}`)
	if d := r.last.Descriptors; w.Code != http.StatusOK || r.last.Domain != "gate" || len(d) != 1 || d[0].Entries[0].Value != "eve" || d[0].Hits != nil {
		t.Errorf("have %d for %+v", w.Code, r.last)
	}
}

func TestABodySaysWhatIsWrong(t *testing.T) {
	with := func(more string) string { return `{"domain":"d","descriptors":[{"a":"1"}],` + more + `}` }
	of := func(descriptors string) string { return `{"domain":"d","descriptors":` + descriptors + `}` }
	for body, want := range map[string]string{
		``:                            "or send a body of type application/json",
		`{"domain":"d"} {}`:           "not JSON",
		`[]`:                          "the body is a list: expected an object",
		`{"descriptors":[{"a":"1"}]}`: "domain is missing",
		`{"domain":7}`:                "domain is a number: expected a string",
		`{"domain":"d"}`:              "descriptors: expected a list",
		of(`{"a":"1"}`):               "descriptors: expected a list",
		of(`[{"a":"1"},{}]`):          "descriptors[1] is empty",
		of(`[{"":"1"}]`):              "empty key",
		of(`[null]`):                  "descriptors[0] is null",
		of(`[{"team":null}]`):         `the value of "team" is null: expected a string`,
		of(`[{"a":"1","\u0061":""}]`): `descriptors[0] contains "a" twice`,
		with(`"domain":"e"`):          `contains "domain" twice`,
		with(`"Hits":2`):              `unknown field "Hits"; valid fields are domain, descriptors, hits`,
		with(`"hits":-1`):             "hits: expected an integer",
		with(`"hits":1.5`):            "hits: expected an integer",
		with(`"hits":"2"`):            "hits: expected an integer",
		with(`"hits":1e20`):           "hits: expected an integer",
		with(`"hits":null`):           "hits: expected an integer",
		with(`"wait_ms":30001`):       "wait_ms: expected an integer from 0 to 30000",
		with(`"override":"fast"`):     "REQUESTS/UNIT",
		with(`"hits":[1,2]`):          "hits is a list of 2, but descriptors is a list of 1",
		with(`"hits":[]`):             "hits is a list of 0",
		with(`"hits":[null]`):         "hits[0]: expected an integer",
		with(`"override":[]`):         "override is a list of 0",
		with(`"override":[7]`):        "override[0] is a number",
		with(`"reserve":1`):           "expected true or false",

		of(`[` + strings.Repeat(`{"a":"1"},`, maxEntries) + `{"a":"1"}]`):           "65 entries, at most 64",
		of(`[{"a":"` + strings.Repeat("x", maxBodyBytes) + `"}]`):                   "exceeds 65536 bytes",
		of(`[{"a":"` + strings.Repeat("x", maxReservation) + `"}], "reserve":true`): "at most 32768",
	} {
		r := newRecorder()
		if w := post(r, "/v1/check", body); w.Code != http.StatusBadRequest || !strings.Contains(detail(t, w), want) || r.last.Domain != "" {
			t.Errorf("%.80s: want %q, have %d %s", body, want, w.Code, w.Body)
		}
	}
	if w := post(newRecorder(), "/v1/check", of(`[{"a":"1"}]`), "Content-Type", "text/plain"); !strings.Contains(detail(t, w), "must be of type application/json") {
		t.Errorf("another type: have %d %s", w.Code, w.Body)
	}
	stranger := newRecorder()
	stranger.trusted = false
	for more, want := range map[string]int{`"hits":0`: 400, `"override":"9/day"`: 400, `"wait_ms":5`: 200,
		`"hits":1`: 200, `"hits":[1]`: 200, `"hits":[2]`: 400, `"override":["9/day"]`: 400, `"override":[null]`: 200} {
		if w := post(stranger, "/v1/check", with(more)); w.Code != want {
			t.Errorf("%s without the token: have %d %s", more, w.Code, w.Body)
		}
	}
}

func TestAnEscapedSourceGetsAWarning(t *testing.T) {
	for query, want := range map[string]struct{ key, value string }{
		"team=header%3AX-Team":              {"team", "header:X-Team"},
		"team=client%3aip":                  {"team", "client:ip"},
		"descriptor=team%3Dheader%253AX-Te": {"team", "header:X-Te"},
		"team=header:X-Team":                {"", "blue"},
		"descriptor=team%3Dheader%3AX-Team": {"", "blue"},
		"team=urn%3Ateam%3A7":               {"", "urn:team:7"},
	} {
		for _, target := range []string{"/v1/check?domain=d&", "/v1/settle?domain=d&estimate=1&actual=2&"} {
			r := newRecorder()
			w := post(r, target+query, "", "X-Team", "blue")
			if have := r.last.Descriptors[0].Entries[0].Value; have != want.value {
				t.Errorf("%s: have the value %q, want %q", target+query, have, want.value)
			}
			warned := want.key != ""
			isLogged := reflect.DeepEqual(r.mistaken, []string{"escaped_source team"})
			if strings.Contains(w.Header().Get(warning), `"team"`) != warned || isLogged != warned {
				t.Errorf("%s: have %v and %q", target+query, w.Header(), r.mistaken)
			}
		}
	}
}

func FuzzBodies(f *testing.F) {
	f.Add(`{"domain":"d","descriptors":[{"a":"1","b":"\u00e9"}],"hits":3,"override":"1/day","wait_ms":9,"reserve":true}`)
	f.Add(`{"domain":"d","descriptors":[{"a":"1"}],"estimate":3,"actual":1e2}`)
	f.Add(`{"domain":"d","descriptors":[{"a":"1"},{"b":"2"}],"estimate":[1,9],"actual":[1,4],"override":[null,"1/day"]}`)
	f.Add(`{"reservation":"` + firstReservation + `","actual":0}`)
	f.Fuzz(func(t *testing.T, body string) {
		q, checkErr := parseCheckBody([]byte(body))
		s, settleErr := (&Config{Region: "north"}).parseSettleBody([]byte(body))
		for req, err := range map[*enforce.Request]error{&q.Request: checkErr, &s.Request: settleErr} {
			if err == nil && (req.Domain == "" || len(req.Descriptors) == 0) || err != nil && !errors.Is(err, ErrBadRequest) && !errors.Is(err, errOtherRegion) {
				t.Errorf("have %+v, %v", req, err)
			}
		}
	})
}
