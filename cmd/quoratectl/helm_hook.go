package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/version"
)

const skipCheckHint = "No pod was changed. If this upgrade is meant to fix the problem, " +
	"rerun it with --set skipUpgradeCheck=true."

// hostResolver is the subset of [net.Resolver] needed to look up a Kubernetes Service.
type hostResolver interface {
	LookupHost(ctx context.Context, host string) ([]string, error)
}

// helmHookCommand wraps the checks in the charts' pre-upgrade hooks, because the image has no shell.
//
// The charts pass --version, which puts the release into the log of the hook.
func helmHookCommand(resolver hostResolver) *cobra.Command {
	var printVersion bool
	c := &cobra.Command{
		Use: "helm-hook SERVICE -- COMMAND...", Short: "Run a Helm chart's check, if its Service exists",
		Args: cobra.MinimumNArgs(2), Hidden: true,
		RunE: func(c *cobra.Command, args []string) error {
			if printVersion {
				fmt.Fprintln(c.OutOrStdout(), "quoratectl", version.Long())
			}
			// Argo CD runs upgrade hooks at the first sync, too.
			_, err := resolver.LookupHost(c.Context(), args[0])
			if dnsErr, ok := errors.AsType[*net.DNSError](err); ok && dnsErr.IsNotFound {
				fmt.Fprintf(c.OutOrStdout(), "%s does not exist yet, so there is nothing to check.\n", args[0])
				return nil
			}
			return runUpgradeCheck(c, args[1:])
		},
	}
	c.Flags().BoolVar(&printVersion, "version", false, "print the version first")
	return c
}

func runUpgradeCheck(c *cobra.Command, argv []string) error {
	check := exec.CommandContext(c.Context(), argv[0], argv[1:]...)
	// One stream keeps the lines in order in the pod's log.
	check.Stdout = c.ErrOrStderr()
	check.Stderr = c.ErrOrStderr()
	if err := check.Run(); err != nil {
		err = fmt.Errorf("the upgrade was aborted because `%s` failed: %w", strings.Join(argv, " "), err)
		return cli.Fail(cli.No, err, skipCheckHint)
	}
	return nil
}
