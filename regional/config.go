package regional

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/caller"
	"github.com/quorate/quorate/regional/headers"
	"github.com/quorate/quorate/regional/redisbucket"
)

// Embedded is the value of Config.Redis for a store inside the process, to try things out.
const Embedded = "embedded"

// MaxDenialLog is the largest Config.DenialLog.
const MaxDenialLog = 1000

// Config describes one agent. Region, Coordinators and Redis are required, but Alone replaces
// Coordinators, and Store replaces Redis. Ports without an address stay closed. If only this process
// asks, none is needed.
type Config struct {
	// Region is the name under which the coordinator knows the region.
	Region string
	// Agent is unique among all agents. Default: host name and a random part, because a container
	// that restarts keeps its host name and process id.
	Agent string
	// Coordinators are the gRPC addresses (host:port) of all coordinator nodes.
	Coordinators []string
	// Alone, instead of Coordinators, makes an agent without coordinators. It serves the rules in the
	// region's store, each limit up to its standing share. Use it in tests of applications, with a
	// store of package memory.
	Alone bool
	// CoordinatorTLS is the TLS configuration for the coordinators, nil for no TLS.
	CoordinatorTLS *tls.Config
	// Redis is the URL of the region's Redis, one of redisbucket.Schemes, or Embedded.
	Redis string
	// RedisAccess has users, passwords and certificates for that Redis.
	RedisAccess redisbucket.Access
	// RedisDurable says that Redis keeps its data when it restarts: see redisbucket.Config.
	RedisDurable bool
	// RedisAllowEviction lets a new region start on a Redis that evicts keys, whose clients then get fresh limits.
	RedisAllowEviction bool
	// RedisPoolSize is how many connections the agent opens. Default 10 per CPU.
	RedisPoolSize int
	// RedisTimeout is how long a request waits for Redis before the rules' on_store_failure decides.
	// Default 25 ms. If the request would then be denied and Redis is only slow, it waits up to
	// 250 ms.
	RedisTimeout time.Duration
	// Store, when set, is the region's store in place of Redis.
	Store Store
	// RedisPrefix starts the names of all keys in Redis. Default "quorate:".
	RedisPrefix string

	// GRPCAddr, HTTPAddr and AdminAddr are where the agent listens.
	GRPCAddr, HTTPAddr, AdminAddr string
	// AdminHosts are further names by which AdminAddr is reached: see adminport.Guard.
	AdminHosts []string
	// Listen opens the ports, DialCoordinator the connections to coordinators, and
	// Clocks reads the machine's clocks. Default are net.Listen, TCP and the
	// kernel's clocks; tests with virtual time replace all three.
	Listen          func(network, address string) (net.Listener, error)
	DialCoordinator func(ctx context.Context, address string) (net.Conn, error)
	Clocks          func() (mono, boot, realtime quota.Micros)
	// ServerTLS and HTTPTLS are the TLS configurations of GRPCAddr and HTTPAddr, nil for no TLS.
	ServerTLS, HTTPTLS *tls.Config
	// ClientToken allows clients of these ports to settle costs and to give tokens back: over HTTP and
	// gRPC they send it as "Authorization: Bearer TOKEN". Clients of a port that verifies certificates
	// need no token. Without token and certificates nobody can, because it undoes every limit.
	// With a token, costs above 1 and overrides for budgets need the same proof, except in the dialect envoyproxy.
	// It can have several tokens, one on each line.
	ClientToken string
	// RereadClientToken, when set, returns the current ClientToken. It is called at most once a second. While it
	// returns "", the earlier tokens stay in effect, with a warning.
	RereadClientToken func() string
	// AllowWeakClientToken suppresses the warning about a token that is easy to guess. It is for tests.
	AllowWeakClientToken bool
	// Revoked lists the certificates of clients and coordinators that are refused, also on open connections.
	Revoked *identity.Revocations
	// TrustQuery accepts hits and override in the query of /v1/check. Without it only clients with the
	// ClientToken can send them, because gateways may write text of their clients into the query. It also accepts
	// anybody's costs and overrides for budgets, on every route.
	TrustQuery bool
	// TrustedProxies are the proxies before the gateways that ask /v1/check, as addresses or networks.
	// The value client:ip is the last address of X-Forwarded-For that is none of them.
	TrustedProxies []string
	// IPv6Bits is how many bits of an IPv6 address count in client:ip and remote_address. Default 64.
	IPv6Bits int
	// HoldFor is how long the estimate of a reservation counts against a budget if it is never settled. Default an hour.
	HoldFor time.Duration
	// Headers are added to RLS replies. /v1/check always has the full set and uses only Epoch.
	Headers headers.Style
	// Metadata adds the deciding rules to RLS replies as dynamic metadata.
	Metadata bool
	// EnvoyproxyMetrics also exports metrics with the names of envoyproxy/ratelimit.
	EnvoyproxyMetrics bool
	// NearLimitRatio is the part of a limit beyond which those metrics count hits as near it. Default 0.8.
	NearLimitRatio *float64
	// Reflection lets gRPC tools list the services.
	Reflection bool
	// ShadowMode lets every request pass and counts what would have been denied.
	ShadowMode bool
	// QuotaMode treats every rule as a quota rule: a request is denied only when
	// all its rules deny.
	QuotaMode bool

	// Exact makes every request ask the region's store. Otherwise the agent prefetches tokens of
	// busy keys, and remembers denials, both for at most 0.1 seconds. Then most requests for busy and
	// for denied keys need no call to the store. The limit holds in both cases. The remaining tokens
	// that an agent reports do not include those that other agents have prefetched.
	Exact bool

	// ShedLoad answers requests on GRPCAddr and HTTPAddr with an error if the process or Redis cannot keep up with them.
	// Decisions in this process are never shed. quorate-agent sets it by default.
	ShedLoad bool

	// DenialLog is how many log lines a second, on average, say why requests were denied, at most MaxDenialLog; 0
	// for none. They have values of descriptors only if the rule has denial_log_values.
	DenialLog int

	// DrainDelay is how long a shutdown goes on serving with readiness off, so
	// that load balancers notice before the ports close. Default 0.
	DrainDelay time.Duration
	// Drain is how long a shutdown waits for requests in flight, and then for the last report to the
	// coordinator. Default 5 s.
	Drain time.Duration
	// Timing is the lease protocol's; it must be the coordinator's. Zero means quota.DefaultTiming().
	Timing quota.Timing

	Logger *slog.Logger
	// Registerer registers the agent's metrics. If it is also a prometheus.Gatherer, /metrics serves
	// it. One registry holds one agent at a time. Nil means a new registry.
	Registerer prometheus.Registerer
	// Tracing is nil for no traces.
	Tracing *Tracing
	// Version is reported in quorate_build_info.
	Version string
}

// ErrConfig means that a configuration cannot work; the text lists every problem.
var ErrConfig = errors.New("invalid agent configuration")

// Validate returns all problems of c, joined, each with the name of its field. Fields with a default
// may be empty.
func (c Config) Validate() error {
	var problems []error
	bad := func(format string, args ...any) {
		problems = append(problems, fmt.Errorf("%w: "+format, append([]any{ErrConfig}, args...)...))
	}
	for _, n := range []struct{ field, value string }{{"region", c.Region}, {"agent", c.Agent}} {
		switch {
		case n.value == "" && n.field == "region":
			bad("region: missing; set it to the region's name as configured on the coordinators")
		case len(n.value) > 128:
			bad("%s: %d bytes long, at most 128 are allowed", n.field, len(n.value))
		case !printable(n.value):
			bad("%s: %q contains non-printable characters", n.field, n.value)
		}
	}
	switch {
	case c.Alone && len(c.Coordinators) > 0:
		bad("coordinators: not used by a standalone agent; remove one of the two settings")
	case !c.Alone && len(c.Coordinators) == 0:
		bad("coordinators: missing; list the host:port of every coordinator node")
	}
	for _, a := range c.Coordinators {
		if host, _, err := net.SplitHostPort(a); err != nil || host == "" {
			bad("coordinators: %q is not host:port", a)
		}
	}
	switch {
	case c.Store != nil && c.Redis == "":
	case c.Store != nil:
		bad("redis: %q is not used when a custom store is set; remove one of them", c.Redis)
	case c.Redis == "":
		bad("redis: missing; expected %s, or %s", redisbucket.Schemes, Embedded)
	case c.Redis == Embedded && !c.RedisAccess.IsZero():
		bad("redis: %s needs no user, password or TLS; remove those settings", Embedded)
	case c.Redis == Embedded:
	default:
		if err := c.redis().Validate(); err != nil {
			bad("%w", err)
		}
	}
	if strings.ContainsAny(c.RedisPrefix, "{}") {
		bad("redis-prefix: %q contains braces, which would determine the cluster slot of every key", c.RedisPrefix)
	}
	for _, a := range []struct{ field, addr string }{
		{"grpc-addr", c.GRPCAddr}, {"http-addr", c.HTTPAddr}, {"admin-addr", c.AdminAddr},
	} {
		if a.addr == "" {
			continue
		}
		if _, _, err := net.SplitHostPort(a.addr); err != nil {
			bad("%s: %q is not host:port or :port", a.field, a.addr)
		}
	}
	if _, err := caller.NewAddresses(caller.AddressConfig{Trusted: c.TrustedProxies, IPv6Bits: c.IPv6Bits}); err != nil {
		bad("trusted-proxies: %w", err)
	}
	if c.HoldFor != 0 && (c.HoldFor < minHoldFor || c.HoldFor > maxHoldFor) {
		bad("hold-for: %v is out of range; expected %v to %v, and more than your longest call",
			c.HoldFor, minHoldFor, maxHoldFor)
	}
	if c.NearLimitRatio != nil && *c.NearLimitRatio < 0 {
		bad("near-limit-ratio: %v is negative; expected a fraction of the limit, like 0.8", *c.NearLimitRatio)
	}
	if c.DenialLog < 0 || c.DenialLog > MaxDenialLog {
		bad("denial-log: %d lines per second: must be 0 (none) to %d", c.DenialLog, MaxDenialLog)
	}
	if c.Drain < 0 || c.DrainDelay < 0 {
		bad("drain, drain-delay: %s, %s: must not be negative", c.Drain, c.DrainDelay)
	}
	if c.Timing != (quota.Timing{}) {
		if err := c.Timing.Validate(); err != nil {
			bad("timing: %w", err)
		}
	}
	return errors.Join(problems...)
}

// redis returns the store's configuration without the fields that only New sets. Validate checks the
// prefix itself.
func (c Config) redis() redisbucket.Config {
	return redisbucket.Config{
		URL: c.Redis, Access: c.RedisAccess, PoolSize: c.RedisPoolSize, Durable: c.RedisDurable,
		AllowEviction: c.RedisAllowEviction, Budget: c.RedisTimeout, WakeAfter: c.Timing.WakeAfter,
	}
}

// storeTimeout bounds a call of the store that is no decision. An embedded store answers nothing while it compiles
// scripts, so on a busy machine a short timeout would keep the agent unready, or open the circuit breaker.
func (c Config) storeTimeout() time.Duration {
	if c.Redis == Embedded {
		return time.Minute
	}
	return time.Second
}

// withDefaults sets empty fields to their defaults.
func (c Config) withDefaults() Config {
	if c.Agent == "" {
		host, err := os.Hostname()
		if err != nil {
			host = "agent"
		}
		c.Agent = host + "-" + strings.ToLower(rand.Text()[:6])
	}
	if c.RedisPrefix == "" {
		c.RedisPrefix = "quorate:"
	}
	if c.NearLimitRatio == nil {
		c.NearLimitRatio = new(0.8)
	}
	if c.Drain == 0 {
		c.Drain = 5 * time.Second
	}
	if c.Timing == (quota.Timing{}) {
		c.Timing = quota.DefaultTiming()
	}
	if c.Listen == nil {
		c.Listen = net.Listen
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Registerer == nil {
		c.Registerer = prometheus.NewRegistry()
	}
	if c.Version == "" {
		c.Version = "unknown"
	}
	return c
}

func printable(s string) bool {
	return utf8.ValidString(s) && !strings.ContainsFunc(s, func(r rune) bool { return r < 0x20 || r == 0x7f })
}

// The range of Config.HoldFor.
const minHoldFor, maxHoldFor = time.Second, 30 * 24 * time.Hour
