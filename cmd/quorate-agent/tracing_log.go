package main

import (
	"context"
	"log/slog"
)

// withoutValues passes on only the messages of records. The OpenTelemetry SDK logs the settings that it cannot read,
// and OTEL_EXPORTER_OTLP_HEADERS has the key of the receiver.
type withoutValues struct{ slog.Handler }

func (h withoutValues) Handle(ctx context.Context, r slog.Record) error {
	message := "OpenTelemetry: " + r.Message + "; check the OTEL_ variables"
	return h.Handler.Handle(ctx, slog.NewRecord(r.Time, r.Level, message, r.PC))
}

func (h withoutValues) WithAttrs([]slog.Attr) slog.Handler { return h }

func (h withoutValues) WithGroup(string) slog.Handler { return h }
