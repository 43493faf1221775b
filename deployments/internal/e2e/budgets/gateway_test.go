//go:build budgets

package budgets

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	common "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// gateway is an agent with its default time-outs, and both ways in which gateways ask it.
type gateway struct {
	*agent
	process *harness.Process
	rls     rls.RateLimitServiceClient
}

// startGateway is startAgent for a gateway.
func (c *cluster) startGateway(t *testing.T, name, redis string) *gateway {
	t.Helper()
	a := c.StartAgent(t, name, redis, c.Endpoints, "--headers", "all")
	g := &gateway{agent: &agent{name: name, addr: a.HTTPAddr}, process: a.Process}
	conn, err := grpc.NewClient(a.GRPCAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	g.rls = rls.NewRateLimitServiceClient(conn)
	c.agents = append(c.agents, g.agent)
	return g
}

// verdict is what a gateway learns.
type verdict struct {
	admitted bool
	// unheard says that the deadline has passed without an answer.
	unheard bool
	// degraded says that the request was denied because Redis has not answered.
	degraded bool
	retry    time.Duration
}

// denial reads the header fields of a denial.
func denial(field func(name string) string) verdict {
	seconds, _ := strconv.Atoi(field("Retry-After"))
	return verdict{degraded: field("X-RateLimit-Reason") == "store_degraded", retry: time.Duration(seconds) * time.Second}
}

// way is one way to ask. Each entry is a descriptor of the domain step, and deadline is 0 for none.
type way struct {
	name string
	ask  func(g *gateway, deadline time.Duration, hits int, entries []string) (verdict, error)
}

var (
	byHTTP = way{"HTTP", (*gateway).askByHTTP}
	byGRPC = way{"gRPC", (*gateway).askByGRPC}
)

func (g *gateway) askByHTTP(deadline time.Duration, hits int, entries []string) (verdict, error) {
	query := url.Values{"domain": {"step"}, "hits": {strconv.Itoa(hits)}, "descriptor": entries}
	req, err := http.NewRequest(http.MethodGet, "http://"+g.addr+"/v1/check?"+query.Encode(), nil)
	if err != nil {
		return verdict{}, err
	}
	req.Header.Set("Authorization", "Bearer "+harness.ClientToken)
	if deadline > 0 {
		req.Header.Set("X-Envoy-Expected-Rq-Timeout-Ms", strconv.FormatInt(deadline.Milliseconds(), 10))
	}
	resp, err := client.Do(req)
	if err != nil {
		return verdict{}, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	switch resp.StatusCode {
	case http.StatusOK:
		return verdict{admitted: true}, err
	case http.StatusTooManyRequests:
		return denial(resp.Header.Get), err
	}
	return verdict{}, fmt.Errorf("%s answers %s: %s", g.name, resp.Status, body)
}

// statedDeadline is a deadline that only the agent enforces, so that a stalled test misses no answer.
type statedDeadline struct {
	context.Context
	at time.Time
}

func (d statedDeadline) Deadline() (time.Time, bool) { return d.at, true }

func (g *gateway) askByGRPC(deadline time.Duration, hits int, entries []string) (verdict, error) {
	req := &rls.RateLimitRequest{Domain: "step", HitsAddend: uint32(hits)}
	for _, entry := range entries {
		key, value, _ := strings.Cut(entry, "=")
		pair := []*common.RateLimitDescriptor_Entry{{Key: key, Value: value}}
		req.Descriptors = append(req.Descriptors, &common.RateLimitDescriptor{Entries: pair})
	}
	if deadline == 0 {
		deadline = harness.Patience
	}
	ctx, cancel := context.WithTimeout(harness.WithToken(context.Background()), harness.Patience)
	defer cancel()
	resp, err := g.rls.ShouldRateLimit(statedDeadline{ctx, time.Now().Add(deadline)}, req)
	switch {
	case status.Code(err) == codes.DeadlineExceeded:
		return verdict{unheard: true}, nil
	case err != nil:
		return verdict{}, err
	case resp.GetOverallCode() == rls.RateLimitResponse_OK:
		return verdict{admitted: true}, nil
	}
	return denial(func(name string) string {
		for _, h := range resp.GetResponseHeadersToAdd() {
			if strings.EqualFold(h.GetKey(), name) {
				return h.GetValue()
			}
		}
		return ""
	}), nil
}
