//go:build gateways

package envoyrls

import (
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/tap"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// What testdata/tracing-envoy.yaml answers.
const (
	envoyAdmitted = http.StatusServiceUnavailable
	envoyFailed   = http.StatusInternalServerError
)

// With either of Envoy's HTTP/2 codecs, gRPC is spared most checks of a flood, and still reads each cost among them.
func TestGatewayEnvoyWithTracingIsShedByTheScreen(t *testing.T) {
	const callers, costsEach, checksPerCost = 8, 25, 10
	const costs, checks = callers * costsEach, callers * costsEach * checksPerCost
	for codec, isOghttp2 := range map[string]bool{"nghttp2": false, "oghttp2": true} {
		t.Run(codec, func(t *testing.T) {
			var decoded, refused atomic.Int64
			url := startTracingEnvoy(t, serveTraced(t, &decoded), isOghttp2)
			var wg sync.WaitGroup
			for range callers {
				wg.Go(func() {
					client := &http.Client{Transport: new(http.Transport)}
					defer client.CloseIdleConnections()
					for range costsEach {
						refused.Add(refusedOf(t, client, url, checksPerCost))
						if have := statusWith(t, client, url, "X-Hits"); have != envoyAdmitted {
							t.Errorf("a cost: have status %d, want %d", have, envoyAdmitted)
						}
					}
				})
			}
			wg.Wait()
			decodedChecks := decoded.Load() - costs
			t.Logf("of %d checks, %d were refused, and gRPC has decoded %d", checks, refused.Load(), decodedChecks)
			if refused.Load() < checks*9/10 || decodedChecks > checks/5 {
				t.Error("want nine tenths refused, and at most a fifth decoded")
			}
		})
	}
}

// refusedOf sends some checks, and returns how many were refused.
func refusedOf(t *testing.T, client *http.Client, url string, checks int) (refused int64) {
	for range checks {
		if statusWith(t, client, url, "X-User") == envoyFailed {
			refused++
		}
	}
	return refused
}

// serveTraced returns the port of a server that sheds all checks. It counts the requests whose headers gRPC decodes.
func serveTraced(t *testing.T, decoded *atomic.Int64) int {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	b := bouncer{refusingChecks{}}
	server := grpc.NewServer(
		grpc.Creds(screeningCredentials{TransportCredentials: insecure.NewCredentials(), queue: b.queue}),
		grpc.ReadBufferSize(0),
		grpc.InTapHandle(func(ctx context.Context, info *tap.Info) (context.Context, error) {
			decoded.Add(1)
			if len(info.Header.Get("traceparent")) != 1 {
				t.Errorf("want a traceparent, have %v", info.Header)
			}
			return b.tap(ctx, info)
		}))
	rls.RegisterRateLimitServiceServer(server, empty{})
	go server.Serve(l)
	t.Cleanup(server.Stop)
	return l.Addr().(*net.TCPAddr).Port
}

// startTracingEnvoy returns its URL once it listens.
func startTracingEnvoy(t *testing.T, agentPort int, isOghttp2 bool) string {
	template, err := os.ReadFile("testdata/tracing-envoy.yaml")
	if err != nil {
		t.Fatal(err)
	}
	port, err := redistest.HoldPort()
	if err != nil {
		t.Fatal(err)
	}
	defer port.Release()
	config := strings.NewReplacer(
		"ENVOY_PORT", strconv.Itoa(port.Number),
		"AGENT_PORT", strconv.Itoa(agentPort),
		"OGHTTP2", strconv.FormatBool(isOghttp2),
	).Replace(string(template))
	envoy := exec.CommandContext(t.Context(), "envoy",
		"--config-yaml", config, "--concurrency", "1", "--disable-hot-restart", "--log-level", "critical")
	envoy.Stderr = t.Output()
	if err := envoy.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { envoy.Wait() })
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		conn, err := net.Dial("tcp", port.Addr())
		if err == nil {
			conn.Close()
			return "http://" + port.Addr()
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}

// statusWith returns the status of a request in which a header is 7.
func statusWith(t *testing.T, client *http.Client, url, header string) int {
	req, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	req.Header.Set(header, "7")
	resp, err := client.Do(req)
	if err != nil {
		t.Error(err)
		return 0
	}
	defer resp.Body.Close()
	io.Copy(io.Discard, resp.Body)
	return resp.StatusCode
}
