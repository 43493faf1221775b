//go:build gateways

package gateways

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	health "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// pageOrigin is the origin that the samples allow.
const pageOrigin = "https://app.example"

const exemptClient = `
  - {key: user, value: staff, rate_limit: {unlimited: true}}
  - {key: remote_address, value: 127.0.70.3, rate_limit: {unlimited: true}}
`

// Browsers and gRPC clients get through, and can read their denials.
func TestGatewaysServeAllKindsOfClients(t *testing.T) {
	eachGateway(t, func(t *testing.T, s setup) {
		agents := startAgents(t, folderWith(t, fewRequests+exemptClient), 1, net.Listen)
		s = s.with("#cors ", "").with(s.hsts...).with(s.grpc...)
		url := s.start(t, agents, application(t, allowOrigin(pageOrigin)))
		testUserOrAddress(t, url)
		testPreflights(t, url)
		s.testHeaders(t, url)
		s.testOwnHeaders(t, url)
		s.testGRPC(t, url)
	})
}

// allowOrigin is an application that answers preflights itself. Below /limited it has a rate limiter of its own, which
// denies /limited/spent.
func allowOrigin(origin string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Access-Control-Allow-Origin", origin)
		w.Header().Set("Access-Control-Allow-Headers", "x-user")
		if strings.HasPrefix(r.URL.Path, "/limited") {
			for _, name := range limitHeaders {
				w.Header().Set(name, applicationsValue)
			}
		}
		if r.URL.Path == "/limited/spent" {
			w.Header().Set("Retry-After", applicationsValue)
			w.Header().Set("X-RateLimit-Reason", applicationsValue)
			w.WriteHeader(http.StatusTooManyRequests)
		}
	}
}

var limitHeaders = []string{"X-RateLimit-Limit", "X-RateLimit-Remaining", "X-RateLimit-Reset"}

const applicationsValue = "999999"

// testOwnHeaders checks that a client gets one value of each header if the application sends them too.
func (s setup) testOwnHeaders(t *testing.T, url string) {
	client := from(t, "127.0.70.4")
	for _, c := range []struct {
		path   string
		status int
		passed []string // the application's headers that reach the client as they are
	}{
		{"/limited", http.StatusOK, nil},
		{"/limited/spent", http.StatusTooManyRequests, []string{"Retry-After", "X-RateLimit-Reason"}},
	} {
		code, header := client.get(url+c.path, "X-User", "ola")
		if code != c.status {
			t.Errorf("%s: have status %d, want %d", c.path, code, c.status)
		}
		for _, name := range slices.Concat(limitHeaders, c.passed) {
			isPassed := slices.Contains(c.passed, name) || s.name == "traefik" // it adds none to an admitted request
			if have := header.Values(name); len(have) != 1 || strings.Contains(have[0], applicationsValue) != isPassed {
				t.Errorf("%s: have %s %q, want one value; from the application: %t", c.path, name, have, isPassed)
			}
		}
	}
}

// testUserOrAddress checks that anonymous clients have a limit for each address, which does not apply to users.
func testUserOrAddress(t *testing.T, url string) {
	for _, c := range []struct {
		reason, address string
		fields          []string
		admitted        int
	}{
		{"an anonymous client", "127.0.73.1", nil, 2},
		{"another one", "127.0.73.2", nil, 2},
		{"an empty user", "127.0.73.5", []string{"X-User", ""}, 2},
		{"another empty user", "127.0.73.6", []string{"X-User", ""}, 2},
		{"a blank user", "127.0.73.7", []string{"X-User", " "}, 2},
		{"no user after an empty one", "127.0.73.5", nil, 0},
		{"one who forges Envoy's copy of the user", "127.0.73.5", []string{"X-Quorate-Copy", "xia"}, 0},
		{"one who forges the address", "127.0.73.2", []string{"X-Forwarded-For", "198.51.100.1"}, 0},
		{"a user at a spent address", "127.0.73.1", []string{"X-User", "uma"}, 3},
		{"that user at another address", "127.0.73.3", []string{"X-User", "uma"}, 0},
		{"a user at a new address", "127.0.73.4", []string{"X-User", "vic"}, 3},
		{"an anonymous client beside that user", "127.0.73.4", nil, 2},
		{"another user, up to the cap of the address", "127.0.73.4", []string{"X-User", "wes"}, 2},
	} {
		client := from(t, c.address)
		want := append(slices.Repeat([]int{http.StatusOK}, c.admitted), http.StatusTooManyRequests)
		var have []int
		for range want {
			code, _ := client.get(url, c.fields...)
			have = append(have, code)
		}
		if !slices.Equal(have, want) {
			t.Errorf("%s: have %v, want %v", c.reason, have, want)
		}
	}
}

// testPreflights checks that only a true preflight escapes the limit of 2 for anonymous clients.
func testPreflights(t *testing.T, url string) {
	const asksFor = "Access-Control-Request-Method"
	for i, c := range []struct {
		reason, method string
		fields         []string
		admitted       int
	}{
		{"a preflight counts by address", "OPTIONS", []string{"Origin", pageOrigin, asksFor, "GET"}, 7},
		{"and by a user that it names", "OPTIONS", []string{"Origin", pageOrigin, asksFor, "GET", "X-User", "pia"}, 3},
		{"but not by an empty one", "OPTIONS", []string{"Origin", pageOrigin, asksFor, "GET", "X-User", ""}, 7},
		{"plain OPTIONS", "OPTIONS", nil, 2},
		{"no origin", "OPTIONS", []string{asksFor, "GET"}, 2},
		{"an empty origin", "OPTIONS", []string{"Origin", "", asksFor, "GET"}, 2},
		{"no method to ask for", "OPTIONS", []string{"Origin", pageOrigin}, 2},
		{"an empty method to ask for", "OPTIONS", []string{"Origin", pageOrigin, asksFor, ""}, 2},
		{"POST", "POST", []string{"Origin", pageOrigin, asksFor, "GET"}, 2},
		{"HEAD", "HEAD", []string{"Origin", pageOrigin, asksFor, "GET"}, 2},
		{"a forged method", "GET", []string{"Origin", pageOrigin, asksFor, "GET", "X-Forwarded-Method", "OPTIONS"}, 2},
	} {
		client := from(t, fmt.Sprint("127.0.71.", 1+i))
		want := append(slices.Repeat([]int{http.StatusOK}, c.admitted), http.StatusTooManyRequests)
		var have []int
		for range want {
			code, _ := client.send(c.method, url, c.fields...)
			have = append(have, code)
		}
		if !slices.Equal(have, want) {
			t.Errorf("%s: have %v, want %v", c.reason, have, want)
		}
	}
}

func (s setup) testHeaders(t *testing.T, url string) {
	if _, header := from(t, "127.0.70.3").get(url, "X-User", "staff"); strings.Contains(fmt.Sprint(header), "Ratelimit") {
		t.Errorf("a client without limits gets %v", header)
	}
	client := from(t, "127.0.70.2")
	for _, remaining := range []string{"2", "1", "0", "0"} {
		code, header := client.get(url, "X-User", "ann", "Origin", pageOrigin)
		prefixes := map[string]string{"Strict-Transport-Security": "max-age=60", "Access-Control-Allow-Origin": pageOrigin}
		if code != http.StatusOK {
			prefixes["Retry-After"] = ""
			prefixes["Access-Control-Expose-Headers"] = "Retry-After"
		}
		if code != http.StatusOK && s.name != "envoy" { // its filter sends only the numbers
			prefixes["X-RateLimit-Rule"] = "api/user"
		}
		if code != http.StatusOK || s.name != "traefik" { // it cannot copy headers from an admitting check
			prefixes["X-RateLimit-Limit"] = "3"
			prefixes["X-RateLimit-Remaining"] = remaining
			prefixes["X-RateLimit-Reset"] = ""
		}
		for name, prefix := range prefixes {
			if have := header.Values(name); len(have) != 1 || have[0] == "" || !strings.HasPrefix(have[0], prefix) {
				t.Errorf("status %d: have %s %q, want one that begins with %q", code, name, have, prefix)
			}
		}
		if strings.Contains(strings.ToLower(fmt.Sprint(header)), "grpc") {
			t.Errorf("status %d: an HTTP client gets %v", code, header)
		}
	}
}

// testGRPC calls as ann, who has nothing left after testHeaders.
func (s setup) testGRPC(t *testing.T, url string) {
	host := "127.0.0.1:"
	if s.name == "nginx" { // without TLS, each of its listeners speaks only one version of HTTP
		host = "127.0.0.2:"
	}
	conn, err := grpc.NewClient(host+portOf(t, url), grpc.WithTransportCredentials(insecure.NewCredentials()))
	harness.Must(t, err)
	defer conn.Close()
	ctx := metadata.AppendToOutgoingContext(t.Context(), "x-user", "ann")
	_, err = health.NewHealthClient(conn).Check(ctx, &health.HealthCheckRequest{})
	if status.Code(err) != codes.ResourceExhausted {
		t.Errorf("a denied gRPC call: have %v, want %s", err, codes.ResourceExhausted)
	}
}

// callingPage calls the gateway four times, each with a preflight, and posts what it could read to its own server.
const callingPage = `<script type="module">
const seen = [];
for (const path of ["/a", "/b", "/c", "/d"]) {
  try {
    const response = await fetch(location.hash.slice(1) + path, {headers: {"X-User": "ann"}});
    seen.push(response.status + (response.headers.get("Retry-After") > 0 ? " with Retry-After" : ""));
  } catch (error) {
    seen.push(error);
  }
}
fetch("/", {method: "POST", body: seen.join(", ")});
</script>`

func TestGatewayDenialIsReadableInChromium(t *testing.T) {
	t.Parallel()
	seen := make(chan string, 1)
	origin := application(t, func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); len(body) > 0 {
			seen <- string(body)
		}
		io.WriteString(w, callingPage)
	})
	rules := strings.Replace(fewRequests, "requests_per_unit: 7", "requests_per_unit: 100", 1)
	agents := startAgents(t, folderWith(t, rules), 1, net.Listen)
	url := envoySetup().with("#cors ", "", pageOrigin, origin).start(t, agents, application(t, allowOrigin(origin)))

	harness.Launch(t, t.TempDir(), []string{"PATH=" + os.Getenv("PATH")}, cmp.Or(os.Getenv("CHROMIUM"), "chromium"),
		"--headless", "--no-sandbox", "--disable-gpu", "--disable-background-networking", "--user-data-dir=profile",
		"--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", origin+"/#"+url)
	harness.Await(t, "the page has called the gateway", func() error {
		if len(seen) == 0 {
			return io.ErrNoProgress
		}
		return nil
	})
	if have, want := <-seen, "200, 200, 200, 429 with Retry-After"; have != want {
		t.Errorf("the page has seen %q, want %q", have, want)
	}
}
