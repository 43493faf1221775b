package main

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

func TestBenchAgentBadUsage(t *testing.T) {
	for _, tt := range []struct {
		reason string
		args   []string
		want   string
	}{
		{"an unknown workload", []string{"--workload", "cold key"}, "real job; "},
		{"an unknown system", []string{"--system", "other"}, "quorate; peer"},
		{"a peer without a command", []string{"--system", "peer"}, "--peer"},
		{"no round", []string{"--rounds", "0"}, "--rounds 0"},
		{"no time for a job", []string{"--job-time", "1us"}, "--job-time 1µs"},
		{"no customer", []string{"--customers", "0"}, "--customers 0"},
		{"no binaries", []string{"--binaries", t.TempDir()}, "quorate-agent"},
	} {
		code, stdout, stderr := run(t.Context(), append([]string{"bench-agent"}, tt.args...)...)
		if code != cli.Usage || !strings.Contains(stderr, tt.want) || stdout != "" {
			t.Errorf("%s: have code %d, stdout %q, stderr %q, want %d and %q", tt.reason, code, stdout, stderr, cli.Usage, tt.want)
		}
	}
}
