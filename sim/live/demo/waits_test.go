package demo

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestWaitsAreSummedOverAllAgentsOrUnknown(t *testing.T) {
	const metrics = `# TYPE quorate_cold_start_waits_total counter
quorate_cold_start_waits_total 500000
quorate_requests_total{result="error"} 7
quorate_requests_total{result="ok"} 1.9e+06
quorate_requests_total{result="over"} 100000
`
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, metrics)
	}))
	defer agent.Close()
	broken := httptest.NewServer(http.NotFoundHandler())
	defer broken.Close()

	var w waits
	w.collect(agent.Listener.Addr().String())
	w.collect(agent.Listener.Addr().String())
	want := WaitSummary{Requests: 4_000_000, Waited: 1_000_000, WaitedShare: 0.25}
	if have := w.summary(); have == nil || *have != want {
		t.Errorf("have %+v, want %+v", have, want)
	}
	w.collect(broken.Listener.Addr().String())
	if have := w.summary(); have != nil {
		t.Errorf("without one agent: have %+v, want no figure", have)
	}
}
