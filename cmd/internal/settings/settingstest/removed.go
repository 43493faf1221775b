// Package settingstest checks how a binary treats its settings.
package settingstest

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// Refuses fails unless the variable of a removed setting stops a server with an error that names its successor. Without
// that variable, the server must be able to start with args.
func Refuses(t *testing.T, command func() *cobra.Command, args []string, key, successor string) {
	t.Helper()
	t.Run(key, func(t *testing.T) {
		t.Setenv(asVariable(key), "old.pem")
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second) // ends a server that has started
		defer cancel()
		var out bytes.Buffer
		code := cli.Run(ctx, command(), args, &out, &out)
		want := asVariable(key) + ": this setting has been removed; use " + asVariable(successor) + " instead"
		if code == 0 || !strings.Contains(out.String(), want) {
			t.Errorf("have the exit code %d and %q, want a failure with %q", code, &out, want)
		}
	})
}

func asVariable(key string) string { return "QUORATE_" + strings.ToUpper(key) }
