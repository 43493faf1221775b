package redisbucket

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/internal/hostedtest"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// ElastiCache Serverless looks like a cluster of one node.
func TestAHostedClusterGetsKeysAndFewArguments(t *testing.T) {
	t.Parallel()
	node := redistest.RunCluster(t, 1, false).Nodes[0]
	url := hostedtest.Service{OwnsSlots: true}.Run(t, node.Addr())
	url = strings.Replace(url, "redis://", "redis+cluster://", 1)

	about, err := Check(t.Context(), Config{URL: url, Prefix: newPrefix(), Timeout: patient})
	if err != nil || !strings.HasSuffix(about, "a cluster") {
		t.Fatalf("check: %q, %v", about, err)
	}
	s := openAt(t, url, nil)
	everything(t, s)

	for _, call := range [][]any{{"eval", "return 1", 0}, append([]any{"exists"}, make([]any, 4000)...)} {
		if err := s.cluster.client.Do(t.Context(), call...).Err(); !unsupported(err) {
			t.Errorf("the proxy does not refuse %s with %d words: %v", call[0], len(call), err)
		}
	}
}

// Concurrent requests share calls, and the proxy refuses one with too many arguments.
func TestAHostedServerTakesACrowd(t *testing.T) {
	t.Parallel()
	s := openAt(t, sharding.Run(t, shared.Addr()), nil)
	st := state(t, s)
	share := full(per(0, day, 10))
	var crowd sync.WaitGroup
	for i := range 3000 {
		crowd.Go(func() {
			res, err := s.Take(t.Context(), of(st, ask(quota.Key(fmt.Sprint("user", i)), 1, share)))
			if err != nil || !res.Admitted {
				t.Errorf("user %d: have %+v, %v", i, res, err)
			}
		})
	}
	crowd.Wait()
}
