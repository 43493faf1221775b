package coordinator

import (
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestOtherHostsGetTheConsoleOnlyIfInsecure(t *testing.T) {
	page := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	for _, tt := range []struct {
		insecure bool
		from     string
		path     string
		want     int
	}{
		{false, "192.0.2.1:1", "/livez", http.StatusOK},
		{false, "192.0.2.1:1", "/", http.StatusForbidden},
		{false, "192.0.2.1:1", "/console/state", http.StatusForbidden},
		{true, "192.0.2.1:1", "/", http.StatusOK},
		{true, "192.0.2.1:1", "/console/state", http.StatusOK},
		{true, "192.0.2.1:1", "/debug/pprof/", http.StatusForbidden},
		{false, "127.0.0.1:1", "/", http.StatusOK},
		{false, "127.0.0.1:1", "/debug/pprof/cmdline", http.StatusOK},
	} {
		n := &Node{cfg: Config{Insecure: tt.insecure}}
		r := httptest.NewRequest(http.MethodGet, "http://localhost"+tt.path, nil)
		r.RemoteAddr = tt.from
		w := httptest.NewRecorder()
		n.adminServer(page).Handler.ServeHTTP(w, r)
		if w.Code != tt.want {
			t.Errorf("%+v: have %d", tt, w.Code)
		}
	}
}
