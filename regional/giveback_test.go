package regional

import (
	"io"
	"net/http"
	"strings"
	"testing"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// Tokens are given back over /v1/settle, as JSON and over gRPC, and only by clients that prove who they
// are: with the token or with a certificate.
func TestGivingBackNeedsAProof(t *testing.T) {
	c := startCoordinator(t, overrideDoc)
	ca := identitytest.New(t)
	const bearer = "Bearer s3cret"
	for _, tt := range []struct {
		reason, token, sent, certificate string
		ok                               bool
	}{
		{"no token is set", "", "Bearer ", "", false},
		{"nothing is sent", "s3cret", "", "", false},
		{"another token", "s3cret", "Bearer s3cres", "", false},
		{"the token", "s3cret", bearer, "", true},
		{"the certificate of an operator", "", "", "operator/ann", true},
		{"the certificate of a reader", "", "", "reader/app", false},
	} {
		t.Run(tt.reason, func(t *testing.T) {
			a := startAgent(t, redistest.Run(t).URL(), func(cfg *Config) {
				cfg.ClientToken = tt.token
				if tt.certificate != "" {
					cfg.ServerTLS, cfg.HTTPTLS = ca.Server("agent/eu/eu-1"), ca.Server("agent/eu/eu-1")
				}
			}, c.addr)
			a.ready(t)
			url, client := a.http, a.rls
			if tt.certificate != "" {
				url = strings.Replace(a.http, "http:", "https:", 1)
				a.client.Transport.(*http.Transport).TLSClientConfig = ca.Client(tt.certificate)
				address, _, _ := a.Addrs()
				conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(credentials.NewTLS(ca.Client(tt.certificate))))
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { _ = conn.Close() })
				client = rls.NewRateLimitServiceClient(conn)
			}
			post := func(path, body string) (int, string) {
				t.Helper()
				req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url+path, strings.NewReader(body))
				if err != nil {
					t.Fatal(err)
				}
				req.Header.Set("Authorization", tt.sent)
				resp, err := a.client.Do(req)
				if err != nil {
					t.Fatal(err)
				}
				defer func() { _ = resp.Body.Close() }()
				text, err := io.ReadAll(resp.Body)
				if err != nil {
					t.Fatal(err)
				}
				return resp.StatusCode, string(text)
			}
			want := map[bool]int{true: http.StatusOK, false: http.StatusForbidden}[tt.ok]
			if code, body := post("/v1/settle?domain=api&user=a&estimate=50&actual=0", ""); code != want || !tt.ok && !strings.Contains(body, "client_token_file") {
				t.Errorf("/v1/settle: have %d %s", code, body)
			}
			refund := descriptor("user=a")
			refund.IsNegativeHits = true
			if code, body := post("/json", `{"domain":"api","descriptors":[{"entries":[{"key":"user","value":"a"}],"isNegativeHits":true}]}`); code != want {
				t.Errorf("/json: have %d %s", code, body)
			}
			if code, body := post("/json", `{"domain":"api","descriptors":[{"entries":[{"key":"user","value":"a"}]}]}`); code != http.StatusOK {
				t.Errorf("/json without a refund: have %d %s", code, body)
			}
			ctx := metadata.AppendToOutgoingContext(t.Context(), "authorization", tt.sent)
			_, err := client.ShouldRateLimit(ctx, &rls.RateLimitRequest{Domain: "api", Descriptors: append(descriptors("user=b"), refund)})
			if (status.Code(err) == codes.PermissionDenied) == tt.ok || tt.ok && err != nil {
				t.Errorf("gRPC: have %v", err)
			}
		})
	}
}
