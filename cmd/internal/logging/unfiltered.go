package logging

import (
	"context"
	"log/slog"
)

// Unfiltered returns a logger that writes to the same place as log, but ignores log_level.
func Unfiltered(log *slog.Logger) *slog.Logger { return slog.New(unfiltered{log.Handler()}) }

type unfiltered struct{ slog.Handler }

func (unfiltered) Enabled(context.Context, slog.Level) bool { return true }

func (u unfiltered) WithAttrs(attrs []slog.Attr) slog.Handler {
	return unfiltered{u.Handler.WithAttrs(attrs)}
}

func (u unfiltered) WithGroup(name string) slog.Handler { return unfiltered{u.Handler.WithGroup(name)} }
