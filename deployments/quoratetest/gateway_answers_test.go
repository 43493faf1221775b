package quoratetest_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	commonv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/quorate/quorate/deployments/quoratetest"
)

const mailRules = `
domain: mail
descriptors:
  - {key: sender, rate_limit: {name: senders, unit: hour, requests_per_unit: 1, quota: {cold_start_wait: 5s}}}
  - {key: list, rate_limit: {name: lists, unit: day, requests_per_unit: 6, quota: {algorithm: fixed_window, standing_share: 0}}}
`

// A limit that Envoy brings for several units holds in all regions together, and its answer has the same period.
func TestUnitMultiplierTravelsBothWays(t *testing.T) {
	t.Parallel()
	c := startCluster(t, quoratetest.Config{Rules: mailRules})
	for unit, multiplier := range map[typev3.RateLimitUnit]uint32{typev3.RateLimitUnit_HOUR: 5, typev3.RateLimitUnit_DAY: 2} {
		for i, want := range []rls.RateLimitResponse_Code{rls.RateLimitResponse_OK, rls.RateLimitResponse_OK, rls.RateLimitResponse_OVER_LIMIT} {
			conn, err := grpc.NewClient(c.Regions[i%2].GRPCAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
			if err != nil {
				t.Fatal(err)
			}
			resp, err := rls.NewRateLimitServiceClient(conn).ShouldRateLimit(t.Context(), &rls.RateLimitRequest{
				Domain: "mail", HitsAddend: 40, Descriptors: []*commonv3.RateLimitDescriptor{{
					Entries: []*commonv3.RateLimitDescriptor_Entry{{Key: "sender", Value: "bo"}},
					Limit:   &commonv3.RateLimitDescriptor_RateLimitOverride{RequestsPerUnit: 100, Unit: unit, UnitMultiplier: wrapperspb.UInt32(multiplier)},
				}},
			})
			if conn.Close(); err != nil {
				t.Fatal(err)
			}
			l := resp.GetStatuses()[0].GetCurrentLimit()
			if resp.GetOverallCode() != want || l.GetUnit().String() != unit.String() || l.GetUnitMultiplier().GetValue() != multiplier {
				t.Errorf("request %d for %d × %v: have %v, want %v", i+1, multiplier, unit, resp, want)
			}
		}
	}
}

func TestOnlyViolatedPoliciesAreListed(t *testing.T) {
	t.Parallel()
	us := startCluster(t, quoratetest.Config{Rules: mailRules}).Regions[0]
	var denial struct {
		ViolatedPolicies []string `json:"violated-policies"`
	}
	var left string
	for _, query := range []string{"sender=kim", "sender=kim", "sender=kim&descriptor=list%3Dnews"} {
		resp, err := http.Get(us.URL + "/v1/check?domain=mail&" + query)
		if err != nil {
			t.Fatal(err)
		}
		if resp.StatusCode != http.StatusOK {
			left, err = resp.Header.Get("RateLimit"), json.NewDecoder(resp.Body).Decode(&denial)
		}
		if resp.Body.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(denial.ViolatedPolicies, []string{"senders"}) || strings.Contains(left, `"lists";r=0`) {
		t.Errorf("have %+v and RateLimit: %s", denial, left)
	}
}
