package demo

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
)

func TestAPageCountsEachAnswer(t *testing.T) {
	var asked atomic.Int64
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		switch asked.Add(1) {
		case 1, 2:
			w.WriteHeader(http.StatusTooManyRequests)
		case 3:
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	defer agent.Close()
	var v visitors
	v.openPage(t.Context(), agent.Client(), agent.URL)
	have := v.summary()
	want := VisitorSummary{Pages: 1, Admitted: 5, Denied: 2, Failed: 1, PageP50US: have.PageP50US}
	if have != want || have.PageP50US == 0 {
		t.Errorf("have %+v, want %+v and a time", have, want)
	}
}
