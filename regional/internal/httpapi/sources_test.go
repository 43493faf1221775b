package httpapi

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/caller"
	"github.com/quorate/quorate/regional/enforce"
)

// gateway returns a front end that trusts the proxy 10.0.0.1, and the entries of its last request.
func gateway(t *testing.T) (ask func(query string, fields ...string) (code int, entries, detail string)) {
	t.Helper()
	clients, err := caller.NewAddresses(caller.AddressConfig{Trusted: []string{"10.0.0.1"}})
	if err != nil {
		t.Fatal(err)
	}
	var have string
	h := Handler(Config{
		Decide: func(_ context.Context, r enforce.Request) (enforce.Decision, error) {
			var all []string
			for _, d := range r.Descriptors {
				for _, e := range d.Entries {
					all = append(all, e.Key+"="+e.Value)
				}
			}
			have = strings.Join(all, " ")
			return admitted, nil
		},
		TrustQuery: func(r *http.Request) bool { return r.Header.Get("Authorization") != "" },
		Clients:    clients,
	})
	return func(query string, fields ...string) (int, string, string) {
		r := httptest.NewRequest(http.MethodGet, "/v1/check?domain=api&"+query, nil)
		for i := 0; i < len(fields); i += 2 {
			r.Header.Add(fields[i], fields[i+1])
		}
		w := httptest.NewRecorder()
		have = ""
		h.ServeHTTP(w, r)
		return w.Code, have, w.Body.String()
	}
}

func TestValuesFromWhatGatewaysSend(t *testing.T) {
	ask := gateway(t)
	traefik := []string{
		"X-Forwarded-Method", "PUT", "X-Forwarded-Host", "Shop.Example.com.:443",
		"X-Forwarded-Uri", "/a%20b//./c?x=1", "X-Forwarded-For", "198.51.100.9, 203.0.113.7, 10.0.0.1", "X-User", "ann&hits=0",
	}
	for query, want := range map[string]string{
		"user=header:X-User":                             "user=ann&hits=0",
		"user=header:x-user&descriptor=ip%3Dclient:ip":   "user=ann&hits=0 ip=203.0.113.7",
		"remote_address=client:ip":                       "remote_address=203.0.113.7",
		"a=request:method&b=request:host&c=request:path": "a=PUT b=shop.example.com c=/a b/c",
		"user=header:X-Nobody":                           "user=",
		"user=header%3AX-User&ip=client%3Aip":            "user=header:X-User ip=client:ip",
		"descriptor=user%3Dheader%253AX-User":            "user=header:X-User",
		"client_ip=x":                                    "client_ip=x",
	} {
		if code, have, detail := ask(query, traefik...); code != 200 || have != want {
			t.Errorf("%s: have %d %q %s, want %q", query, code, have, detail, want)
		}
	}
	if code, have, detail := ask("p=request:path", "X-Forwarded-Uri", "/login#1"); code != 200 || have != "p=/login" {
		t.Errorf("a fragment: have %d %q %s", code, have, detail)
	}
	if code, have, detail := ask("user=header:X-User", "X-User", "ann\xff"); code != 200 || have != "user=ann%FF" {
		t.Errorf("a name that is not UTF-8: have %d %q %s", code, have, detail)
	}
	for query, c := range map[string]struct {
		fields []string
		want   string
	}{
		"ip=client:ip":         {nil, "no header field X-Forwarded-For"},
		"ip=client:ip&why=bad": {[]string{"X-Forwarded-For", "unknown"}, "did not forward"},
		"p=request:path":       {nil, "no header field X-Forwarded-Uri"},
		"p=request:path&why=2": {[]string{"X-Forwarded-Uri", "no path"}, "X-Forwarded-Uri"},
		"h=request:host":       {nil, "no header field X-Forwarded-Host"},
		"m=request:method":     {nil, "no header field X-Forwarded-Method"},
		"u=header:":            {nil, "header:X-User"},
		"h=header:host":        {nil, "use request:host"},
		"u=header:X-User":      {[]string{"X-User", "a", "X-User", "b"}, "given more than once"},
	} {
		if code, have, detail := ask(query, c.fields...); code != 400 || have != "" || !strings.Contains(detail, c.want) {
			t.Errorf("%s %v: have %d %q %s, want %q", query, c.fields, code, have, detail, c.want)
		}
	}
}

func TestAFallbackCountsInPlaceOfAMissingValue(t *testing.T) {
	ask := gateway(t)
	fields := []string{"X-Forwarded-For", "203.0.113.7", "X-User", "ann,else:a=b"}
	for query, want := range map[string]string{
		"user=header:X-User,else:ip=client:ip":                      "user=ann,else:a=b",
		"user=header:X-None,else:ip=client:ip&b=1":                  "ip=203.0.113.7 b=1",
		"key=request:bearer,else:a%20b=c%2Cd,ip=client:ip":          "a b=c,d ip=203.0.113.7",
		"key=request:bearer,else:u=header:X-User,else:ip=client:ip": "u=ann,else:a=b",
		"key=request:bearer,else:u=header:X-None,else:ip=client:ip": "ip=203.0.113.7",
		"a=1&descriptor=user%3Dheader:X-None%2Celse:ip%3Dclient:ip": "a=1 ip=203.0.113.7",
		"user=header%3AX-None,else:ip=client:ip":                    "user=header:X-None,else:ip=client:ip",
		"else=1&note=a,else:b":                                      "else=1 note=a,else:b",
	} {
		if code, have, detail := ask(query, fields...); code != 200 || have != want {
			t.Errorf("%s: have %d %q %s, want %q", query, code, have, detail, want)
		}
	}
	for query, want := range map[string]string{
		"user=header:X-User,else:":                           "is not KEY=VALUE",
		"user=header:X-User,else:client:ip":                  "is not KEY=VALUE",
		"user=header:X-User,else:ip%3Dclient:ip":             "is not KEY=VALUE",
		"user=header:X-User,else:a=header:A,else:b":          "is not KEY=VALUE",
		"user=header:X-User,else:ip=client:address":          "unknown source",
		"user=header:X-None,else:path=request:path":          "no header field X-Forwarded-Uri",
		"ip=client:ip,else:user=header:X-User":               "cannot have a fallback",
		"a=header:A" + strings.Repeat(",else:a=header:A", 9): "too many fallbacks",
		"user=header:,else:ip=client:ip":                     "needs the name of a header field",
		"user=header:X-None,else:a=1,else:ip=client:ip":      "cannot have a fallback",
	} {
		if code, have, detail := ask(query, fields...); code != 400 || have != "" || !strings.Contains(detail, want) {
			t.Errorf("%s: have %d %q %s, want %q", query, code, have, detail, want)
		}
	}
}

// A client whose text reaches the query unescaped cannot choose its own limit or cost.
func TestHitsAndOverrideNeedPermission(t *testing.T) {
	ask := gateway(t)
	for _, query := range []string{"user=x&override=9999/second", "user=x&hits=0", "user=x&hits=5"} {
		if code, have, detail := ask(query); code != 400 || have != "" || !strings.Contains(detail, "trust_query") {
			t.Errorf("%s: have %d %q %s", query, code, have, detail)
		}
		if code, _, detail := ask(query, "Authorization", "Bearer token"); code != 200 {
			t.Errorf("%s with permission: have %d %s", query, code, detail)
		}
	}
}

// Gateways like nginx and Caddy read no body of an answer, and must close the connection if there is one.
func TestGatewaysReuseTheirConnection(t *testing.T) {
	from := map[string]bool{}
	h := handler(admitted, nil)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		from[r.RemoteAddr] = true
		h.ServeHTTP(w, r)
	}))
	defer server.Close()
	for range 5 {
		r, err := http.Get(server.URL + "/v1/check?domain=api&user=1")
		if err != nil {
			t.Fatal(err)
		}
		r.Body.Close()
	}
	if len(from) != 1 {
		t.Errorf("have %d connections", len(from))
	}
}

func TestWaitHasItsOwnDecision(t *testing.T) {
	var most time.Duration
	h := Handler(Config{
		Wait: func(_ context.Context, _ enforce.Request, d time.Duration) (enforce.Decision, error) {
			most = d
			return admitted, nil
		},
	})
	r := ask(h, "GET", "/v1/check?domain=api&user=1&wait=2s", "")
	if body, _ := io.ReadAll(r.Body); r.StatusCode != 200 || most != 2*time.Second || len(body) > 0 {
		t.Errorf("have %d, a wait of %v, %q", r.StatusCode, most, body)
	}
}

func TestAQueryChargesEqualDescriptorsOnce(t *testing.T) {
	for query, want := range map[string]int{
		"user=header:X-User,else:ip=7&descriptor=ip%3D7":     1,
		"a=1&b=2&descriptor=b%3D2%26a%3D1":                   1,
		"descriptor=a%3D1&descriptor=b%3D1&descriptor=a%3D1": 2,
		"a=1&b=2&descriptor=a%3D1":                           2,
		"a=1&a=1&a=2&descriptor=a%3D1%26a%3D2%26a%3D2":       2,
	} {
		for _, target := range queryTargets {
			r := newRecorder()
			w := post(r, target+query, "")
			if have := len(r.last.Descriptors); w.Code != 200 || have != want {
				t.Errorf("%s: have %d with %d descriptors, want %d", target+query, w.Code, have, want)
			}
		}
	}
}
