package coordinator

import (
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	standard "github.com/standard-webhooks/standard-webhooks/libraries/go"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/webapi"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	adaInJSON  = `"domain": "api", "keys": {"user": "ada"}`
	adaInQuery = "?domain=api&keys[user]=ada"
)

// withAPI serves the HTTP API in the place of the admin port.
func withAPI(cfg *Config) { cfg.APIAddr, cfg.AdminAddr = cfg.AdminAddr, "" }

// steady is for several nodes in real time, whose API needs sockets. They bear pauses as long as by default.
func steady(cfg *Config) {
	cfg.RaftTimeouts.Heartbeat = 2 * time.Second
	cfg.RaftTimeouts.LeaderLease = 2 * time.Second
}

// callAPI sends a GET, or a POST if there is a body. It returns the status, and the answer without spaces.
func callAPI(t *testing.T, transport *http.Transport, url, body string, header ...string) (int, string) {
	t.Helper()
	defer transport.CloseIdleConnections()
	req, err := http.NewRequestWithContext(t.Context(), map[bool]string{true: http.MethodGet, false: http.MethodPost}[body == ""], url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	for i := 0; i < len(header); i += 2 {
		if req.Header.Set(header[i], header[i+1]); header[i] == "Host" {
			req.Host = header[i+1]
		}
	}
	resp, err := transport.RoundTrip(req)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	text, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, strings.ReplaceAll(string(text), `": `, `":`)
}

func TestAFollowerServesTheHTTPAPI(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3, steady, withAPI)
	c.rules(monthly)
	old := c.leader()
	follower := c.followers(old)[0]
	want := func(path, body string, code int, part string, header ...string) {
		t.Helper()
		if have, text := callAPI(t, new(http.Transport), "http://"+follower.cfg.APIAddr+path, body, header...); have != code || !strings.Contains(text, part) {
			t.Errorf("%s %s: have %d %s, want %d with %s", path, body, have, text, code, part)
		}
	}
	const topUp = "{" + adaInJSON + `, "amount": 50, "id": "order-17"}`
	want("/v1/customers/set", "{"+adaInJSON+`, "limit": 20000, "anchor": "2026-01-17"}`, 200, `"own_limit":20000`)
	want("/v1/customers/top-up", topUp, 200, `"balance":50`)
	c.kill(old)
	want("/v1/customers/top-up", topUp, 200, `"changed":false`)
	want("/v1/customers/get"+adaInQuery, "", 200, `"left":20050`)
	want("/v1/customers?domain=api", "", 200, `"anchor":"2026-01-17"`)
	want("/v1/usage?domain=api&period=current", "", 200, `"keys":{"user":"ada"}`)
	want("/v1/blocks/add", `{"domain": "api", "keys": [{"entries": [{"key": "user", "value": "eve"}]}]}`, 200, `"changed":1`)
	want("/openapi.json", "", 200, "/v1/customers/top-up")

	want("/v1/customers/set", "{"+adaInJSON+`, "limit": 1, "if_version": 1}`, 409, "version")
	want("/v1/customers/set", "{"+adaInJSON+`, "limt": 1}`, 400, "limt")
	want("/v1/customers/set", "{"+adaInJSON+`, "limit": 5000000000}`, 400, "at most 4294967295; for more, count in")
	want("/v1/usage?domain=api&perod=previous", "", 400, "valid parameters: domain, period")
	want("/v1/rules", "", 404, "/openapi.json")
	want("/v1/customers/top-up", topUp, 415, "Content-Type", "Content-Type", "text/plain")
	want("/v1/customers?domain=api", "", 403, "only at localhost", "Host", "pages.example")
}

func TestTheRoleBillingMayDoNothingElse(t *testing.T) {
	t.Parallel()
	ca := identitytest.New(t)
	c := newCluster(t, 3, steady, withAPI, func(cfg *Config) {
		cfg.ServerTLS, cfg.ClientTLS = ca.Server("coordinator/"+cfg.Node), ca.Client("coordinator/"+cfg.Node)
	})
	for _, m := range c.members {
		m.operator = credentials.NewTLS(ca.Client("operator/ann"))
	}
	c.rules(monthly)
	url := "https://" + c.followers(c.leader())[0].cfg.APIAddr
	as := func(who string) *http.Transport { return &http.Transport{TLSClientConfig: ca.Client(who)} }
	for who, want := range map[string]int{"billing/shop": 200, "reader/bob": 403, "agent/eu/a": 403, "coordinator/n1": 403} {
		have, text := callAPI(t, as(who), url+"/v1/customers/set", "{"+adaInJSON+`, "limit": 5}`, "Grpc-Metadata-"+webapi.ForHeader, "operator/ann")
		if have != want {
			t.Errorf("%s: have %d %s, want %d", who, have, text, want)
		}
	}
	if _, text := callAPI(t, as("reader/bob"), url+"/v1/customers/get"+adaInQuery, ""); !strings.Contains(text, `"who":"billing/shop"`) {
		t.Errorf("have %s, want the edit of billing/shop", text)
	}
	conn, err := grpc.NewClient(c.leader().cfg.GRPCAddr, grpc.WithTransportCredentials(credentials.NewTLS(ca.Client("billing/shop"))))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ctx := metadata.AppendToOutgoingContext(t.Context(), webapi.ForHeader, "operator/ann")
	if _, err := quoratev1.NewAdminClient(conn).GetRules(ctx, &quoratev1.GetRulesRequest{}); status.Code(err) != codes.PermissionDenied {
		t.Errorf("billing reads the rules: %v", err)
	}
}

func TestWithoutTLSTheHTTPAPIIsForThisMachine(t *testing.T) {
	t.Parallel()
	asked := make(chan string, 1)
	cfg := newCluster(t, 1, func(cfg *Config) {
		cfg.APIAddr, cfg.Listen = ":0", func(network, address string) (net.Listener, error) {
			if strings.HasSuffix(address, ":0") {
				asked <- address
			}
			return net.Listen(network, address)
		}
	}).members[0].cfg
	if have := <-asked; have != "127.0.0.1:0" {
		t.Errorf("the API listens on %s", have)
	}
	cfg.APIAddr = "0.0.0.0:7690"
	if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), "listen on 127.0.0.1:7690") {
		t.Errorf("have %v", err)
	}
}

func TestAnEventKeepsItsIDOverAChangeOfLeader(t *testing.T) {
	t.Parallel()
	const secret = "whsec_dGhlIHNlY3JldCBvZiB0aGlzIHRlc3Qu"
	var mu sync.Mutex
	var ids []string
	var body []byte
	answer := http.StatusServiceUnavailable
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		body, _ = io.ReadAll(r.Body)
		if verifier, _ := standard.NewWebhook(secret); verifier.Verify(body, r.Header) == nil {
			ids = append(ids, r.Header.Get(standard.HeaderWebhookID))
		}
		w.WriteHeader(answer)
	}))
	t.Cleanup(receiver.Close)
	c := newCluster(t, 3, func(cfg *Config) { cfg.WebhookURL, cfg.WebhookSecret = receiver.URL, secret })
	c.rules(strings.Replace(monthly, "fixed_window", "fixed_window, notify_at: 80%", 1))
	c.book(c.spending(800))
	eventually(t, "a try fails", func() bool {
		return testutil.ToFloat64(c.leader().node.metrics.books.webhooks.WithLabelValues("failed")) > 0
	})
	c.kill(c.leader())
	mu.Lock()
	answer = http.StatusNoContent
	mu.Unlock()
	eventually(t, "the next leader has delivered it", func() bool {
		term := c.leader().node.serving.Load()
		return term != nil && term.events().Delivered == term.events().Last()
	})
	mu.Lock()
	defer mu.Unlock()
	var event struct {
		ID, Type           string
		Threshold, Charged float64
	}
	if err := json.Unmarshal(body, &event); err != nil || event.Type != "threshold.reached" || event.Threshold != 80 || event.Charged != 800 {
		t.Errorf("have %s, %v", body, err)
	}
	if len(ids) < 2 || ids[0] != event.ID || ids[len(ids)-1] != event.ID {
		t.Errorf("the event %s came as %v", event.ID, ids)
	}
}
