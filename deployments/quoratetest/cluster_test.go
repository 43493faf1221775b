package quoratetest_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	common "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"go.uber.org/goleak"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/quoratetest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// oneOf returns a document by which each value of a key has one request a day.
func oneOf(key string) string {
	return "domain: shop\ndescriptors: [{key: " + key + ", rate_limit: {unit: day, requests_per_unit: 1, quota: {algorithm: token_bucket, cold_start_wait: 5s}}}]\n"
}

func start(t *testing.T, cfg quoratetest.Config) *quoratetest.Cluster {
	t.Helper()
	t.Setenv("TMPDIR", t.TempDir())
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c, err := quoratetest.Start(ctx, cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		http.DefaultClient.CloseIdleConnections()
		if err := errors.Join(c.Close(), c.Close()); err != nil {
			t.Errorf("close: %v", err)
		}
		if left, err := os.ReadDir(os.TempDir()); err != nil || len(left) > 0 {
			t.Errorf("left behind: %v, %v", left, err)
		}
	})
	return c
}

func status(t *testing.T, r *quoratetest.Region, query string) int {
	t.Helper()
	resp, err := http.Get(r.URL + "/v1/check?domain=shop&" + query)
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	return resp.StatusCode
}

// admitted asks until a request that fits the limit is admitted. On a busy machine, a lease can come later than
// any request may wait. A denied request costs nothing.
func admitted(t *testing.T, r *quoratetest.Region, query string) {
	t.Helper()
	for end := time.Now().Add(time.Minute); status(t, r, query) != http.StatusOK; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s in %s: not admitted within a minute", query, r.Name)
		}
	}
}

// One region can use the whole limit, and then the other has nothing.
func TestAWholeLimitInOneRegion(t *testing.T) {
	c := start(t, quoratetest.Config{Rules: "domain: shop\ndescriptors: [{key: user, rate_limit: {unit: month, requests_per_unit: 100, quota: {algorithm: token_bucket, cold_start_wait: 2s}}}]\n"})
	for range 100 {
		admitted(t, c.Region("us"), "user=ann")
	}
	if have := status(t, c.Region("eu"), "user=ann"); have != http.StatusTooManyRequests {
		t.Errorf("in the other region: have %d", have)
	}
}

func TestOneRegionAlone(t *testing.T) {
	c := start(t, quoratetest.Config{Rules: oneOf("user"), Regions: []quoratetest.RegionConfig{{Name: "eu"}}})
	if a, b := status(t, c.Region("eu"), "user=ann"), status(t, c.Region("eu"), "user=ann"); a != http.StatusOK || b != http.StatusTooManyRequests {
		t.Errorf("want 200 and 429, have %d and %d", a, b)
	}
	if err := c.Wait(canceled()); err != nil {
		t.Errorf("wait: have %v of a cluster that runs", err)
	}
}

func TestCostsAreSettledWithTheToken(t *testing.T) {
	c := start(t, quoratetest.Config{Rules: oneOf("user")})
	for token, want := range map[string]int{quoratetest.ClientToken: http.StatusOK, "another": http.StatusForbidden} {
		req, err := http.NewRequestWithContext(t.Context(), http.MethodPost, c.Region("eu").URL+"/v1/settle?domain=shop&user=ann&estimate=1&actual=0", nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", "Bearer "+token)
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != want {
			t.Errorf("token %s: have %d, want %d", token, resp.StatusCode, want)
		}
	}
}

func canceled() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

func TestRulesComeLaterAndChange(t *testing.T) {
	c := start(t, quoratetest.Config{})
	for end := time.Now().Add(time.Minute); status(t, c.Region("us"), "user=ann") != http.StatusOK; {
		if time.Now().After(end) {
			t.Fatal("without rules: denied")
		}
	}
	if err := c.SetRules(t.Context(), oneOf("user")); err != nil {
		t.Fatal(err)
	}
	admitted(t, c.Region("us"), "user=ann")
	if have := status(t, c.Region("us"), "user=ann"); have != http.StatusTooManyRequests {
		t.Errorf("the first rules: want 429 for a second request, have %d", have)
	}
	var problems rules.Problems
	if err := c.SetRules(t.Context(), "domain: shop\nbroken: true\n"); !errors.As(err, &problems) || !strings.Contains(err.Error(), "rules.yaml:2:1: ") {
		t.Errorf("a mistake: have %v", err)
	}
	if err := c.SetRules(t.Context(), oneOf("ip")); err != nil {
		t.Fatal(err)
	}
	for _, r := range c.Regions {
		if have := status(t, r, "user=ann"); have != http.StatusOK {
			t.Errorf("%s: the limit of users is gone, and yet the answer is %d", r.Name, have)
		}
	}
	if err := c.SetDocuments(t.Context(), nil); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if have := status(t, c.Region("us"), "ip=1"); have != http.StatusOK {
			t.Errorf("without any document: want 200, have %d", have)
		}
	}
}

func TestEnvoyIsServed(t *testing.T) {
	c := start(t, quoratetest.Config{Rules: oneOf("user")})
	conn, err := grpc.NewClient(c.Region("eu").GRPCAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for _, want := range []rls.RateLimitResponse_Code{rls.RateLimitResponse_OK, rls.RateLimitResponse_OVER_LIMIT} {
		resp, err := rls.NewRateLimitServiceClient(conn).ShouldRateLimit(t.Context(), &rls.RateLimitRequest{
			Domain: "shop", Descriptors: []*common.RateLimitDescriptor{{Entries: []*common.RateLimitDescriptor_Entry{{Key: "user", Value: "ann"}}}},
		})
		if err != nil || resp.OverallCode != want {
			t.Errorf("want %v, have %v, %v", want, resp.GetOverallCode(), err)
		}
	}
}

func TestStartFailsAndLeavesNothing(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	addr := taken.Addr().String()
	for _, c := range []struct {
		name string
		cfg  quoratetest.Config
		ctx  context.Context
		want []string
	}{
		{"ports that are taken are all named", quoratetest.Config{CoordinatorAddr: addr, Regions: []quoratetest.RegionConfig{{Name: "eu", HTTPAddr: addr, GRPCAddr: addr}}}, t.Context(),
			[]string{"coordinator: listen tcp " + addr, "region eu, HTTP: ", "region eu, gRPC: ", "address already in use"}},
		{"a mistake in the rules", quoratetest.Config{Rules: "domain: shop\nbroken: true"}, t.Context(), []string{"rules.yaml:2:1: "}},
		{
			"a region twice", quoratetest.Config{
				Regions: []quoratetest.RegionConfig{
					{Name: "eu"}, {Name: "eu"}}}, t.Context(), []string{`regions: "eu" is listed twice`},
		},
		{"a region without a name", quoratetest.Config{Regions: []quoratetest.RegionConfig{{}}}, t.Context(), []string{"regions: "}},
		{"no time", quoratetest.Config{Rules: oneOf("user")}, canceled(), []string{"context canceled"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Setenv("TMPDIR", t.TempDir())
			cluster, err := quoratetest.Start(c.ctx, c.cfg)
			if err == nil {
				t.Fatal("it has started", cluster.Close())
			}
			for _, want := range c.want {
				if !strings.Contains(fmt.Sprint(err), want) {
					t.Errorf("no %q in: %v", want, err)
				}
			}
			if left, err := os.ReadDir(os.TempDir()); err != nil || len(left) > 0 {
				t.Errorf("left behind: %v, %v", left, err)
			}
		})
	}
}
