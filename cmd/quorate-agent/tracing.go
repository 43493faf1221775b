package main

import (
	"cmp"
	"context"
	"os"
	"time"

	"github.com/go-logr/logr"
	"go.opentelemetry.io/contrib/propagators/b3"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/sdk/resource"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"golang.org/x/time/rate"

	"github.com/quorate/quorate/coordinator/transport/keepalive"
	"github.com/quorate/quorate/regional"
)

// flushTimeout is how long a shutdown waits to export the remaining spans.
const flushTimeout = 2 * time.Second

// startTracing sets cfg.Tracing if the environment enables tracing. It needs cfg.Logger and cfg.Version. Spans are
// exported in the background, and dropped if the collector cannot keep up. stop flushes the remaining spans.
func startTracing(ctx context.Context, cfg *regional.Config) (stop func()) {
	env := readTracingEnv(os.Getenv)
	log := cfg.Logger
	for _, w := range env.warnings {
		log.Warn(w)
	}
	if !env.enabled {
		return func() {}
	}
	// The SDK reports only through these globals.
	throttle := &rate.Sometimes{First: 3, Interval: time.Minute}
	logFailure := func(err error) {
		throttle.Do(func() { log.Warn("traces may be lost; decisions are unaffected", "err", err) })
	}
	otel.SetErrorHandler(otel.ErrorHandlerFunc(logFailure))
	otel.SetLogger(logr.FromSlogHandler(messageOnlyHandler{log.Handler()}))

	exporter, err := otlptrace.New(ctx, env.client())
	if err != nil {
		log.Warn("tracing is disabled, because the exporter failed to start", "err", err)
		return func() {}
	}
	options := []sdktrace.TracerProviderOption{sdktrace.WithBatcher(exporter), sdktrace.WithResource(env.resource(cfg))}
	if env.sampleRatio != nil {
		options = append(options, sdktrace.WithSampler(sdktrace.ParentBased(sdktrace.TraceIDRatioBased(*env.sampleRatio))))
	}
	provider := sdktrace.NewTracerProvider(options...)
	cfg.Tracing = &regional.Tracing{Provider: provider, Propagator: env.propagator()}
	log.Info("exporting traces over OTLP", "over_grpc", env.overGRPC)
	return func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), flushTimeout)
		defer cancel()
		if err := provider.Shutdown(ctx); err != nil {
			logFailure(err)
		}
	}
}

func (t tracingEnv) client() otlptrace.Client {
	if t.overGRPC {
		return otlptracegrpc.NewClient(otlptracegrpc.WithDialOption(keepalive.ToOtherServer()))
	}
	return otlptracehttp.NewClient()
}

// resource identifies this agent in its spans. OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES take precedence.
func (t tracingEnv) resource(cfg *regional.Config) *resource.Resource {
	host, _ := os.Hostname() // on error, the attribute is omitted
	attributes := []attribute.KeyValue{attribute.String("service.version", cfg.Version)}
	for key, value := range t.service {
		if key == "service.instance.id" {
			value = cmp.Or(value, cfg.Agent, host)
		}
		if value != "" {
			attributes = append(attributes, attribute.String(key, value))
		}
	}
	r, err := resource.New(context.Background(), resource.WithTelemetrySDK(), resource.WithAttributes(attributes...),
		resource.WithFromEnv())
	if err != nil {
		cfg.Logger.Warn("some trace attributes are omitted", "err", err)
	}
	return r
}

func (t tracingEnv) propagator() propagation.TextMapPropagator {
	var all []propagation.TextMapPropagator
	for _, name := range t.propagators {
		if name == "b3" {
			all = append(all, b3.New())
		} else {
			all = append(all, propagation.TraceContext{})
		}
	}
	return propagation.NewCompositeTextMapPropagator(all...)
}
