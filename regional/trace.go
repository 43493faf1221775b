package regional

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
)

// Tracing makes an agent record one OpenTelemetry span for each request to its ports, under the span of the caller. A span has
// no value of a request, no address, no query, and no text of an error.
type Tracing struct {
	// Provider is required. The agent does not shut it down.
	Provider trace.TracerProvider
	// Propagator finds the caller's span in the header fields. Nil means W3C Trace Context.
	Propagator propagation.TextMapPropagator
}

// tracer is nil without Config.Tracing. Then its methods add nothing to the way of a request.
type tracer struct {
	trace.Tracer
	propagator propagation.TextMapPropagator
	region     attribute.KeyValue
}

func newTracer(cfg Config) *tracer {
	if cfg.Tracing == nil || cfg.Tracing.Provider == nil {
		return nil
	}
	t := &tracer{
		Tracer:     cfg.Tracing.Provider.Tracer("github.com/quorate/quorate/regional", trace.WithInstrumentationVersion(cfg.Version)),
		propagator: cfg.Tracing.Propagator, region: attribute.String("quorate.region", cfg.Region),
	}
	if t.propagator == nil {
		t.propagator = propagation.TraceContext{}
	}
	return t
}

// tracedCall is in the context of a request whose span is recorded, under tracedCallKey.
type tracedCall struct {
	span      trace.Span
	leaseWait atomic.Int64 // a time.Duration
}

type tracedCallKey struct{}

func (t *tracer) start(ctx context.Context, from propagation.TextMapCarrier, name string, about ...attribute.KeyValue) (context.Context, trace.Span) {
	ctx, span := t.Start(t.propagator.Extract(ctx, from), name, trace.WithSpanKind(trace.SpanKindServer), trace.WithAttributes(append(about, t.region)...))
	if span.IsRecording() {
		ctx = context.WithValue(ctx, tracedCallKey{}, &tracedCall{span: span})
	}
	return ctx, span
}

// call returns the call of a context, nil if its span is not recorded.
func (t *tracer) call(ctx context.Context) *tracedCall {
	if t == nil {
		return nil
	}
	c, _ := ctx.Value(tracedCallKey{}).(*tracedCall)
	return c
}

// waited notes that a request has waited for a lease.
func (t *tracer) waited(ctx context.Context, d time.Duration) {
	if c := t.call(ctx); c != nil {
		c.leaseWait.Add(int64(d))
	}
}

// decided notes a decision. Of a request that is held and asks several times, the last one stays.
func (t *tracer) decided(ctx context.Context, req *enforce.Request, d *enforce.Decision) {
	c := t.call(ctx)
	if c == nil || len(d.Statuses) == 0 {
		return
	}
	s, decision := decisive(d), "ok"
	switch {
	case d.Over:
		decision = "over"
	case d.Shadowed || s.Shadowed:
		decision = "shadow"
	}
	rule := "none"
	if s.Rule != nil {
		rule = s.Rule.ID
	}
	if !d.UnknownDomain {
		c.span.SetAttributes(attribute.String("quorate.domain", req.Domain))
	}
	c.span.SetAttributes(
		attribute.String("quorate.decision", decision), attribute.String("quorate.rule", rule), attribute.String("quorate.reason", string(s.Reason)),
		attribute.Float64("quorate.lease_wait_ms", float64(c.leaseWait.Load())/float64(time.Millisecond)),
	)
}

// decisive returns the status that says most about a decision: one that denies or would, or else the one with the least left.
func decisive(d *enforce.Decision) *enforce.Status {
	first := &d.Statuses[0]
	for i := range d.Statuses {
		s := &d.Statuses[i]
		if !d.Over && (s.Shadowed || d.Shadowed && s.Denies()) {
			return s
		}
		if first.Rule == nil {
			first = s
		}
	}
	if s := headers.Binding(*d); s != nil {
		return s
	}
	return first
}

// rlsMethod is the full name of the call of Envoy's rate limit service.
const rlsMethod = "envoy.service.ratelimit.v3.RateLimitService/ShouldRateLimit"

type decideFunc = func(context.Context, enforce.Request, *enforce.Decision) error

// grpc adds a span to the decisions for Envoy's service. Those for /json come this way, too, and have theirs already.
func (t *tracer) grpc(decide decideFunc) decideFunc {
	if t == nil {
		return decide
	}
	return func(ctx context.Context, req enforce.Request, d *enforce.Decision) error {
		fields, overGRPC := metadata.FromIncomingContext(ctx)
		if !overGRPC {
			return decide(ctx, req, d)
		}
		ctx, span := t.start(ctx, grpcFields(fields), rlsMethod, attribute.String("rpc.system.name", "grpc"), attribute.String("rpc.method", rlsMethod))
		defer span.End()
		err := decide(ctx, req, d)
		if err != nil {
			span.SetStatus(codes.Error, "no decision")
		}
		return err
	}
}

// grpcFields is a propagation.TextMapCarrier that is only read.
type grpcFields metadata.MD

func (f grpcFields) Get(name string) string {
	if values := metadata.MD(f).Get(name); len(values) > 0 {
		return values[0]
	}
	return ""
}

func (grpcFields) Set(string, string) {}

func (f grpcFields) Keys() (names []string) {
	for name := range f {
		names = append(names, name)
	}
	return names
}

// http adds a span to the requests that ask for a decision. Health checks get none.
func (t *tracer) http(h http.Handler) http.Handler {
	if t == nil {
		return h
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		route := r.URL.Path
		if route != "/v1/check" && route != "/v1/settle" && route != "/json" {
			h.ServeHTTP(w, r)
			return
		}
		name, method := r.Method+" "+route, r.Method
		switch method {
		case http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete, http.MethodOptions:
		default: // gateways pass on whatever method a client has sent
			name, method = "HTTP "+route, "_OTHER"
		}
		scheme := "http"
		if r.TLS != nil {
			scheme = "https"
		}
		// There is no url.query, because a query has the values of descriptors.
		ctx, span := t.start(r.Context(), propagation.HeaderCarrier(r.Header), name,
			attribute.String("http.request.method", method), attribute.String("http.route", route),
			attribute.String("url.path", route), attribute.String("url.scheme", scheme))
		defer span.End()
		answer := &statusWriter{ResponseWriter: w, status: http.StatusOK}
		h.ServeHTTP(answer, r.WithContext(ctx))
		if span.SetAttributes(attribute.Int("http.response.status_code", answer.status)); answer.status >= http.StatusInternalServerError {
			span.SetStatus(codes.Error, "no decision")
		}
	})
}

// statusWriter notes the status of an answer.
type statusWriter struct {
	http.ResponseWriter
	status int
}

func (w *statusWriter) WriteHeader(status int) {
	w.status = status
	w.ResponseWriter.WriteHeader(status)
}

// Unwrap is for http.ResponseController.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
