package quoratetest_test

import (
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/deployments/quoratetest"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// lines is a log that is read while others write it.
type lines struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lines) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// A region that the coordinators have forgotten denies everything, also where its rules admit during an
// outage, and is unready. When it is added, it serves again by itself.
func TestAnUnknownRegionDeniesUntilItIsAdded(t *testing.T) {
	log := new(lines)
	c := start(t, quoratetest.Config{Logger: slog.New(slog.NewTextHandler(log, nil)), Rules: `
domain: shop
descriptors:
- {key: user, rate_limit: {unit: minute, requests_per_unit: 1000}}
- {key: open, rate_limit: {unit: minute, requests_per_unit: 1000, quota: {on_disconnect: allow, on_store_failure: allow}}}
`})
	conn, err := grpc.NewClient(c.CoordinatorAddr, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	admin := quoratev1.NewAdminClient(conn)
	eu := c.Region("eu")
	get := func(path string) (status int, reason, body string) {
		t.Helper()
		resp, err := http.Get(eu.URL + path)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		text, err := io.ReadAll(resp.Body)
		if err != nil {
			t.Fatal(err)
		}
		return resp.StatusCode, resp.Header.Get("X-RateLimit-Reason"), string(text)
	}
	await := func(what string, ok func() bool) {
		t.Helper()
		for end := time.Now().Add(time.Minute); !ok(); time.Sleep(20 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("not within a minute: %s", what)
			}
		}
	}

	if _, err := admin.RemoveRegion(t.Context(), &quoratev1.RemoveRegionRequest{Name: "eu", Force: true}); err != nil {
		t.Fatal(err)
	}
	await("eu is forgotten", func() bool {
		a, err := admin.ListRegions(t.Context(), &quoratev1.ListRegionsRequest{})
		return err == nil && len(a.GetRegions()) == 1
	})
	for _, key := range []string{"user", "open"} {
		// It must have stopped before the others got its part.
		if status, reason, _ := get("/v1/check?domain=shop&" + key + "=a"); status != http.StatusTooManyRequests || reason != "unknown_region" {
			t.Errorf("%s: have %d because of %q", key, status, reason)
		}
	}
	status, _, body := get("/readyz")
	if status != http.StatusServiceUnavailable || !strings.Contains(body, "quoratectl regions add eu") {
		t.Errorf("readyz: have %d %s", status, body)
	}
	if have := log.String(); !strings.Contains(have, "all requests are denied") || !strings.Contains(have, "quoratectl regions add eu") {
		t.Errorf("have the log:\n%s", have)
	}

	if _, err := admin.AddRegion(t.Context(), &quoratev1.AddRegionRequest{Name: "eu", Weight: 1}); err != nil {
		t.Fatal(err)
	}
	await("eu serves", func() bool { status, _, _ := get("/v1/check?domain=shop&user=a"); return status == http.StatusOK })
	await("eu is ready", func() bool { status, _, _ := get("/readyz"); return status == http.StatusOK })
}
