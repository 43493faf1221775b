package main

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// tracingEnv is the tracing configuration from the environment. It excludes what the OpenTelemetry SDK reads itself:
// the collector's address, headers and certificates, the sampler, the resource, and the batch size.
//
// An invalid value only causes a warning, as OpenTelemetry specifies. A tracing mistake must not leave a region without
// rate limiting.
type tracingEnv struct {
	enabled  bool
	overGRPC bool
	// sampleRatio is the fraction of requests without a parent span that are traced. It is nil if the SDK chooses the
	// sampler.
	sampleRatio *float64
	// propagators are tracecontext, b3 or both.
	propagators []string
	// service holds resource attributes from the envoyproxy/ratelimit variables.
	service  map[string]string
	warnings []string
}

func (t *tracingEnv) warn(name, format string, args ...any) {
	t.warnings = append(t.warnings, "environment variable "+name+": "+fmt.Sprintf(format, args...))
}

// readTracingEnv reads the standard variables and those of envoyproxy/ratelimit. The standard ones take precedence,
// except that either kind can disable tracing.
func readTracingEnv(env func(string) string) (t tracingEnv) {
	t.enabled = t.isRequested(env)
	if !t.enabled {
		return t
	}
	name, protocol := firstSet(env, "OTEL_EXPORTER_OTLP_TRACES_PROTOCOL", "OTEL_EXPORTER_OTLP_PROTOCOL", "TRACING_EXPORTER_PROTOCOL")
	switch strings.ToLower(protocol) {
	case "grpc":
		t.overGRPC = true
	case "", "http", "http/protobuf":
	default:
		t.warn(name, "%q is neither grpc nor http/protobuf; traces are sent as http/protobuf", protocol)
	}
	if name, endpoint := endpointIn(env); endpoint != "" {
		if u, err := url.Parse(endpoint); err != nil || u.Scheme != "unix" && u.Host == "" {
			t.warn(name, "expected a URL like http://collector:4318; tracing is disabled")
			t.enabled = false
		}
	}
	if text := env("TRACING_SAMPLING_RATE"); text != "" {
		switch rate, err := strconv.ParseFloat(text, 64); {
		case env("OTEL_TRACES_SAMPLER") != "":
			t.warn("TRACING_SAMPLING_RATE", "ignored because OTEL_TRACES_SAMPLER is set")
		case err == nil && rate >= 0 && rate <= 1:
			t.sampleRatio = &rate
		default:
			t.warn("TRACING_SAMPLING_RATE", "expected a number from 0 to 1, got %q; all requests are sampled", text)
		}
	}
	t.readPropagators(cmp.Or(env("OTEL_PROPAGATORS"), "b3,tracecontext"))
	t.service = map[string]string{
		"service.name": cmp.Or(env("TRACING_SERVICE_NAME"), "quorate-agent"), "service.namespace": env("TRACING_SERVICE_NAMESPACE"),
		"service.instance.id": env("TRACING_SERVICE_INSTANCE_ID"),
	}
	return t
}

// isRequested reports whether some variable enables tracing, and none disables it.
func (t *tracingEnv) isRequested(env func(string) string) bool {
	enabled, err := strconv.ParseBool(env("TRACING_ENABLED"))
	if err != nil && env("TRACING_ENABLED") != "" {
		t.warn("TRACING_ENABLED", "expected true or false, got %q; ignoring it", env("TRACING_ENABLED"))
	}
	exporters := splitList(env("OTEL_TRACES_EXPORTER"))
	switch _, endpoint := endpointIn(env); {
	case err == nil && !enabled, strings.EqualFold(env("OTEL_SDK_DISABLED"), "true"), slices.Contains(exporters, "none"):
		return false
	case len(exporters) == 0:
		return enabled || endpoint != ""
	}
	if slices.ContainsFunc(exporters, func(e string) bool { return e != "otlp" }) {
		t.warn("OTEL_TRACES_EXPORTER", "only otlp is supported, got %q; use a collector to forward traces",
			env("OTEL_TRACES_EXPORTER"))
	}
	return slices.Contains(exporters, "otlp")
}

func (t *tracingEnv) readPropagators(text string) {
	for _, name := range splitList(text) {
		switch name {
		case "tracecontext":
			t.propagators = append(t.propagators, name)
		case "b3", "b3multi": // they differ only in the headers that they inject
			t.propagators = append(t.propagators, "b3")
		case "baggage", "none": // baggage may contain customer data, and the agent has nowhere to forward it
		default:
			t.warn("OTEL_PROPAGATORS", "%q is not one of tracecontext, b3, b3multi; ignoring it", name)
		}
	}
}

func endpointIn(env func(string) string) (name, value string) {
	return firstSet(env, "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "OTEL_EXPORTER_OTLP_ENDPOINT")
}

// firstSet returns the first of the named variables that is not empty.
func firstSet(env func(string) string, names ...string) (name, value string) {
	for _, name := range names {
		if value := strings.TrimSpace(env(name)); value != "" {
			return name, value
		}
	}
	return "", ""
}

// splitList splits a list like "a, B".
func splitList(list string) []string {
	return strings.Fields(strings.ReplaceAll(strings.ToLower(list), ",", " "))
}
