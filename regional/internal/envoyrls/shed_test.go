package envoyrls

import (
	"context"
	"net"
	"strconv"
	"sync"
	"testing"
	"time"

	common "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"

	"github.com/quorate/quorate/regional/internal/shed"
)

// refusingChecks is the admission queue of an overloaded agent.
type refusingChecks struct{}

func (refusingChecks) Arrive()                  {}
func (refusingChecks) Shedding() bool           { return true }
func (refusingChecks) Refuses(k shed.Kind) bool { return k == shed.Check }

func asking(hits uint32, refund bool) *rls.RateLimitRequest {
	d := descriptor("user", "ann")
	d.IsNegativeHits = refund
	return &rls.RateLimitRequest{Domain: "api", HitsAddend: hits, Descriptors: []*common.RateLimitDescriptor{d}}
}

// startScreened returns a client of a server that admits all that passes the screen and the tap.
func startScreened(t *testing.T) rls.RateLimitServiceClient {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(sheddingOptions(refusingChecks{}, insecure.NewCredentials())...)
	rls.RegisterRateLimitServiceServer(server, empty{})
	go server.Serve(l)
	t.Cleanup(server.Stop)
	conn, err := grpc.NewClient(l.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return rls.NewRateLimitServiceClient(conn)
}

// Half of the callers send ever new headers, so screen and tap take turns on one connection. Together the refused
// messages are larger than its window.
func TestChecksAreRefusedEarlyAndMoneyPasses(t *testing.T) {
	client := startScreened(t)
	deadline := time.Now().Add(time.Minute)
	var wg sync.WaitGroup
	for caller := range 16 {
		wg.Go(func() {
			for i, refused := 0, 0; refused < 400; i++ {
				ctx := t.Context()
				if caller%2 == 0 {
					ctx = metadata.AppendToOutgoingContext(ctx, "trace", strconv.Itoa(i*100+caller))
				}
				_, check := client.ShouldRateLimit(ctx, asking(0, false))
				if status.Code(check) == codes.ResourceExhausted {
					refused++
					check = nil
				}
				_, money := client.ShouldRateLimit(ctx, asking(7, i%2 == 0))
				if check != nil || money != nil || time.Now().After(deadline) {
					t.Errorf("after %d refusals, a check: %v; a cost or refund: %v", refused, check, money)
					return
				}
			}
		})
	}
	wg.Wait()
}

// Otherwise gRPC would keep a timer for each refused request until its deadline, and an overload would fill the memory.
func TestGRPCReleasesARequestThatTheTapRefuses(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	released := make(chan struct{})
	server := grpc.NewServer(grpc.InTapHandle(func(ctx context.Context, _ *tap.Info) (context.Context, error) {
		context.AfterFunc(ctx, func() { close(released) })
		return ctx, shedStatus.Err()
	}))
	go server.Serve(l)
	defer server.Stop()
	conn, err := grpc.NewClient(l.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	_, err = rls.NewRateLimitServiceClient(conn).ShouldRateLimit(ctx, asking(1, false))
	if status.Code(err) != codes.ResourceExhausted {
		t.Fatalf("have %v", err)
	}
	select {
	case <-released:
	case <-time.After(time.Minute):
		t.Error("the context of the refused request lives on")
	}
}
