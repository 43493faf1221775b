package httpapi

import (
	"context"
	"fmt"
	"net"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
)

func TestTheDecisionLearnsThatACallerWithABodyHasLeft(t *testing.T) {
	noticed := make(chan bool, 1)
	server := httptest.NewServer(Handler(Config{
		Decide: func(ctx context.Context, _ enforce.Request) (enforce.Decision, error) {
			select {
			case <-ctx.Done():
			case <-time.After(20 * time.Second):
			}
			noticed <- ctx.Err() != nil
			return enforce.Decision{}, context.Canceled
		},
		NotReady: func() []string { return nil },
		Headers:  headers.Full(),
	}))
	defer server.Close()
	for _, size := range []int{13, 1 << 20} {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", server.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		const request = "POST /v1/check?domain=api&org=a HTTP/1.1\r\nHost: agent\r\nContent-Length: %d\r\n\r\n%s"
		if _, err := fmt.Fprintf(conn, request, size, strings.Repeat("x", size)); err != nil {
			t.Fatal(err)
		}
		_ = conn.Close()
		if !<-noticed {
			t.Errorf("with a body of %d bytes, the context has not ended", size)
		}
	}
}
