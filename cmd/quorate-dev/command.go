package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"strconv"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/logging"
	"github.com/quorate/quorate/cmd/internal/version"
	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/quoratetest"
)

// options are the flags.
type options struct {
	regions         []string
	input           rules.Input
	host            string
	port            uint16
	coordinatorPort uint16
	consolePort     uint16
	apiPort         uint16
	webhookURL      string
	webhookEvents   []string
	readyFile       string
	logLevel        string
}

// portStep is the distance between the ports of two regions.
const portStep = 10

const defaultCoordinatorPort, defaultAPIPort = 7600, 7690

func command() *cobra.Command {
	o := options{}
	c := cli.Root("quorate-dev", "Try rate limits for several regions on your laptop",
		`quorate-dev runs two regions in one process, without Redis, and enforces the limits
in your rule documents across both. From a directory it loads *.yaml, *.yml and *.json files.

The rules are reloaded when you save them. If they are invalid, quorate-dev prints the
file and line, and the old rules stay in effect. All state is in memory, so a restart
resets every limit.

A web console shows how the regions share each limit. Its buttons partition a region, and
stop the coordinator for a few seconds. To partition a region from a terminal, run this
(off=false reconnects it):

  curl -X POST -H 'Sec-Fetch-Site: none' 'localhost:7680/console/cut?region=eu&off=true'

/v1/settle needs the header "Authorization: Bearer test".

quoratectl works without configuration. Its changes to the rules last until you edit a
document. In production, use quorate-coordinator and quorate-agent.`)
	c.Use = "quorate-dev FILE|DIR..."
	c.Example = `  quorate-dev shop.yaml
  quorate-dev --regions us,eu,ap rules/
  quorate-dev --port 0 --coordinator-port 0 --ready-file ready.json shop.yaml   # for tests`
	c.Args = func(_ *cobra.Command, args []string) error {
		if len(args) == 0 {
			return cli.Fail(cli.Usage, errors.New("no rule document given"), noRules)
		}
		return nil
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		ctx, stop := untilSignal(c.Context())
		defer stop()
		return o.run(ctx, args, c.OutOrStdout(), c.ErrOrStderr())
	}
	f := c.Flags()
	f.SortFlags = false
	f.StringSliceVar(&o.regions, "regions", []string{"us", "eu"}, "`NAMES` of the regions")
	f.Var(&o.input.Dialect, "dialect",
		"dialect of documents that declare none: quorate (default), or envoyproxy to count as envoyproxy/ratelimit does")
	f.BoolVar(&o.input.MergeDomains, "merge-domains", false,
		"merge documents with the same domain, as if each had merge: true")
	f.Uint16Var(&o.port, "port", 8080, "HTTP `PORT` of the first region; "+
		"Envoy's rate limit service (gRPC) uses the next port,\nand the ports of each additional region are 10 "+
		"higher; 0 picks free ports")
	f.Uint16Var(&o.coordinatorPort, "coordinator-port", defaultCoordinatorPort,
		"`PORT` for quoratectl; 0 picks a free port")
	f.Uint16Var(&o.consolePort, "console-port", 7680,
		"`PORT` of the web console; falls back to a free port if it is in use")
	f.Uint16Var(&o.apiPort, "api-port", defaultAPIPort, "`PORT` of the HTTP API for billing systems, on 127.0.0.1; if it is in use, or only --coordinator-port is changed,\nthe API gets a free one")
	f.StringVar(&o.webhookURL, "webhook-url", "",
		"send billing events to this `URL`, signed with the secret "+webhookSecret)
	f.StringSliceVar(&o.webhookEvents, "webhook-events", nil, "send only events of these `TYPES`, like period.ended")
	f.StringVar(&o.host, "host", "127.0.0.1",
		"`ADDRESS` to listen on; 0.0.0.0 also accepts connections from other machines and containers")
	f.StringVar(&o.readyFile, "ready-file", "",
		"write the addresses as JSON to this `FILE` when the regions are ready, and remove it on exit")
	f.StringVar(&o.logLevel, "log-level", "warn", "minimum log `LEVEL`: debug, info, warn or error")
	return c
}

const noRules = `Write one, for example shop.yaml:

  domain: shop
  descriptors:
    - key: api_key
      rate_limit: {unit: minute, requests_per_unit: 100}

and run: quorate-dev shop.yaml`

// untilSignal returns a context that ends with the first signal to stop. Later signals do not
// kill the process, because it has to remove its files, which takes some seconds at most.
func untilSignal(ctx context.Context) (context.Context, context.CancelFunc) {
	signal.Ignore(syscall.SIGPIPE) // so that `quorate-dev shop.yaml | head` keeps running
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // nohup ignores it
		signals = append(signals, syscall.SIGHUP)
	}
	return signal.NotifyContext(ctx, signals...)
}

func (o options) run(ctx context.Context, paths []string, stdout, stderr io.Writer) (err error) {
	log, err := logging.New(stderr, logging.Options{Level: o.logLevel})
	if err != nil {
		return cli.Fail(cli.Usage, fmt.Errorf("--log-level: %q is not one of debug, info, warn, error", o.logLevel), "")
	}
	for _, path := range paths {
		if _, err := os.Stat(path); err != nil {
			return cli.Fail(cli.Usage, fmt.Errorf("read rules: %w", err), "")
		}
	}
	cfg, err := o.config()
	if err != nil {
		return cli.Fail(cli.Usage, err, "")
	}
	cfg.Logger, cfg.Version = log, version.String()
	if err := removeReady(o.readyFile); err != nil {
		return cli.Fail(cli.Usage, err, "")
	}
	s := &session{paths: paths, input: o.input, stdout: stdout, stderr: stderr, readyFile: o.readyFile, log: log}
	first, err := s.reader().Read(paths...)
	_, cfg.Documents, _ = s.parse(first.Sources, err) // run prints the problem
	cfg.WhyNoRules = s.whyNoRules
	cluster, err := quoratetest.Start(ctx, cfg)
	switch {
	case cluster == nil && ctx.Err() != nil:
		return nil //nolint:nilerr // ctx ended during the start
	case errors.Is(err, syscall.EADDRINUSE):
		return cli.Fail(cli.Unavailable, err,
			"Is another quorate-dev running? Choose other ports with --port and --coordinator-port; 0 picks free ones.")
	case errors.Is(err, coordinator.ErrConfig):
		return cli.Fail(cli.Usage, err, "")
	case err != nil:
		return cli.Fail(cli.Unavailable, err, "")
	}
	s.cluster = cluster
	page, err := o.serveConsole(cluster, func() string {
		if text := s.try.Load(); text != nil {
			return *text
		}
		return ""
	})
	if err == nil {
		s.console = page.URL
		err = s.run(ctx)
		page.Close()
	}
	if closed := cluster.Close(); err == nil { // otherwise closed repeats err
		err = closed
	}
	return errors.Join(err, removeReady(o.readyFile))
}

// config returns the configuration of the cluster, with an address for each port.
func (o options) config() (cfg quoratetest.Config, err error) {
	address := func(port int) string { return net.JoinHostPort(o.host, strconv.Itoa(port)) }
	cfg.CoordinatorAddr = address(int(o.coordinatorPort))
	if cfg.APIAddr = o.apiAddress(); o.webhookURL != "" {
		cfg.WebhookURL, cfg.WebhookSecret = o.webhookURL, webhookSecret
		cfg.WebhookEvents = o.webhookEvents
	}
	if len(o.regions) == 0 {
		return cfg, errors.New("--regions: specify at least one name, like us,eu")
	}
	for i, name := range o.regions {
		r := quoratetest.RegionConfig{Name: name, HTTPAddr: address(0), GRPCAddr: address(0)}
		if o.port > 0 {
			port := int(o.port) + i*portStep
			if port+1 > 65535 {
				return cfg, fmt.Errorf("--port: %d leaves too few ports for %d regions", o.port, len(o.regions))
			}
			r.HTTPAddr, r.GRPCAddr = address(port), address(port+1)
		}
		cfg.Regions = append(cfg.Regions, r)
	}
	return cfg, nil
}
