package main

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/quorate/quorate/regional"
)

func TestAMistypedKeyOfTheTraceReceiverIsNotLogged(t *testing.T) {
	t.Setenv("OTEL_EXPORTER_OTLP_ENDPOINT", "http://ann:hush-hush@127.0.0.1:1")
	t.Setenv("OTEL_EXPORTER_OTLP_HEADERS", "x-key: hush-hush,x-key hush-hush=1,x-other=hush-hush%zz")
	for _, protocol := range []string{"http/protobuf", "grpc"} {
		t.Setenv("OTEL_EXPORTER_OTLP_PROTOCOL", protocol)
		var lines strings.Builder
		stop := startTracing(t.Context(), &regional.Config{Logger: slog.New(slog.NewTextHandler(&lines, nil))})
		stop()
		if text := lines.String(); strings.Contains(text, "hush") || !strings.Contains(text, "parse headers") {
			t.Errorf("%s: the log is\n%s", protocol, text)
		}
	}
}
