package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestWhatTheEnvironmentSaysAboutTraces(t *testing.T) {
	const endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:4318 "
	for _, c := range []struct{ env, want, warning string }{
		{"", "off", ""},
		{"OTEL_SERVICE_NAME=x OTEL_EXPORTER_OTLP_METRICS_ENDPOINT=http://127.0.0.1:1 TRACING_SAMPLING_RATE=x", "off", ""},
		{endpoint, "http [b3 tracecontext]", ""},
		{"OTEL_TRACES_EXPORTER=OTLP OTEL_EXPORTER_OTLP_PROTOCOL=grpc OTEL_PROPAGATORS=tracecontext,baggage", "grpc [tracecontext]", ""},
		{"TRACING_ENABLED=true TRACING_EXPORTER_PROTOCOL=grpc TRACING_SAMPLING_RATE=0.25", "grpc [b3 tracecontext] 0.25", ""},
		{"TRACING_ENABLED=1 TRACING_EXPORTER_PROTOCOL=grpc OTEL_EXPORTER_OTLP_TRACES_PROTOCOL=http/protobuf", "http [b3 tracecontext]", ""},
		{endpoint + "TRACING_ENABLED=false", "off", ""},
		{endpoint + "OTEL_TRACES_EXPORTER=none", "off", ""},
		{"TRACING_ENABLED=true OTEL_SDK_DISABLED=TRUE", "off", ""},
		{"TRACING_ENABLED=yes", "off", "TRACING_ENABLED: expected true or false"},
		{endpoint + "OTEL_TRACES_EXPORTER=zipkin", "off", "only otlp"},
		{"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=localhost:4317", "off", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: expected a URL"},
		{endpoint + "OTEL_EXPORTER_OTLP_PROTOCOL=http/json", "http [b3 tracecontext]", "sent as http/protobuf"},
		{endpoint + "TRACING_SAMPLING_RATE=10%", "http [b3 tracecontext]", "from 0 to 1"},
		{endpoint + "TRACING_SAMPLING_RATE=0 OTEL_TRACES_SAMPLER=always_on", "http [b3 tracecontext]", "OTEL_TRACES_SAMPLER is set"},
		{endpoint + "OTEL_PROPAGATORS=xray,b3multi", "http [b3]", `"xray" is not one of`},
	} {
		env := map[string]string{}
		for pair := range strings.FieldsSeq(c.env) {
			name, value, _ := strings.Cut(pair, "=")
			env[name] = value
		}
		read := readTracingEnv(func(name string) string { return env[name] })
		have := "off"
		if read.enabled {
			have = fmt.Sprint(map[bool]string{false: "http ", true: "grpc "}[read.overGRPC], read.propagators)
		}
		if read.sampleRatio != nil {
			have += fmt.Sprint(" ", *read.sampleRatio)
		}
		if warned := strings.Join(read.warnings, "\n"); have != c.want || !strings.Contains(warned, c.warning) || c.warning == "" && warned != "" {
			t.Errorf("%s: have %s and %q, want %s and %q", c.env, have, warned, c.want, c.warning)
		}
	}
}
