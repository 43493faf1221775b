package operations

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	common "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// startOnBothStores starts a region with a single Redis, and one with a Redis Cluster.
func startOnBothStores(t *testing.T, rules string, flags ...string) (*harness.Cluster, map[string]*harness.Agent) {
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"eu", "us"}, Rules: []string{rules}})
	agents := map[string]*harness.Agent{}
	for region, url := range map[string]string{
		"eu": redistest.Run(t).URL(), "us": redistest.RunCluster(t, 3, false).URL(),
	} {
		agents[region] = c.StartAgent(t, region+"-1", url, c.Endpoints, append(flags, harness.PatientRedis)...)
		harness.AwaitReady(t, agents[region].URL())
	}
	return c, agents
}

// The numbers of Envoy's quota modes.
const modeCheck, modeConsume = 2, 3

// askInMode sends a quota mode as the bytes of field 4, and reports whether the answer is OK.
func askInMode(t *testing.T, conn *grpc.ClientConn, mode byte, org string, hits uint32) bool {
	req := &rls.RateLimitRequest{Domain: "api", HitsAddend: hits}
	for _, key := range []string{"org", "tokens"} {
		entries := []*common.RateLimitDescriptor_Entry{{Key: key, Value: org}}
		req.Descriptors = append(req.Descriptors, &common.RateLimitDescriptor{Entries: entries})
	}
	req.ProtoReflect().SetUnknown([]byte{4 << 3, mode})
	resp, err := rls.NewRateLimitServiceClient(conn).ShouldRateLimit(harness.WithToken(t.Context()), req)
	harness.Must(t, err)
	if have := resp.ProtoReflect().GetUnknown(); !bytes.Equal(have, []byte{8 << 3, mode}) {
		t.Errorf("the answer to the mode %d ends in %v", mode, have)
	}
	return resp.GetOverallCode() == rls.RateLimitResponse_OK
}

func TestCheckIsFreeAndConsumeIsBilledInFull(t *testing.T) {
	t.Parallel()
	c, agents := startOnBothStores(t, `domain: api
descriptors:
- {key: org, rate_limit: {unit: year, requests_per_unit: 1000, quota: {enforcement: local_first}}}
- {key: tokens, rate_limit: {unit: hour, requests_per_unit: 5000, quota: {standing_share: 0}}}
`)
	for region, agent := range agents {
		conn, err := grpc.NewClient(agent.GRPCAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
		harness.Must(t, err)
		defer conn.Close()
		for range 2 {
			harness.Await(t, "a check gets its lease", func() error {
				if !askInMode(t, conn, modeCheck, region, 100) {
					return fmt.Errorf("%s denies it", region)
				}
				return nil
			})
			askInMode(t, conn, modeConsume, region, 700)
		}
		if askInMode(t, conn, modeCheck, region, 100) {
			t.Errorf("%s serves a third call", region)
		}
	}
	harness.Await(t, "both calls are billed, and no check", func() error {
		out := c.Ctl(t, "usage", "--domain", "api", "--period", "current", "-o", "csv")
		rows, err := csv.NewReader(strings.NewReader(out)).ReadAll()
		harness.Must(t, err)
		charged := slices.Index(rows[0], "charged")
		if len(rows) != 3 || rows[1][charged] != "1400" || rows[2][charged] != "1400" {
			return fmt.Errorf("have %s", out)
		}
		return nil
	})
}

func TestATenantsLimitHoldsBesideThatOfItsModel(t *testing.T) {
	t.Parallel()
	_, agents := startOnBothStores(t, `domain: api
dialect: envoyproxy
enforcement: per_region
descriptors:
- key: backend_name
  descriptors:
  - key: model_name_override
    quota_mode: true
    rate_limit: {unit: hour, requests_per_unit: 20}
    descriptors:
    - {key: tenant, quota_mode: true, rate_limit: {unit: hour, requests_per_unit: 5}}
`, "--metadata")
	const model = `{"key": "backend_name", "value": "east"}, {"key": "model_name_override", "value": "large"}`
	for region, agent := range agents {
		for i := range 20 {
			tenant, wantStatus, wantBackends := "acme", http.StatusOK, "[map[backend_name:east model_name_override:large]]"
			if i == 19 { // the denied requests have not used up the model
				tenant = "other"
			} else if i >= 5 {
				wantStatus, wantBackends = http.StatusTooManyRequests, "[]"
			}
			body := fmt.Sprintf(`{"domain": "api", "descriptors": [{"entries": [%s]},
				{"entries": [%[1]s, {"key": "tenant", "value": %q}]}]}`, model, tenant)
			resp, err := http.Post(agent.URL()+"/json", "application/json", strings.NewReader(body))
			harness.Must(t, err)
			var answer struct {
				Statuses        []struct{ LimitRemaining int }
				DynamicMetadata map[string]any
			}
			harness.Must(t, json.NewDecoder(resp.Body).Decode(&answer))
			resp.Body.Close()
			if resp.StatusCode != wantStatus || fmt.Sprint(answer.DynamicMetadata["passedBackends"]) != wantBackends ||
				i == 19 && answer.Statuses[0].LimitRemaining < 14 {
				t.Errorf("%s, request %d: have %d, %+v", region, i+1, resp.StatusCode, answer)
			}
		}
	}
}
