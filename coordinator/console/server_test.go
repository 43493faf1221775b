package console

import (
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"go.uber.org/goleak"
	"google.golang.org/protobuf/proto"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// call asks a server of the page.
func call(t *testing.T, s *story, cfg Config, method, path string, header ...string) *httptest.ResponseRecorder {
	t.Helper()
	cfg.Cluster = NewCluster(nil, s.address)
	defer cfg.Cluster.Close()
	r := httptest.NewRequestWithContext(t.Context(), method, path, nil)
	r.Host = "localhost:7680"
	for i := 0; i < len(header); i += 2 {
		if r.Header.Set(header[i], header[i+1]); header[i] == "Host" {
			r.Host = header[i+1]
		}
	}
	w := httptest.NewRecorder()
	New(cfg).ServeHTTP(w, r)
	return w
}

func TestForeignPagesAreRefused(t *testing.T) {
	s := startStory(t, 4)
	cfg := Config{Faults: s, Hosts: []string{"c1.example.com"}}
	for _, tt := range []struct {
		reason, method, path string
		header               []string
		want                 int
	}{
		{"localhost", "GET", "/", nil, http.StatusOK},
		{"an IP address", "GET", "/console/state", []string{"Host", "[::1]:7680"}, http.StatusOK},
		{"a name of the local network", "GET", "/", []string{"Host", "c1:7680"}, http.StatusOK},
		{"the name of the node", "GET", "/", []string{"Host", "C1.example.com:7680"}, http.StatusOK},
		{"a name that an attacker lets point here", "GET", "/console/state", []string{"Host", "evil.example:7680"}, http.StatusForbidden},
		{"a button of the page", "POST", "/console/stop", []string{"Origin", "http://localhost:7680"}, http.StatusNoContent},
		{"a button of the page, said by the browser", "POST", "/console/cut?region=Tokyo&off=true", []string{"Sec-Fetch-Site", "same-origin"}, http.StatusNoContent},
		{"a terminal", "POST", "/console/cut?region=Tokyo&off=false", []string{"Sec-Fetch-Site", "none"}, http.StatusNoContent},
		{"a region that does not exist", "POST", "/console/cut?region=nowhere&off=true", []string{"Sec-Fetch-Site", "same-origin"}, http.StatusConflict},
		{"a button of another page", "POST", "/console/stop", []string{"Origin", "http://evil.example"}, http.StatusForbidden},
		{"a page on another port", "POST", "/console/stop", []string{"Sec-Fetch-Site", "same-site"}, http.StatusForbidden},
		{"no browser", "POST", "/console/stop", nil, http.StatusForbidden},
		{"a button by a link", "GET", "/console/stop", nil, http.StatusNotFound},
	} {
		w := call(t, s, cfg, tt.method, tt.path, tt.header...)
		if w.Code != tt.want {
			t.Errorf("%s: have %d, want %d", tt.reason, w.Code, tt.want)
		}
		if p := w.Header().Get("Content-Security-Policy"); !strings.HasPrefix(p, "default-src 'none'") || strings.Contains(p, "unsafe") {
			t.Errorf("%s: have the policy %q", tt.reason, p)
		}
	}
	if s.stopped != 1 {
		t.Errorf("the leader was stopped %d times", s.stopped)
	}
	for _, path := range []string{"/console/stop", "/console/cut"} {
		if w := call(t, s, Config{}, "POST", path, "Sec-Fetch-Site", "same-origin"); w.Code != http.StatusMethodNotAllowed && w.Code != http.StatusNotFound {
			t.Errorf("outside of a demo %s answers %d", path, w.Code)
		}
	}
}

func TestThePageHasAllItsFiles(t *testing.T) {
	s := startStory(t, 4)
	page := call(t, s, Config{}, "GET", "/").Body.String()
	for _, want := range []string{"console/page.css", "console/page.js", "console/icon.svg"} {
		if !strings.Contains(page, `"`+want+`"`) || call(t, s, Config{}, "GET", "/"+want).Code != http.StatusOK {
			t.Errorf("%s is missing", want)
		}
	}
	if strings.Contains(page, "//") {
		t.Error("the page names another host")
	}
}

func TestWithoutALeaderTheCoordinatorsAreKnown(t *testing.T) {
	s := startStory(t, 4)
	s.leaderless = true
	var have state
	if err := json.Unmarshal(call(t, s, Config{}, "GET", "/console/state").Body.Bytes(), &have); err != nil {
		t.Fatal(err)
	}
	want := []coordinator{{"n1", "follows", "v0.4.0"}, {"n2", "unknown", ""}, {"n3", "unknown", ""}}
	if have.Problem == "" || !slices.Equal(have.Coordinators, want) {
		t.Errorf("have %+v", have)
	}
	s.leaderless, s.busy = false, true
	if err := json.Unmarshal(call(t, s, Config{}, "GET", "/console/state").Body.Bytes(), &have); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(have.Problem, "too busy") || have.Coordinators[0].State != "leads" {
		t.Errorf("a leader that does not answer: have %+v", have)
	}
}

func TestFiguresOfARateLimit(t *testing.T) {
	key := func(used, denied float64, amount uint32) *quoratev1.KeyActivity {
		return &quoratev1.KeyActivity{Key: []byte("k"), Descriptor_: "user=ann", Unit: "minute", RequestsPerUnit: amount, Used: used, Denied: denied}
	}
	minute := func(last ...float32) []float32 { return append(make([]float32, 58), last...) }
	chart := func(k *quoratev1.KeyActivity) *quoratev1.ActivityResponse {
		return &quoratev1.ActivityResponse{Chart: &quoratev1.Chart{Key: k, Regions: []*quoratev1.ChartRegion{
			{Region: "eu", Admitted: minute(3, 1), Denied: minute(2, 2)}, {Region: "us", Admitted: minute(1, 0), Denied: minute(0, 0)},
		}}}
	}
	since := func(seconds int, a *quoratev1.ActivityResponse) *quoratev1.ActivityResponse {
		for _, r := range a.GetChart().GetRegions() {
			r.Admitted, r.Denied = r.Admitted[60-seconds:], r.Denied[60-seconds:]
		}
		return a
	}
	plain := &quoratev1.ExplainedLimit{}
	away := func(a *quoratev1.ActivityResponse, region string) *quoratev1.ActivityResponse {
		a.Regions = []*quoratev1.RegionActivity{{Region: region, Joined: true, AwayUs: 9_000_000}}
		a.Chart.RatePerS, a.Chart.Regions[1].PartPerS = 10, 3
		return a
	}
	raised := &quoratev1.ExplainedLimit{}
	raised.Temporary = []*quoratev1.TemporaryLimit{{MoreFromS: 1_798_300_799}}
	left := &quoratev1.ExplainedLimit{LeftMicrotokens: proto.Int64(3_000_000)}
	shadow := key(1, 4, 5)
	shadow.Shadow = true
	partlyShadow := key(1, 4, 5)
	partlyShadow.ShadowDenied = 3
	const traffic = "Last minute: 5 hits admitted and 4 denied"
	for _, tt := range []struct {
		name  string
		limit *quoratev1.ExplainedLimit
		a     *quoratev1.ActivityResponse
		want  string
	}{
		{"all is used", plain, chart(key(1, 4, 5)), traffic},
		{"not counted yet", left, &quoratev1.ActivityResponse{}, "Left: 3 across all regions"},
		{"a new leader", plain, since(20, chart(key(1, 4, 1))), "Last minute: at least 5 hits admitted and 4 denied"},
		{"a region is partitioned", plain, away(chart(key(0.7, 4, 5)), "us"),
			"Partitioned: us, with 30 % of the limit / " + traffic + ", not counting us"},
		{"the limit was raised a moment ago", raised, chart(key(0.1, 4, 5)),
			"Raised: part of the increase applies only by 26 Dec 2026, 16:00 UTC; " +
				"`quoratectl limits reset` applies it now / " + traffic},
		{"shadow mode", plain, chart(shadow), traffic + " (shadow)"},
		{"one agent in shadow mode", plain, chart(partlyShadow), traffic + " (3 shadow)"},
	} {
		if have := factsText(describeLimit(tt.limit, tt.a, 1_798_300_000)); have != tt.want {
			t.Errorf("%s: have\n%s\nwant\n%s", tt.name, have, tt.want)
		}
	}
}

func factsText(r reason) string {
	var all []string
	for _, fact := range r.Facts {
		all = append(all, fact.Name+": "+fact.Value)
	}
	return strings.Join(all, " / ")
}

func TestThePageOpensOnTheMostDeniedKey(t *testing.T) {
	s := startStory(t, 4)
	id := func(text string) string { return base64.RawURLEncoding.EncodeToString([]byte("demo|" + text)) }
	const first, second = "address=203.0.113.7", "api_key=acme"
	for _, tt := range []struct {
		reason, query string
		denied        [2]float64
		want          string
	}{
		{"the most denied", "", [2]float64{100, 120}, second},
		{"the shown key stays", "shown=" + id(first), [2]float64{100, 120}, first},
		{"another has clearly more", "shown=" + id(first), [2]float64{100, 200}, second},
		{"a choice stays", "key=" + id(first), [2]float64{0, 200}, first},
		{"the busiest, without denials", "shown=" + id(first), [2]float64{}, "api=public"},
	} {
		s.mu.Lock()
		s.keys = storyKeys(4)[:2]
		s.keys[0].Denied = tt.denied[0]
		s.keys[1].Denied = tt.denied[1]
		s.mu.Unlock()
		var have state
		if err := json.Unmarshal(call(t, s, Config{}, "GET", "/console/state?"+tt.query).Body.Bytes(), &have); err != nil {
			t.Fatal(err)
		}
		if have.Limit.Text != tt.want {
			t.Errorf("%s: have %s, want %s", tt.reason, have.Limit.Text, tt.want)
		}
	}
}
