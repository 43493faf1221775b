package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/logging"
	"github.com/quorate/quorate/cmd/internal/settings"
	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/cmd/internal/version"
	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/headers"
)

// whatToDo follows each error in the settings.
const whatToDo = "See quorate-agent --help. `quorate-agent config show --origin` says where each setting comes from."

// options are the settings of the agent. defaults returns their default values.
type options struct {
	Region       string   `key:"region" usage:"name of this region, as registered at the coordinator"`
	Agent        string   `key:"agent" usage:"name of this agent, unique among all agents (default: the name in its certificate, or else the host name, and a random part)"`
	Coordinators []string `key:"coordinators" usage:"gRPC addresses of all coordinator nodes"`

	Redis redisOptions

	GRPCAddr   string   `key:"grpc_addr" usage:"address of Envoy's rate limit service, empty for none"`
	HTTPAddr   string   `key:"http_addr" usage:"address of /json, /v1/check and /v1/settle, empty for none"`
	AdminAddr  string   `key:"admin_addr" usage:"address of metrics, health, explain and pprof, without authentication; :6070 lets everybody in who reaches this machine; empty for none"`
	AdminHosts []string `key:"admin_hosts" usage:"DNS names by which admin_addr is reached, as a.example.com,*.example.net; IP addresses, localhost and names of services (*.svc, *.local, *.internal) need no entry"`
	Token      string   `key:"client_token" secret:"true" usage:"token that clients send (Authorization: Bearer TOKEN) to use /v1/settle and to give tokens back; without it only clients with certificates can"`

	TrustQuery     bool     `key:"trust_query" usage:"accept hits and override in the query of /v1/check; only if no gateway writes text of its clients into it unescaped. Clients with client_token can always send them"`
	TrustedProxies []string `key:"trusted_proxies" usage:"addresses or networks of proxies before the gateways that ask /v1/check, like 10.0.0.0/8; client:ip is the last address in X-Forwarded-For that is none of them"`
	IPv6Bits       int      `key:"ipv6_prefix_length" usage:"how many bits of an IPv6 address client:ip counts, from 1 to 128"`

	Headers      []string `key:"headers" usage:"header fields in replies of the rate limit service: x-ratelimit, ietf, retry-after, reason, delay, or all of these; explain: the reason for each descriptor; epoch: X-RateLimit-Reset as a Unix time (in /v1/check, too)"`
	Metadata     bool     `key:"metadata" usage:"add the rules that decided to replies of the rate limit service, as dynamic metadata"`
	EnvoyMetrics bool     `key:"envoyproxy_metrics" usage:"also export metrics with the names of envoyproxy/ratelimit, ratelimit_service_rate_limit_total_hits and so on, for dashboards that exist"`
	Reflection   bool     `key:"reflection" usage:"let gRPC tools list the services"`
	ShadowMode   bool     `key:"shadow_mode" usage:"dry run: admit every request, and count those over a limit"`
	Exact        bool     `key:"exact" usage:"ask Redis for every request; by default, agents prefetch tokens of busy keys and remember denials, for 0.1 seconds"`
	QuotaMode    bool     `key:"quota_mode" usage:"treat every rule as a quota rule: deny only when all rules of a request deny"`
	DenialLog    int      `key:"denial_log" usage:"how many denials to log a second on average, with their reasons, at most 1000; values of descriptors only if the rule has denial_log_values (default: 0, none)"`

	Cert       string `key:"tls_cert" usage:"PEM file with this agent's certificate for the coordinators, made by quoratectl certs issue; turns TLS on"`
	Key        string `key:"tls_key" usage:"PEM file with the key of that certificate"`
	CA         string `key:"tls_ca" usage:"PEM file with the CA of the coordinators"`
	ServerCert string `key:"grpc_tls_cert" usage:"PEM file with the certificate of the rate limit service; turns TLS on"`
	ServerKey  string `key:"grpc_tls_key" usage:"PEM file with the key of that certificate"`
	ServerCA   string `key:"grpc_tls_ca" usage:"PEM file with the CA that must have signed the certificates of clients of the rate limit service"`
	HTTPCert   string `key:"http_tls_cert" usage:"PEM file with the certificate of http_addr; turns TLS on"`
	HTTPKey    string `key:"http_tls_key" usage:"PEM file with the key of that certificate"`
	HTTPCA     string `key:"http_tls_ca" usage:"PEM file with the CA that must have signed the certificates of clients of http_addr"`

	OldCert string `key:"coordinator_tls_cert" deprecated:"tls_cert" usage:"PEM file with this agent's certificate for the coordinators; needs no identity"`
	OldKey  string `key:"coordinator_tls_key" deprecated:"tls_key" usage:"PEM file with the key of that certificate"`
	OldCA   string `key:"coordinator_tls_ca" deprecated:"tls_ca" usage:"PEM file with the CA of the coordinators, whose certificates must name their hosts; turns TLS on"`

	DrainDelay time.Duration `key:"drain_delay" usage:"how long to serve after SIGTERM or Ctrl-C while /readyz fails, so that load balancers notice: two of their polling intervals, as 5s (default: 0s, stop at once)"`
	Drain      time.Duration `key:"drain" usage:"how long a shutdown waits for requests in flight"`

	Log logging.Options
}

func defaults() options {
	return options{
		Redis:    redisOptions{Prefix: "quorate:"},
		GRPCAddr: ":8081", HTTPAddr: ":8080", AdminAddr: "127.0.0.1:6070",
		IPv6Bits: normal.IPv6Bits, Reflection: true, Drain: 5 * time.Second, Log: logging.Default(),
	}
}

func command() *cobra.Command {
	o := defaults()
	root := cli.Root("quorate-agent", "Enforce global rate limits in one region",
		"quorate-agent answers Envoy's rate limit service (gRPC) and HTTP clients from the\n"+
			"region's own Redis, and exchanges quota with the coordinator in the background.\n"+
			"Variables of envoyproxy/ratelimit work: REDIS_URL, GRPC_PORT, GRPC_SERVER_USE_TLS,\n"+
			"SHADOW_MODE and so on. Where there is no such setting, there is a warning, or the agent\n"+
			"does not start.\n\n"+
			"It sends OpenTelemetry traces if OTEL_EXPORTER_OTLP_ENDPOINT or TRACING_ENABLED is set.\n\n"+
			"It starts without Redis and without a coordinator. It is ready (/readyz) when it\n"+
			"has got rules from one of them.\n\n"+
			"After SIGTERM or Ctrl-C, /readyz fails and the agent keeps serving for --drain-delay.\n"+
			"Then it answers the requests in flight and stops. The last agent of a region returns\n"+
			"the region's leases. A second signal stops the agent at once.")
	root.Example = "  quorate-agent --region eu --coordinators c1:7600,c2:7600,c3:7600 --redis redis://localhost:6379\n" +
		"  QUORATE_REGION=eu quorate-agent --config agent.yaml"
	s := settings.New(&o)
	s.Translate(envoyproxy)
	s.Attach(root)
	attachRedis(root, s, &o)
	root.RunE = func(c *cobra.Command, _ []string) error {
		if err := s.Load(); err != nil {
			return cli.Fail(cli.Usage, err, whatToDo)
		}
		return serve(c.Context(), o, s.Warnings(), c.ErrOrStderr())
	}
	return root
}

func serve(ctx context.Context, o options, warnings []string, stderr io.Writer) error {
	log, err := logging.New(stderr, o.Log)
	if err != nil {
		return cli.Fail(cli.Usage, err, "")
	}
	for _, w := range warnings {
		log.Warn(w)
	}
	files := tlsfiles.New(log)
	cfg, err := o.config(files)
	if err != nil {
		return cli.Fail(cli.Usage, err, whatToDo)
	}
	if open := o.exposed(); len(open) > 0 {
		log.Warn("there is no TLS on these addresses: whoever reaches them can use up all limits. "+
			"Set http_tls_cert and grpc_tls_cert, or listen on 127.0.0.1 only", "addresses", open)
	}
	if o.Redis.Anyone {
		log.Warn("redis_tls_insecure_skip_verify is set: the certificate of Redis is not checked, so an attacker in the network can read and change all limits")
	}
	registry := prometheus.NewRegistry()
	registry.MustRegister(files, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	cfg.Logger, cfg.Registerer, cfg.Version = log, registry, version.String()
	defer startTracing(ctx, &cfg)()
	regional.TuneProcess()
	a, err := regional.New(cfg)
	if errors.Is(err, regional.ErrConfig) {
		return cli.Fail(cli.Usage, err, whatToDo)
	}
	if err != nil {
		return cli.Fail(cli.Unavailable, fmt.Errorf("start agent: %w", err), "")
	}
	if err := a.Run(ctx); err != nil {
		return cli.Fail(cli.Unavailable, fmt.Errorf("run agent: %w", err), "")
	}
	return nil
}

// config turns the settings into the agent's configuration and reads the TLS files. Its error
// lists all problems.
func (o options) config(files *tlsfiles.Store) (regional.Config, error) {
	style, err1 := style(o.Headers)
	client, err2 := o.coordinatorTLS(files)
	server, err3 := files.Server(tlsfiles.Files{Cert: o.ServerCert, Key: o.ServerKey, CA: o.ServerCA})
	web, err4 := files.Server(tlsfiles.Files{Cert: o.HTTPCert, Key: o.HTTPKey, CA: o.HTTPCA})
	redis, err5 := o.Redis.access(files)
	cfg := regional.Config{
		Region: o.Region, Agent: o.Agent, Coordinators: o.Coordinators, CoordinatorTLS: client,
		Redis: o.Redis.URL, RedisPrefix: o.Redis.Prefix, RedisAccess: redis, RedisDurable: o.Redis.Durable, RedisPoolSize: o.Redis.PoolSize, RedisTimeout: o.Redis.Timeout,
		GRPCAddr: o.GRPCAddr, HTTPAddr: o.HTTPAddr, AdminAddr: o.AdminAddr, AdminHosts: o.AdminHosts,
		ServerTLS: server, HTTPTLS: web, ClientToken: o.Token, TrustQuery: o.TrustQuery, TrustedProxies: o.TrustedProxies, IPv6Bits: o.IPv6Bits,
		Headers: style, Metadata: o.Metadata, EnvoyproxyMetrics: o.EnvoyMetrics, Reflection: o.Reflection, ShadowMode: o.ShadowMode, QuotaMode: o.QuotaMode, Exact: o.Exact,
		DenialLog: o.DenialLog, DrainDelay: o.DrainDelay, Drain: o.Drain,
	}
	var noListener error
	if cfg.GRPCAddr == "" && cfg.HTTPAddr == "" {
		noListener = errors.New("grpc_addr, http_addr: both empty, so no client could reach this agent")
	}
	return cfg, errors.Join(err1, err2, err3, err4, err5, cfg.Validate(), noListener)
}

// coordinatorTLS returns the configuration for the coordinators. The certificate must be that of this
// agent. If the agent has no name yet, it takes that of the certificate, with a random part, because
// several agents can share a certificate.
func (o *options) coordinatorTLS(files *tlsfiles.Store) (*tls.Config, error) {
	named := tlsfiles.Files{Cert: o.Cert, Key: o.Key, CA: o.CA}
	if old := (tlsfiles.Files{Cert: o.OldCert, Key: o.OldKey, CA: o.OldCA}); old != (tlsfiles.Files{}) {
		if named != (tlsfiles.Files{}) {
			return nil, errors.New("tls_* and coordinator_tls_* are both set, keep tls_*")
		}
		if !files.Identifies(old) {
			return files.Anonymous(old)
		}
		named = old
	}
	own, client, err := files.Mutual(named)
	if err != nil || client == nil {
		return nil, err
	}
	id, err := identity.Own(own)
	if err != nil {
		return nil, err
	}
	if o.Agent == "" {
		o.Agent = id.Name + "-" + strings.ToLower(rand.Text()[:6])
	}
	if id.Role != identity.Agent || id.Region != o.Region || !id.Is(o.Agent) {
		return nil, fmt.Errorf("tls_cert: %s is the certificate of %s, and this is agent %s of region %s",
			named.Cert, id, o.Agent, o.Region)
	}
	return client, nil
}

// exposed returns the addresses without TLS that others than this machine can reach.
func (o options) exposed() []string {
	var plain []string
	if o.ServerCert == "" {
		plain = append(plain, o.GRPCAddr)
	}
	if o.HTTPCert == "" {
		plain = append(plain, o.HTTPAddr)
	}
	return tlsfiles.Exposed(plain...)
}

// style returns the header fields that the setting headers selects.
func style(kinds []string) (s headers.Style, err error) {
	for _, k := range kinds {
		switch strings.ToLower(strings.TrimSpace(k)) {
		case "all":
			s.Legacy, s.IETF, s.RetryAfter, s.Reason, s.Delay = true, true, true, true, true
		case "x-ratelimit":
			s.Legacy = true
		case "ietf":
			s.IETF = true
		case "retry-after":
			s.RetryAfter = true
		case "reason":
			s.Reason = true
		case "delay":
			s.Delay = true
		case "explain":
			s.Explain = true
		case "epoch":
			s.Epoch = true
		case "", "none":
		default:
			return s, fmt.Errorf("headers: %q is none of x-ratelimit, ietf, retry-after, reason, delay, all, explain, epoch", k)
		}
	}
	return s, nil
}
