package main

import (
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/logging"
	"github.com/quorate/quorate/cmd/internal/settings"
	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/redisbucket"
)

// attachRedis adds the check-redis command to root, and enables rereading of the password files.
func attachRedis(root *cobra.Command, s *settings.Settings, o *options) {
	o.Redis.reread = s.Reread
	root.AddCommand(&cobra.Command{
		Use: "check-redis", Short: "Check whether a Redis server is compatible", Args: cobra.NoArgs,
		Long: "check-redis connects with an agent's settings, exercises a rate limit and a budget, and logs the\n" +
			"warnings that an agent would. It uses temporary keys, so it is safe to run against a live\n" +
			"region. It fails on a server that evicts keys, unless redis_allow_eviction is set.\n\n" +
			"Exit codes: 0 the server is compatible, 1 it is not, 3 it is unreachable.",
		Example: "  quorate-agent check-redis --redis rediss://cache.example.com:6379 --redis-password-file token\n" +
			"  quorate-agent check-redis --config agent.yaml",
		RunE: func(c *cobra.Command, _ []string) error {
			if err := s.Load(); err != nil {
				return cli.Fail(cli.Usage, err, whatToDo)
			}
			return checkRedis(c, *o, s.Warnings())
		},
	})
}

func checkRedis(c *cobra.Command, o options, warnings []string) error {
	if o.Redis.URL == "" || o.Redis.URL == regional.Embedded {
		return cli.Fail(cli.Usage, errors.New("redis: specify the server to check, as "+redisbucket.Schemes), whatToDo)
	}
	log, err := logging.New(c.ErrOrStderr(), logging.Options{Level: "warn", Format: o.Log.Format})
	if err != nil {
		return cli.Fail(cli.Usage, err, "")
	}
	for _, w := range warnings {
		log.Warn(w)
	}
	access, err := o.Redis.access(tlsfiles.New(log))
	cfg := redisbucket.Config{
		URL: o.Redis.URL, Access: access, Region: o.Region, Prefix: o.Redis.Prefix, Durable: o.Redis.Durable, PoolSize: o.Redis.PoolSize, Logger: log,
		AllowEviction: o.Redis.AllowEviction,
	}
	if err := errors.Join(err, cfg.Validate()); err != nil {
		return cli.Fail(cli.Usage, err, whatToDo)
	}
	description, err := redisbucket.Check(c.Context(), cfg)
	switch {
	case errors.As(err, new(net.Error)):
		return cli.Fail(cli.Unavailable, err,
			"Check the address, the firewall, and whether the server requires TLS (rediss://).")
	case err != nil && strings.Contains(err.Error(), "CLUSTERDOWN"):
		return cli.Fail(cli.Unavailable, err,
			"A primary has failed or has just restarted, or a slot has no node. Run redis-cli --cluster check.")
	case err != nil:
		return cli.Fail(cli.No, err, "")
	}
	_, err = fmt.Fprintf(c.OutOrStdout(), "Agents can use this server: %s.\n", description)
	return err
}
