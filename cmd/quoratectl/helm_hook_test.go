package main

import (
	"context"
	"net"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

type fixedResolver struct{ err error }

func (r fixedResolver) LookupHost(context.Context, string) ([]string, error) { return nil, r.err }

func TestAHelmHookChecksUnlessItsServiceIsMissing(t *testing.T) {
	for _, tt := range []struct {
		reason string
		lookup error
		script string
		code   int
		want   string
	}{
		{"the check passes", nil, "echo healthy", cli.OK, "healthy"},
		{"it fails", nil, "exit 3", cli.No, "--set skipUpgradeCheck=true"},
		{"the first sync", &net.DNSError{IsNotFound: true}, "exit 3", cli.OK, "nothing to check"},
		{"DNS fails", &net.DNSError{IsTemporary: true}, "exit 3", cli.No, "the upgrade was aborted"},
	} {
		root := cli.Root("quoratectl", "", "")
		root.AddCommand(helmHookCommand(fixedResolver{tt.lookup}))
		args := []string{"helm-hook", "us.default.svc", "--version", "--", "sh", "-c", tt.script}
		var out strings.Builder
		code := cli.Run(t.Context(), root, args, &out, &out)
		if code != tt.code || !strings.Contains(out.String(), tt.want) {
			t.Errorf("%s: want %d and %q, have %d:\n%s", tt.reason, tt.code, tt.want, code, &out)
		}
	}
}
