package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/settings"
	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/coordinator/transport/dns"
)

// leaseService is registered only with a coordinator's health server, which tells it apart from other gRPC servers.
const leaseService = "quorate.v1.Lease"

func checkCoordinatorsCommand(s *settings.Settings, o *options) *cobra.Command {
	var wait time.Duration
	c := &cobra.Command{
		Use: "check-coordinators", Short: "Check whether the coordinators can be reached", Args: cobra.NoArgs,
		Long: "check-coordinators connects to each coordinator with an agent's settings and certificate. It\n" +
			"takes no leases, so it is safe to run in a live region.\n\n" +
			"Exit codes: 0 at least one coordinator answers, 3 none does.",
		Example: "  quorate-agent check-coordinators --config agent.yaml",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := s.Load(); err != nil {
				return cli.Fail(cli.Usage, err, whatToDo)
			}
			return checkCoordinators(c, *o, wait)
		},
	}
	c.Flags().DurationVar(&wait, "wait", 15*time.Second, "how long to wait for a connection")
	return c
}

func checkCoordinators(c *cobra.Command, o options, wait time.Duration) error {
	if len(o.Coordinators) == 0 {
		return cli.Fail(cli.Usage, errors.New("coordinators: specify the addresses to check"), whatToDo)
	}
	client, err := o.coordinatorTLS(tlsfiles.New(slog.New(slog.DiscardHandler)))
	if err != nil {
		return cli.Fail(cli.Usage, err, whatToDo)
	}
	creds := insecure.NewCredentials()
	if client != nil {
		creds = credentials.NewTLS(client)
	}

	ctx, cancel := context.WithTimeout(c.Context(), wait)
	defer cancel()
	failures := make([]error, len(o.Coordinators))
	var probes sync.WaitGroup
	for i, address := range o.Coordinators {
		probes.Go(func() { failures[i] = probeCoordinator(ctx, address, creds) })
	}
	probes.Wait()

	for i, address := range o.Coordinators {
		result := "ok"
		if failures[i] != nil {
			result = status.Convert(failures[i]).Message()
		}
		fmt.Fprintf(c.OutOrStdout(), "%s: %s\n", address, result)
	}
	if !slices.Contains(failures, nil) {
		return cli.Fail(cli.Unavailable, errors.New("no coordinator answered"),
			"Check the addresses in `coordinators`, the firewall, and the certificate.")
	}
	return nil
}

// probeCoordinator succeeds if a coordinator responds at address, whether or not it is the leader.
func probeCoordinator(ctx context.Context, address string, creds credentials.TransportCredentials) error {
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(creds), dns.System().GRPC())
	if err != nil {
		return err
	}
	defer conn.Close()
	request := &healthv1.HealthCheckRequest{Service: leaseService}
	_, err = healthv1.NewHealthClient(conn).Check(ctx, request, grpc.WaitForReady(true))
	return err
}
