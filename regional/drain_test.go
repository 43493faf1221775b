package regional

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestAnIdleConnectionGetsOneMoreAnswerDuringTheDrainDelay(t *testing.T) {
	t.Parallel()
	c := startCoordinator(t, rulesDoc)
	a := startAgent(t, redistest.Run(t).URL(), func(cfg *Config) { cfg.DrainDelay = 5 * time.Second }, c.addr)
	a.ready(t)
	conn, err := net.Dial("tcp", strings.TrimPrefix(a.http, "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	checkCloses := func() bool {
		if _, err := io.WriteString(conn, "GET /v1/check?domain=api&a=b HTTP/1.1\r\nHost: a\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
		resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			t.Fatalf("the check is lost: %v", err)
		}
		defer resp.Body.Close()
		return resp.Close
	}
	if checkCloses() {
		t.Fatal("the connection is closed before the shutdown")
	}
	a.cancel()
	eventually(t, "readiness is off", func() bool {
		status, _, _ := a.get(t, a.admin+"/readyz")
		return status == http.StatusServiceUnavailable
	})
	if !checkCloses() {
		t.Error("the answer does not tell the caller to reconnect")
	}
}
