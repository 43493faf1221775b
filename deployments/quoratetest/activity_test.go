package quoratetest_test

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/deployments/quoratetest"
	v1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Each region admits its one request before it hears of the other's, so neither bucket alone shows the whole usage.
func TestTopAddsUpTheRegionsOfALocalFirstLimit(t *testing.T) {
	c := start(t, quoratetest.Config{Rules: `
domain: shop
descriptors:
- {key: local, rate_limit: {unit: hour, requests_per_unit: 100, quota: {enforcement: local_first}}}
- {key: regional, rate_limit: {unit: hour, requests_per_unit: 100, quota: {enforcement: per_region}}}
`})
	conn, err := grpc.NewClient(c.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	w := verdicts{Cluster: c, t: t, conn: conn}

	for key, want := range map[string]float64{"local": 0.7, "regional": 0.4} {
		w.await(probe{descriptor: key}, func() string {
			// A late report is not counted, so each attempt has a new customer.
			descriptor := fmt.Sprint(key, "=", time.Now().UnixNano())
			w.decide(probe{region: "us", descriptor: descriptor, hits: 40})
			w.decide(probe{region: "eu", descriptor: descriptor, hits: 30})
			time.Sleep(500 * time.Millisecond)

			top, err := v1.NewAdminClient(conn).Activity(t.Context(), &v1.ActivityRequest{Find: key + "=", Limit: 1})
			w.must(err)
			keys := top.GetKeys()
			if len(keys) == 0 || keys[0].GetUsed() > want || keys[0].GetUsed() < want-0.05 {
				return fmt.Sprintf("have %v, want %v used", keys, want)
			}
			return ""
		})
	}
}
