// Package settingstest checks how a binary treats its settings.
package settingstest

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// Refuses fails unless a removed setting stops a server with an error that names its successor: as a flag, a file key
// and a variable. Without that setting, the server must be able to start with args.
func Refuses(t *testing.T, command func() *cobra.Command, args []string, key, successor string) {
	t.Helper()
	stops := func(t *testing.T, spell func(string) string, more ...string) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second) // ends a server that has started
		defer cancel()
		var out bytes.Buffer
		code := cli.Run(ctx, command(), slices.Concat(args, more), &out, &out)
		want := spell(key) + ": this setting has been removed; use " + spell(successor) + " instead"
		if code != cli.Usage || !strings.Contains(out.String(), want) {
			t.Errorf("have exit code %d and %q, want %d and %q", code, &out, cli.Usage, want)
		}
	}
	t.Run(asFlag(key), func(t *testing.T) { stops(t, asFlag, asFlag(key), "old.pem") })
	t.Run(asVariable(key), func(t *testing.T) {
		t.Setenv(asVariable(key), "old.pem")
		stops(t, asVariable)
	})
	t.Run(key, func(t *testing.T) {
		file := filepath.Join(t.TempDir(), "settings.yaml")
		if err := os.WriteFile(file, []byte(key+": old.pem\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		stops(t, asKey, "--config", file)
	})
}

func asKey(key string) string      { return key }
func asFlag(key string) string     { return "--" + strings.ReplaceAll(key, "_", "-") }
func asVariable(key string) string { return "QUORATE_" + strings.ToUpper(key) }
