package load

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

type asker func() (Answer, error)

func (a asker) Ask(context.Context, int, Request) (Answer, error) { return a() }
func (asker) Close() error                                        { return nil }

func nothing(*rand.Rand) Request { return Request{} }

// The server stalls for the whole run. A generator that waits for it would see one slow request.
func TestAStallCountsForEveryRequestThatWasDue(t *testing.T) {
	const stall = 40 * time.Millisecond
	var once sync.Once
	server := asker(func() (Answer, error) {
		once.Do(func() { <-time.After(stall) })
		return Admitted, nil
	})
	have, err := Run(t.Context(), server, Plan{Callers: 1, Rate: 1000, Time: stall, Draw: nothing})
	if err != nil {
		t.Fatal(err)
	}
	if have.Count[Admitted] != 40 || have.Took.At(0.5) < stall/2 {
		t.Errorf("want 40 requests with a median of at least %s, have %+v", stall/2, have)
	}
}

func TestAnOpenLoopSendsNothingEarly(t *testing.T) {
	began := time.Now()
	_, err := Run(t.Context(), asker(func() (Answer, error) { return Admitted, nil }), Plan{Callers: 4, Rate: 1000, Time: 20 * time.Millisecond, Draw: nothing})
	if took := time.Since(began); err != nil || took < 19*time.Millisecond {
		t.Errorf("20 requests, one each millisecond, took %s: %v", took, err)
	}
}

// tally counts the requests by their domain.
type tally struct {
	asker
	mu   sync.Mutex
	seen map[string]int
}

func (t *tally) Ask(_ context.Context, _ int, r Request) (Answer, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.seen[r.Domain]++
	return Admitted, nil
}

func TestARequestIsRepeatedAndCopied(t *testing.T) {
	server := &tally{seen: map[string]int{}}
	draw := func(r *rand.Rand) Request { return Request{Domain: fmt.Sprint(r.Uint64())} }
	plan := Plan{Callers: 1, Rate: 1000, Time: 12 * time.Millisecond, Draw: draw, Repeats: 3, Together: 2}
	have, err := Run(t.Context(), server, plan)
	if err != nil || have.Count[Admitted] != 24 || len(have.Took) != 24 {
		t.Fatalf("want 24 answers, have %+v, %v", have, err)
	}
	if counts := slices.Collect(maps.Values(server.seen)); !slices.Equal(counts, []int{6, 6, 6, 6}) {
		t.Errorf("want four requests, each six times, have %v", counts)
	}
}

func TestAnErrorEndsTheRun(t *testing.T) {
	broken := errors.New("broken")
	for _, rate := range []float64{0, 10} {
		_, err := Run(t.Context(), asker(func() (Answer, error) { return 0, broken }), Plan{Callers: 3, Rate: rate, Time: time.Hour, Draw: nothing})
		if !errors.Is(err, broken) {
			t.Errorf("rate %v: want %v, have %v", rate, broken, err)
		}
	}
}

func TestHTTPClients(t *testing.T) {
	const (
		check = "GET /v1/check?domain=d&a=1&descriptor=b%3D2 "
		json  = `POST /json {"domain":"d","descriptors":[{"entries":[{"key":"a","value":"1"}]},{"entries":[{"key":"b","value":"2"}]}]}`
	)
	for _, tt := range []struct {
		reason      string
		dial        func(string) Client
		request     string
		status      int
		limit, body string
		want        Answer
		wantErr     bool
	}{
		{reason: "a limit in the header", dial: Check, request: check, status: 200, limit: "5", want: Admitted},
		{reason: "no limit in the header", dial: Check, request: check, status: 200, want: Unlimited},
		{reason: "too many", dial: Check, request: check, status: 429, want: Denied},
		{reason: "a limit in the body", dial: JSON, request: json, status: 200, body: `{"statuses":[{"currentLimit":{}}]}`, want: Admitted},
		{reason: "no limit in the body", dial: JSON, request: json, status: 200, body: `{"statuses":[{}]}`, want: Unlimited},
		{reason: "no decision", dial: JSON, request: json, status: 400, wantErr: true},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if have := r.Method + " " + r.RequestURI + " " + string(body); have != tt.request {
				t.Errorf("%s: want %s, have %s", tt.reason, tt.request, have)
			}
			w.Header().Set("X-RateLimit-Limit", tt.limit)
			w.WriteHeader(tt.status)
			io.WriteString(w, tt.body)
		}))
		c := tt.dial(strings.TrimPrefix(server.URL, "http://"))
		have, err := c.Ask(t.Context(), 0, Request{Domain: "d", Entries: []Entry{{"a", "1"}, {"b", "2"}}})
		if have != tt.want || (err != nil) != tt.wantErr {
			t.Errorf("%s: want %v, have %v, %v", tt.reason, tt.want, have, err)
		}
		c.Close()
		server.Close()
	}
}
