package main

import (
	"context"
	"log/slog"
)

// messageOnlyHandler drops the attributes of log records. The OpenTelemetry SDK logs settings that it cannot parse, and
// OTEL_EXPORTER_OTLP_HEADERS contains the collector's API key.
type messageOnlyHandler struct{ slog.Handler }

func (h messageOnlyHandler) Handle(ctx context.Context, r slog.Record) error {
	message := "OpenTelemetry: " + r.Message + "; check the OTEL_ variables"
	return h.Handler.Handle(ctx, slog.NewRecord(r.Time, r.Level, message, r.PC))
}

func (h messageOnlyHandler) WithAttrs([]slog.Attr) slog.Handler { return h }

func (h messageOnlyHandler) WithGroup(string) slog.Handler { return h }
