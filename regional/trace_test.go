package regional

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"google.golang.org/grpc/metadata"
)

const (
	tracedDoc = `
domain: api
descriptors:
- {key: user, rate_limit: {unit: second, requests_per_unit: 1000000000, quota: {standing_share: 1}}}
- {key: zero, rate_limit: {unit: second, requests_per_unit: 0}}
- {key: trial, shadow_mode: true, rate_limit: {unit: second, requests_per_unit: 0}}
`
	callersTrace, callersSpan = "0123456789abcdef0123456789abcdef", "00000000000000aa"
	traceparent               = "00-" + callersTrace + "-" + callersSpan + "-01"
)

func tracedStore(tb testing.TB) Store {
	tb.Helper()
	store, err := storeWithRules("eu", tracedDoc)
	if err != nil {
		tb.Fatal(err)
	}
	return store
}

func TestEachRequestHasOneSpanUnderItsCallersWithoutItsValues(t *testing.T) {
	spans := tracetest.NewInMemoryExporter()
	a := startAgent(t, "", func(cfg *Config) {
		cfg.Alone, cfg.Store, cfg.ClientToken = true, tracedStore(t), "secret-token"
		cfg.Tracing = &Tracing{Provider: sdktrace.NewTracerProvider(sdktrace.WithSyncer(spans))}
	})
	a.ready(t)
	overHTTP := func(method, target, body string) func() {
		return func() {
			req, _ := http.NewRequestWithContext(t.Context(), method, a.http+target, strings.NewReader(body))
			req.Header.Set("Traceparent", traceparent)
			req.Header.Set("Authorization", "Bearer secret-token")
			resp, err := a.client.Do(req)
			if err != nil {
				t.Fatal(err)
			}
			resp.Body.Close()
		}
	}
	overGRPC := func(domain string, texts ...string) func() {
		return func() {
			ctx := metadata.AppendToOutgoingContext(t.Context(), "traceparent", traceparent)
			_, _ = a.rls.ShouldRateLimit(ctx, &rls.RateLimitRequest{Domain: domain, Descriptors: descriptors(texts...)})
		}
	}
	for _, c := range []struct {
		ask        func()
		name, want string
	}{
		{overGRPC("api", "other=secret", "user=secret"), rlsMethod, "decision=ok rule=api/user reason=standing_share lease_wait_ms=0 domain=api region=eu"},
		{overGRPC("api", "user=secret", "zero=secret"), rlsMethod, "decision=over rule=api/zero reason=zero_limit Unset"},
		{overGRPC("api", "user=secret", "trial=secret"), rlsMethod, "decision=shadow rule=api/trial"},
		{overGRPC("secret", "user=secret"), rlsMethod, "rule=none reason=no_rule"},
		{overGRPC("api"), rlsMethod, "Error"},
		{overHTTP("GET", "/v1/check?domain=api&zero=secret", ""), "GET /v1/check", "status_code=429 rule=api/zero Unset"},
		{overHTTP("SECRET", "/v1/check?domain=api&user=secret&wait=1s", ""), "HTTP /v1/check", "status_code=200 rule=api/user"},
		{overHTTP("GET", "/v1/check?domain=api&user=a&hits=secret", ""), "GET /v1/check", "status_code=400"},
		{overHTTP("POST", "/v1/settle?domain=api&user=secret&estimate=1&actual=2", ""), "POST /v1/settle", "status_code=200 rule=api/user"},
		{overHTTP("POST", "/json", `{"domain":"api","descriptors":[{"entries":[{"key":"zero","value":"secret"}]}]}`), "POST /json", "decision=over"},
	} {
		spans.Reset()
		overHTTP("GET", "/readyz", "")()
		c.ask()
		eventually(t, "a span", func() bool { return len(spans.GetSpans()) > 0 })
		all := spans.GetSpans()
		s, have := all[0], all[0].Status.Code.String()+" "+all[0].Status.Description
		for _, kv := range s.Attributes {
			have += fmt.Sprintf(" %s=%v ", kv.Key, kv.Value.AsInterface())
		}
		if len(all) != 1 || s.Name != c.name || s.Parent.TraceID().String() != callersTrace || s.Parent.SpanID().String() != callersSpan {
			t.Errorf("%s: have %d spans, the first %s under %v", c.want, len(all), s.Name, s.Parent)
		}
		for want := range strings.FieldsSeq(c.want) {
			if !strings.Contains(have, want+" ") || strings.Contains(strings.ToLower(have), "secret") {
				t.Errorf("%s: want %s and no secret, have %s", c.name, want, have)
			}
		}
	}
}

// tracedDecision returns a decision as the gRPC port makes it, and one without all that traces add.
func tracedDecision(tb testing.TB, tracing *Tracing) (port, bare func()) {
	tb.Helper()
	a, err := Open(tb.Context(), Config{Region: "eu", Alone: true, Store: tracedStore(tb), Tracing: tracing})
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = a.Close() })
	ctx := metadata.NewIncomingContext(tb.Context(), metadata.Pairs("traceparent", traceparent))
	req, d := Request{Domain: "api", Descriptors: []Descriptor{{Entries: []Entry{{Key: "user", Value: "1"}}}}}, new(Decision)
	calling := func(decide decideFunc) func() {
		return func() {
			if err := decide(ctx, req, d); err != nil || d.Over {
				tb.Fatalf("have %+v, %v", d, err)
			}
		}
	}
	return calling(a.tracer.grpc(a.decideFor)), calling(a.decideFor)
}

func TestTracesThatAreOffAllocateNothing(t *testing.T) {
	if raceEnabled {
		t.Skip("the race detector makes pools forget")
	}
	port, _ := tracedDecision(t, nil)
	if n := testing.AllocsPerRun(5000, port); n > 0 {
		t.Errorf("have %v allocations", n)
	}
	if mux := http.NewServeMux(); newTracer(Config{}).http(mux) != mux {
		t.Error("HTTP requests pass another handler")
	}
}

func BenchmarkTraces(b *testing.B) {
	run := func(name string, decide func()) {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				decide()
			}
		})
	}
	sampling := func(s sdktrace.Sampler) func() {
		port, _ := tracedDecision(b, &Tracing{Provider: sdktrace.NewTracerProvider(sdktrace.WithSampler(s), sdktrace.WithSyncer(tracetest.NewNoopExporter()))})
		return port
	}
	off, bare := tracedDecision(b, nil)
	run("bare", bare)
	run("off", off)
	run("not-sampled", sampling(sdktrace.NeverSample()))
	run("sampled", sampling(sdktrace.AlwaysSample()))
}
