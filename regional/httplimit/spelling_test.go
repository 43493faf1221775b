package httplimit

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/quorate/quorate/regional/caller"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/httpapi"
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

	const want = "[p=/a b h=books.test t=k] [{p 1} {h 2}][ip=192.0.2.3 p=/x/] [{ip 3}]"
	if len(have) != 2 || have[0] != want || have[1] != want {
		t.Errorf("have %q, want twice %q", have, want)
	}
}
