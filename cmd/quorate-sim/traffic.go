package main

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/logging"
	"github.com/quorate/quorate/cmd/internal/output"
	"github.com/quorate/quorate/coordinator/rulefiles"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/sim"
	"github.com/quorate/quorate/sim/traffic"
	"github.com/quorate/quorate/sim/traffic/accesslog"
)

// trafficOptions are the flags of `traffic`.
type trafficOptions struct {
	rules     []string
	dialect   rules.Dialect
	domain    string
	fields    []string
	asWritten bool
	ipv6Bits  int
	proxies   []string
	dates     string
	maxDenied percentage
	chart     string
	format    output.Format
}

// percentage is a flag like 0.5%.
type percentage struct {
	share float64
	set   bool
}

func (p *percentage) String() string {
	if !p.set {
		return ""
	}
	return strconv.FormatFloat(100*p.share, 'f', -1, 64) + "%"
}

// Set accepts a number from 0 to 100 with a percent sign.
func (p *percentage) Set(text string) error {
	number, ok := strings.CutSuffix(text, "%")
	n, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	if !ok || err != nil || !(n >= 0 && n <= 100) {
		return fmt.Errorf("%q is not a percentage; use a value like 0.5%%", text)
	}
	p.share, p.set = n/100, true
	return nil
}

// Type names the value in help texts.
func (p *percentage) Type() string { return "PERCENT" }

func trafficCommand() *cobra.Command {
	var o trafficOptions
	c := &cobra.Command{
		Use:   "traffic --rules FILE|DIR REGION=LOG...",
		Short: "Replay access logs to see what the rules would have denied",
		Long: `traffic replays access logs against the rules in virtual time, and reports how many
requests would be denied, whose, and when. It compares the result with limits twice as
high, and with independent limits per region.

REGION is the gateway's region, and LOG is a file, a quoted glob, or - for standard input.
A region's files can be rotated logs or logs of several gateways, in any order, and may be
compressed with gzip or zstd. These formats are detected: text logs of nginx, Apache,
Traefik, Envoy, Istio, HAProxy, AWS load balancers and CloudFront; JSON logs of Envoy,
Caddy, Traefik, Cloudflare, CloudFront and others; and CSV with a header row. Container
and syslog prefixes are ignored. The report names the format and the fields that it used.

The keys remote_address, path, method, host and user are found in every format, and other
keys in a field or header of the same name, or as name=value at the end of a text line.
--map selects another field, or a constant in double quotes. --map time=FIELD selects the
timestamp. Paths, hosts and IP addresses are normalized as in /v1/check; if your gateway is
Envoy, add --as-written, with which a path also keeps its query. Name any load balancers
with --trusted-proxies, so that the client is the last untrusted address in X-Forwarded-For.

--map user=FIELD,else:remote_address counts by address only the requests without a user. If
the rules have the keys user and anonymous, and the log names some user, a request without
one is anonymous, as in the gateway samples. OPTIONS requests are taken for CORS preflights,
which get no such fallback.

Ctrl-C stops it early and prints the result so far. Exit code 1 means that more requests
would be denied than --max-denied allows.`,
		Example: `  quorate-sim traffic --rules new/ eu=eu.log.gz us=us.log.gz
  quorate-sim traffic --rules shop.yaml 'eu=logs/eu/access.log*' --chart week.html
  quorate-sim traffic --rules shop.yaml access.log --map user=request.headers.X-User --map 'plan="free"'
  quorate-sim traffic --rules shop.yaml access.log --map 'api_key=key,else:anonymous="true",remote_address'
  quorate-sim traffic --rules shop.yaml access.log --max-denied 0.5%`,
		RunE: func(c *cobra.Command, args []string) error { return playTraffic(c, o, args) },
	}
	f := c.Flags()
	f.StringSliceVar(&o.rules, "rules", nil, "the rule documents: a `FILE` or a directory; may be repeated")
	f.Var(&o.dialect, "dialect",
		"dialect of documents that declare none: quorate (default), or envoyproxy to count as envoyproxy/ratelimit does")
	f.StringVar(&o.domain, "domain", "", "the domain of the requests, if the rules have several")
	f.StringArrayVar(&o.fields, "map", nil, "map a descriptor key to a log field, as `KEY=FIELD`; may be repeated")
	f.BoolVar(&o.asWritten, "as-written", false,
		"do not normalize paths, hosts and IP addresses, and keep a path's query, as with requests from Envoy")
	f.IntVar(&o.ipv6Bits, "ipv6-prefix-length", normal.IPv6Bits,
		"prefix length in `BITS` by which IPv6 addresses are grouped, as in the agents")
	f.StringSliceVar(&o.proxies, "trusted-proxies", nil,
		"IP addresses or `NETWORKS` of proxies in front of the gateway, like 10.0.0.0/8, as in the agents")
	f.StringVar(&o.dates, "date-order", "", "how to read a date like 3/4/2026: dmy or mdy")
	f.Var(&o.maxDenied, "max-denied", "exit with code 1 if a larger share would be denied, for example 0.5%")
	f.StringVar(&o.chart, "chart", "", "also write a chart of the result to `FILE`, as HTML")
	output.AddFlag(c, f, &o.format)
	return c
}

func playTraffic(c *cobra.Command, o trafficOptions, args []string) error {
	if len(o.rules) == 0 {
		return cli.Fail(cli.Usage, errors.New("no rules"), "Specify them with --rules FILE or --rules DIR.")
	}
	dates := accesslog.DateOrder(strings.ToLower(o.dates))
	if dates != "" && dates != accesslog.DayFirst && dates != accesslog.MonthFirst {
		return cli.Usagef("--date-order %q: use dmy (day first) or mdy (month first)", o.dates)
	}
	found, err := rulefiles.Reader{}.Read(o.rules...)
	if err != nil {
		return cli.Fail(cli.Usage, err, "")
	}
	output.Warnings(c.ErrOrStderr(), found.Skipped)
	inputs, err := traffic.Inputs(args)
	if err != nil {
		return cli.Fail(cli.Usage, err, "Specify the logs by region, for example eu=eu.log.gz us=us.log.gz.")
	}
	defer collectLess()()
	began := time.Now()
	p := progress{out: c.ErrOrStderr(), terminal: logging.Terminal(c.ErrOrStderr()), began: began}
	r, err := traffic.Play(c.Context(), traffic.Options{
		Rules: found.Sources, Dialect: o.dialect, Domain: o.domain, Inputs: inputs, Stdin: c.InOrStdin(), Map: o.fields,
		AsWritten: o.asWritten, IPv6Bits: o.ipv6Bits, DateOrder: dates, TrustedProxies: o.proxies,
		Progress: func(at traffic.Progress) {
			if at.Requests == 0 {
				began = time.Now() // the estimate is for the second reading, which takes most of the time
			}
			p.show(func() string { return trafficStatus(at, time.Since(began)) })
		},
	})
	p.clear()
	if errors.Is(err, traffic.ErrEnded) || errors.Is(err, sim.ErrBroken) {
		return cli.Fail(cli.Unavailable, err, "")
	}
	if err != nil {
		return cli.Fail(cli.Usage, err, trafficHint(err))
	}
	if o.chart != "" {
		if err := writeChart(o.chart, r); err != nil {
			return err
		}
	}
	if err := output.Write(c.OutOrStdout(), o.format, r, r.Write); err != nil {
		return err
	}
	if o.maxDenied.set && r.DeniedShare > o.maxDenied.share {
		err := fmt.Errorf("%.3g%% of the requests would be denied, but --max-denied allows %s", 100*r.DeniedShare,
			&o.maxDenied)
		if os.Getenv("GITHUB_ACTIONS") == "true" && len(r.Rules) > 0 && r.Rules[0].File != "" {
			// GitHub shows this beside the rule in the pull request. It reads %25 as a percent sign.
			text := strings.ReplaceAll(err.Error(), "%", "%25")
			fmt.Fprintf(c.ErrOrStderr(), "::error file=%s,line=%d::%s. This rule denies the most.\n", r.Rules[0].File,
				r.Rules[0].Line, text)
		}
		return cli.Fail(cli.No, err, "")
	}
	return nil
}

// trafficHint says what to do about an error.
func trafficHint(err error) string {
	switch {
	case errors.Is(err, traffic.ErrDomain):
		return "Specify the domain of the requests with --domain."
	case errors.Is(err, traffic.ErrUncounted):
		return "Specify the fields with --map KEY=FIELD."
	case errors.Is(err, traffic.ErrMap):
		return "Use --map KEY=FIELD, with a descriptor key from the rules and a field from the log."
	}
	return ""
}

// trafficStatus is a line of progress.
func trafficStatus(at traffic.Progress, took time.Duration) string {
	if at.Requests == 0 {
		return fmt.Sprintf("scanning for hot keys, %.0f %% of the logs read", 100*at.Part)
	}
	text := fmt.Sprintf("%d requests, %.0f per second", at.Requests, float64(at.Requests)/took.Seconds())
	if at.Part > 0 {
		left := time.Duration(float64(took) * (1 - at.Part) / at.Part)
		text += fmt.Sprintf(", %.0f %% of the logs, about %v left", 100*at.Part, left.Round(time.Second))
	}
	return text
}

func writeChart(file string, r *traffic.Report) error {
	f, err := os.Create(file)
	if err != nil {
		return cli.Fail(cli.Usage, fmt.Errorf("write chart: %w", err), "")
	}
	return errors.Join(r.WriteChart(f), f.Close())
}
