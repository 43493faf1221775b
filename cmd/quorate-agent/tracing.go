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

	"github.com/quorate/quorate/regional"
)

// flushWithin is how long a shutdown waits for the receiver of the last spans.
const flushWithin = 2 * time.Second

// startTracing sets cfg.Tracing if the environment asks for traces. It needs cfg.Logger and cfg.Version. Spans are sent in the
// background, and dropped if the receiver does not keep up. stop sends the last ones.
func startTracing(ctx context.Context, cfg *regional.Config) (stop func()) {
	env, log := readTracingEnv(os.Getenv), cfg.Logger
	for _, w := range env.warnings {
		log.Warn(w)
	}
	if !env.on {
		return func() {}
	}
	// The SDK reports only through these globals.
	seldom := &rate.Sometimes{First: 3, Interval: time.Minute}
	failed := func(err error) {
		seldom.Do(func() { log.Warn("traces may be lost; decisions are unaffected", "err", err) })
	}
	otel.SetErrorHandler(otel.ErrorHandlerFunc(failed))
	otel.SetLogger(logr.FromSlogHandler(withoutValues{log.Handler()}))

	exporter, err := otlptrace.New(ctx, env.client())
	if err != nil {
		log.Warn("tracing is disabled, because the exporter failed to start", "err", err)
		return func() {}
	}
	options := []sdktrace.TracerProviderOption{sdktrace.WithBatcher(exporter), sdktrace.WithResource(env.resource(cfg))}
	if env.sampled != nil {
		options = append(options, sdktrace.WithSampler(sdktrace.ParentBased(sdktrace.TraceIDRatioBased(*env.sampled))))
	}
	provider := sdktrace.NewTracerProvider(options...)
	cfg.Tracing = &regional.Tracing{Provider: provider, Propagator: env.propagator()}
	log.Info("exporting traces over OTLP", "over_grpc", env.overGRPC)
	return func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), flushWithin)
		defer cancel()
		if err := provider.Shutdown(ctx); err != nil {
			failed(err)
		}
	}
}

func (t tracingEnv) client() otlptrace.Client {
	if t.overGRPC {
		return otlptracegrpc.NewClient()
	}
	return otlptracehttp.NewClient()
}

// resource says who sends the spans. OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES have precedence.
func (t tracingEnv) resource(cfg *regional.Config) *resource.Resource {
	host, _ := os.Hostname() // without one the attribute is left out
	about := []attribute.KeyValue{attribute.String("service.version", cfg.Version)}
	for key, value := range t.service {
		if key == "service.instance.id" {
			value = cmp.Or(value, cfg.Agent, host)
		}
		if value != "" {
			about = append(about, attribute.String(key, value))
		}
	}
	r, err := resource.New(context.Background(), resource.WithTelemetrySDK(), resource.WithAttributes(about...), resource.WithFromEnv())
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
