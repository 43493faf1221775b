package httplimit

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/quorate/quorate/regional/caller"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/httpapi"
)

func TestTheMiddlewareAndTheQueryHaveTheSameNormalForms(t *testing.T) {
	clients, err := caller.NewAddresses(caller.AddressConfig{})
	if err != nil {
		t.Fatal(err)
	}
	var have []string
	decide := func(_ context.Context, r enforce.Request) (enforce.Decision, error) {
		text := ""
		for _, d := range r.Descriptors {
			text += fmt.Sprint(d.Entries, d.Sources)
		}
		have = append(have, text)
		return enforce.Decision{}, nil
	}
	keys := [][]Key{{Path("p"), Host("h"), Bearer("t", caller.Share)}, {ClientIP("ip", clients, caller.Share), Value("p", "/x/")}}
	r := httptest.NewRequest(http.MethodGet, "http://Books.test:81//a%20b/", nil)
	r.RemoteAddr = "[64:ff9b::192.0.2.3]:9"
	r.Header.Set("Authorization", "bEARER k")
	middleware(t, Config{Decide: decide, Descriptors: keys}).ServeHTTP(httptest.NewRecorder(), r)

	q := httptest.NewRequest(http.MethodGet, "/v1/check?domain=api&p=request:path&descriptor=ip%3Dclient:ip%26p%3D/x/&h=request:host&t=request:bearer", nil)
	q.Header = http.Header{"X-Forwarded-Uri": {"//a%20b/"}, "X-Forwarded-Host": {r.Host}, "X-Forwarded-For": {r.RemoteAddr}, "Authorization": {"BEARER k"}}
	httpapi.Handler(httpapi.Config{Decide: decide, Clients: clients}).ServeHTTP(httptest.NewRecorder(), q)

	const want = "[p=/a b h=books.test t=k] [{p 4 } {h 2 }][ip=192.0.2.3 p=/x/] [{ip 3 }]"
	if len(have) != 2 || have[0] != want || have[1] != want {
		t.Errorf("have %q, want twice %q", have, want)
	}
}

func TestTheMiddlewareAndTheQueryHaveTheSameFallback(t *testing.T) {
	clients := addresses(t)
	keys := [][]Key{
		{
			Path("p"), Header("user", "X-User", caller.Else),
			Value("anonymous", "true"), ClientIP("ip", clients, caller.Refuse),
		},
		{Value("all", "1")},
	}
	const query = "domain=api&p=request:path&user=header:X-User,else:anonymous=true,ip=client:ip&descriptor=all%3D1"
	const anonymous = "[p=/a anonymous=true ip=192.0.2.1] [{p 1 } {ip 3 }][all=1] []"
	for _, c := range []struct {
		reason, method string
		header         http.Header
		want           string
	}{
		{"logged in", "GET", http.Header{"X-User": {"ann"}}, "[p=/a user=ann] [{p 1 }][all=1] []"},
		{"anonymous", "GET", http.Header{}, anonymous},
		{"an empty header", "GET", http.Header{"X-User": {""}}, anonymous},
		{"two headers", "GET", http.Header{"X-User": {"", "ann"}}, ""},
		{"a preflight", "OPTIONS", http.Header{"Origin": {"a"}, "Access-Control-Request-Method": {"GET"}}, "[all=1] []"},
	} {
		var have string
		decide := func(_ context.Context, r enforce.Request) (enforce.Decision, error) {
			for _, d := range r.Descriptors {
				have += fmt.Sprint(d.Entries, d.Sources)
			}
			return enforce.Decision{}, nil
		}
		c.header.Set("X-Forwarded-Uri", "/a")
		c.header.Set("X-Forwarded-For", "192.0.2.1")
		for target, h := range map[string]http.Handler{
			"/a":                 middleware(t, Config{Decide: decide, Descriptors: keys}),
			"/v1/check?" + query: httpapi.Handler(httpapi.Config{Decide: decide, Clients: clients}),
		} {
			have = ""
			r := httptest.NewRequest(c.method, target, nil) // from 192.0.2.1
			r.Header = c.header
			h.ServeHTTP(httptest.NewRecorder(), r)
			if have != c.want {
				t.Errorf("%s, %s: have %q, want %q", c.reason, target, have, c.want)
			}
		}
	}
}

func TestElseNeedsAKeyAfterIt(t *testing.T) {
	keys := [][]Key{{Header("user", "X-User", caller.Else)}, {Value("all", "1")}}
	_, err := New(Config{Decide: new(deciding).decide, Domain: "api", OnFailure: caller.Deny, Descriptors: keys})
	if !errors.Is(err, caller.ErrConfig) || !strings.Contains(err.Error(), "no key follows it") {
		t.Errorf("have %v", err)
	}
}

func TestTheMiddlewareChargesEqualDescriptorsOnce(t *testing.T) {
	ip := ClientIP("ip", addresses(t), caller.Refuse)
	have := 0
	decide := func(_ context.Context, r enforce.Request) (enforce.Decision, error) {
		have = len(r.Descriptors)
		return enforce.Decision{}, nil
	}
	keys := [][]Key{{Header("user", "X-User", caller.Else), ip}, {ip}}
	r := httptest.NewRequest(http.MethodGet, "/", nil)
	middleware(t, Config{Decide: decide, Descriptors: keys}).ServeHTTP(httptest.NewRecorder(), r)
	if have != 1 {
		t.Errorf("an anonymous request has %d descriptors, want 1", have)
	}
}
