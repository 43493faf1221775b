package operations

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	commonv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rlsv3 "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

func TestAPausedAgentDoesNotChargeCallersWhoHaveHungUp(t *testing.T) {
	t.Parallel()
	const rules = `domain: shop
descriptors:
- {key: user, rate_limit: {unit: year, requests_per_unit: 100, quota: {enforcement: local_first, overage: true}}}
- {key: late, rate_limit: {unit: year, requests_per_unit: 100000, quota: {enforcement: local_first, costs: after}}}
`
	d := harness.Start(t, rules, harness.PatientRedis)
	conn, err := grpc.NewClient(d.US.GRPCAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	harness.Must(t, err)
	defer conn.Close()
	overGRPC := func(ctx context.Context, key, value string, hits uint32) error {
		entries := []*commonv3.RateLimitDescriptor_Entry{{Key: key, Value: value}}
		_, err := rlsv3.NewRateLimitServiceClient(conn).ShouldRateLimit(harness.WithToken(ctx), &rlsv3.RateLimitRequest{
			Domain: "shop", Descriptors: []*commonv3.RateLimitDescriptor{{Entries: entries}}, HitsAddend: hits,
		})
		return err
	}
	overHTTP := func(ctx context.Context) error {
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, d.US.URL()+"/v1/check?domain=shop&user=http", nil)
		if err != nil {
			return err
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			return err
		}
		return resp.Body.Close()
	}
	harness.Must(t, overGRPC(t.Context(), "user", "grpc", 1))

	d.US.Signal(t, syscall.SIGSTOP)
	ctx, hangUp := context.WithTimeout(t.Context(), time.Second)
	defer hangUp()
	var callers sync.WaitGroup
	callers.Go(func() { _ = overGRPC(ctx, "late", "cost", 700) })
	for range 1000 { // the more there are, the further back their cancellations are
		callers.Go(func() { _ = overGRPC(ctx, "user", "grpc", 1) })
	}
	for range 200 {
		callers.Go(func() { _ = overHTTP(ctx) })
	}
	callers.Wait()
	time.Sleep(time.Second) // the clients send their cancellations after they return
	d.US.Signal(t, syscall.SIGCONT)

	time.Sleep(time.Second) // so that the last checks come after the abandoned ones
	harness.Must(t, overGRPC(t.Context(), "user", "grpc", 1000))
	harness.Must(t, overHTTP(t.Context()))
	harness.Await(t, "the answered checks and the late cost are charged, and no others", func() error {
		var export struct {
			Budgets []struct {
				Keys    map[string]string
				Charged float64
			}
		}
		text := d.Ctl(t, "usage", "--domain", "shop", "-o", "json")
		harness.Must(t, json.Unmarshal([]byte(text), &export))
		charged := map[string]float64{}
		for _, row := range export.Budgets {
			charged[row.Keys["user"]+row.Keys["late"]] = row.Charged
		}
		if have, want := fmt.Sprint(charged), "map[cost:700 grpc:1001 http:1]"; have != want {
			return fmt.Errorf("have %s, want %s", have, want)
		}
		return nil
	})
}
