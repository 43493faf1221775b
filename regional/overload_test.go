package regional

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/httpapi"
	"github.com/quorate/quorate/regional/internal/shed"
	"github.com/quorate/quorate/regional/redisbucket"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// saturatedStore is a Redis that answers, and has as much room as a test says.
type saturatedStore struct {
	*redisbucket.Store
	room atomic.Int32
}

func (s *saturatedStore) Room(int) (int, time.Duration) { return int(s.room.Load()), 0 }

func startSaturated(t *testing.T, shedLoad bool) (*running, *saturatedStore, *coordinator) {
	store := &saturatedStore{Store: openRedis(t)}
	a, c := startShedding(t, store, shedLoad)
	return a, store, c
}

func openRedis(t *testing.T) *redisbucket.Store {
	redis, err := redisbucket.New(redisbucket.Config{URL: redistest.Run(t).URL(), Region: "eu", Budget: patience})
	if err != nil {
		t.Fatal(err)
	}
	return redis
}

func startShedding(t *testing.T, store Store, shedLoad bool) (*running, *coordinator) {
	c := startCoordinator(t, overrideDoc)
	a := startAgent(t, "", func(cfg *Config) {
		cfg.Store = store
		cfg.ShedLoad = shedLoad
		cfg.ClientToken = "s3cret"
	}, c.addr)
	a.ready(t)
	return a, c
}

// wantAnswer sends a request with the token, and with a timeout in milliseconds.
func (r *running) wantAnswer(t *testing.T, url, timeout string, code int, part string) {
	t.Helper()
	req, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, url, nil)
	req.Header.Set("Authorization", "Bearer s3cret")
	req.Header.Set(httpapi.Timeout, timeout)
	resp, err := r.client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	if resp.StatusCode != code || !strings.Contains(string(body), part) {
		t.Errorf("%s: want %d with %q, have %d %s", url, code, part, resp.StatusCode, body)
	}
}

func TestASaturatedRedisShedsChecksAndSaysSo(t *testing.T) {
	t.Parallel()
	a, store, c := startSaturated(t, true)
	check := a.http + "/v1/check?domain=api&user=ann&body=true"
	request := &rls.RateLimitRequest{Domain: "api", Descriptors: descriptors("user=ann")}
	_, err := a.rls.ShouldRateLimit(t.Context(), request)
	if status.Code(err) != codes.ResourceExhausted {
		t.Errorf("gRPC: have %v", err)
	}
	a.wantAnswer(t, check+"&wait=1s", "200", http.StatusGatewayTimeout, `"reason":"overloaded"`)
	a.wantAnswer(t, a.http+"/v1/settle?domain=api&user=bob&estimate=0&actual=3", "1000", http.StatusOK, `"settled"`)
	a.wantAnswer(t, a.http+"/readyz", "", http.StatusOK, "ok")
	eventually(t, "the coordinator and the log have the bottleneck", func() bool {
		a.wantAnswer(t, check, "200", http.StatusGatewayTimeout, `"reason":"overloaded"`)
		c.mu.Lock()
		defer c.mu.Unlock()
		reported := slices.ContainsFunc(c.heard, func(r quota.SyncRequest) bool { return r.Overload == "redis" })
		return reported && strings.Contains(a.log.String(), "Redis is overloaded")
	})

	store.room.Store(100)
	eventually(t, "the overload ends", func() bool { return a.admission.monitor.Bottleneck() == "" })
	// That is all of the region's share, so no shed check was charged.
	a.wantAnswer(t, check+"&hits=50", "", http.StatusOK, `"allowed":true`)
}

// lateStore fails each take with a SendBy, as if it had queued for too long.
type lateStore struct {
	*redisbucket.Store
	late atomic.Int32
}

func (s *lateStore) Take(ctx context.Context, t enforce.Take) (enforce.TakeResult, error) {
	if t.SendBy.IsZero() {
		return s.Store.Take(ctx, t)
	}
	s.late.Add(1)
	return enforce.TakeResult{}, errors.Join(enforce.ErrStoreDown, enforce.ErrOutOfTime)
}

func TestACheckThatIsLateAtAHealthyRedisIsNotDenied(t *testing.T) {
	t.Parallel()
	store := &lateStore{Store: openRedis(t)}
	a, _ := startShedding(t, store, true)
	entries := []rules.Entry{{Key: "user", Value: "ann"}}
	request := enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{{Entries: entries}}}
	eventually(t, "a check gets an error after its admission", func() bool {
		ctx, cancel := context.WithTimeout(peer.NewContext(t.Context(), new(peer.Peer)), 45*time.Millisecond)
		defer cancel()
		before := store.late.Load()
		err := a.decideInTurn(ctx, request, new(enforce.Decision))
		return errors.Is(err, context.DeadlineExceeded) && store.late.Load() > before
	})
}

// saturatedShard is a Redis that poses as a cluster of two. The shard with the keys of ann has no headroom.
type saturatedShard struct{ *redisbucket.Store }

func (s saturatedShard) Shards() shed.Shards { return s }
func (saturatedShard) Len() int              { return 2 }
func (saturatedShard) Exists(int) bool       { return true }
func (saturatedShard) Idle() bool            { return false }
func (saturatedShard) Of(key quota.Key) int  { return strings.Count(string(key), "user=ann") }

func (saturatedShard) Headroom(shard, _ int) (int, time.Duration) { return 100 * (1 - shard), 0 }

func TestASaturatedShardShedsOnlyChecksOfItsKeys(t *testing.T) {
	t.Parallel()
	a, _ := startShedding(t, saturatedShard{openRedis(t)}, true)
	eventually(t, "the shard is congested", a.admission.gate.Congested)
	both := &rls.RateLimitRequest{Domain: "api", Descriptors: descriptors("user=bob", "user=ann")}
	if _, err := a.rls.ShouldRateLimit(t.Context(), both); status.Code(err) != codes.ResourceExhausted {
		t.Errorf("a check with a key on each shard: have %v", err)
	}
	check := a.http + "/v1/check?domain=api&body=true"
	a.wantAnswer(t, check+"&user=ann", "200", http.StatusGatewayTimeout, `"reason":"overloaded"`)
	a.wantAnswer(t, check+"&other=x", "", http.StatusOK, `"allowed":true`)
	a.wantAnswer(t, check+"&user=bob", "", http.StatusOK, `"allowed":true`)
	a.wantAnswer(t, a.http+"/v1/settle?domain=api&user=ann&estimate=0&actual=3", "1000", http.StatusOK, `"settled"`)
}

func TestSheddingCanBeTurnedOff(t *testing.T) {
	t.Parallel()
	a, _, _ := startSaturated(t, false)
	a.wantAnswer(t, a.http+"/v1/check?domain=api&user=ann&body=true", "", http.StatusOK, `"allowed":true`)
}
