package main

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/regional/redisbucket"
)

// redisOptions are the settings of the region's Redis.
type redisOptions struct {
	URL              string        `key:"redis" secret:"url" usage:"the region's Redis: redis://, rediss:// or unix:// URL, redis+sentinel://S1,S2,S3/PRIMARY, redis+cluster://H1,H2,H3 (rediss+ for TLS), or embedded to try it without Redis"`
	Prefix           string        `key:"redis_prefix" usage:"prefix of all keys in Redis"`
	Username         string        `key:"redis_username" usage:"Redis ACL user; overrides the one in the URL"`
	Password         string        `key:"redis_password" secret:"true" usage:"Redis password; overrides the one in the URL; a password file is reread for each new connection"`
	Auth             string        `key:"redis_auth" secret:"true" usage:"Redis credentials as PASSWORD or USER:PASSWORD, in place of redis_password; their file is reread likewise"`
	SentinelUsername string        `key:"redis_sentinel_username" usage:"ACL user for Redis Sentinel"`
	SentinelPassword string        `key:"redis_sentinel_password" secret:"true" usage:"password for Redis Sentinel"`
	CA               string        `key:"redis_tls_ca" usage:"PEM CA certificate that verifies Redis (default: the system's CAs)"`
	Cert             string        `key:"redis_tls_cert" usage:"PEM client certificate for mTLS with Redis"`
	Key              string        `key:"redis_tls_key" usage:"PEM private key of that certificate"`
	ServerName       string        `key:"redis_tls_server_name" usage:"host name expected in the Redis certificate (default: the host in redis)"`
	AnyHost          bool          `key:"redis_tls_skip_hostname" usage:"verify the CA of the Redis certificate, but not its host name"`
	Anyone           bool          `key:"redis_tls_insecure_skip_verify" usage:"do not verify the Redis certificate; an attacker on the network can then read and change all limits"`
	Durable          bool          `key:"redis_durable" usage:"trust Redis's data after a restart or failover however old it is, also for budgets; rate limits keep recent counters without this"`
	AllowEviction    bool          `key:"redis_allow_eviction" usage:"start a new region on a Redis that evicts keys when it is full; evicted clients get fresh limits, and evicted usage is not billed"`
	PoolSize         int           `key:"redis_pool_size" usage:"connection pool size, per node with Redis Cluster (default: 10 per CPU)"`
	Timeout          time.Duration `key:"redis_timeout" usage:"how long a request waits for Redis before on_store_failure applies; if that would deny it, it waits up to 250ms (default: 25ms)"`

	// reread is Settings.Reread, nil without settings.
	reread func(key string) func() string
}

// access returns the credentials and the TLS configuration. It reads the TLS files.
func (o redisOptions) access(files *tlsfiles.Store) (redisbucket.Access, error) {
	a := redisbucket.Access{
		Username: o.Username, Password: o.Password, SentinelUsername: o.SentinelUsername, SentinelPassword: o.SentinelPassword,
	}
	if o.reread != nil {
		a.NextCredentials = o.nextCredentials()
		a.NextSentinelPassword = o.reread("redis_sentinel_password")
	}
	_, password := splitAuth(strings.TrimSpace(o.Auth))
	next, err := files.Client(tlsfiles.Files{Cert: o.Cert, Key: o.Key, CA: o.CA})
	switch {
	case o.Auth != "" && o.Password != "":
		return a, errors.New("redis: redis_auth and redis_password cannot both be set; remove one")
	case o.Auth != "" && password == "":
		return a, errors.New("redis: redis_auth has no password; use PASSWORD or USER:PASSWORD")
	case err != nil:
		return a, fmt.Errorf("redis: %w", err)
	case o.AnyHost && o.Anyone:
		return a, errors.New("redis: redis_tls_skip_hostname and redis_tls_insecure_skip_verify cannot both be " +
			"set; remove one")
	case o.AnyHost && o.ServerName != "":
		return a, errors.New("redis: redis_tls_server_name has no effect with redis_tls_skip_hostname; remove one")
	case next == nil && o.ServerName == "" && !o.AnyHost && !o.Anyone:
		return a, nil
	case next == nil:
		next = func() *tls.Config { return &tls.Config{MinVersion: tls.VersionTLS12} }
	}
	a.TLS = func() *tls.Config {
		c := next()
		c.ServerName, c.InsecureSkipVerify = o.ServerName, o.AnyHost || o.Anyone
		if o.AnyHost { // VerifyConnection verifies all but the host name
			c.VerifyConnection = func(state tls.ConnectionState) error { return verifyChain(state, c.RootCAs) }
		}
		return c
	}
	return a, nil
}

// nextCredentials returns redisbucket.Access.NextCredentials, or nil for a fixed redis_password.
func (o redisOptions) nextCredentials() func() (user, password string) {
	if o.Auth != "" {
		auth := o.reread("redis_auth")
		if auth == nil {
			auth = func() string { return o.Auth }
		}
		return func() (user, password string) { return splitAuth(strings.TrimSpace(auth())) }
	}
	if next := o.reread("redis_password"); next != nil {
		return func() (user, password string) { return "", next() }
	}
	return nil
}

// splitAuth reads PASSWORD or USER:PASSWORD. Only the second form allows a colon in the password.
func splitAuth(text string) (user, password string) {
	if user, password, hasUser := strings.Cut(text, ":"); hasUser {
		return user, password
	}
	return "", text
}

// verifyChain verifies a certificate, but not its host name.
func verifyChain(state tls.ConnectionState, roots *x509.CertPool) error {
	if len(state.PeerCertificates) == 0 {
		return errors.New("redis presented no certificate")
	}
	opts := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
	for _, c := range state.PeerCertificates[1:] {
		opts.Intermediates.AddCert(c)
	}
	if _, err := state.PeerCertificates[0].Verify(opts); err != nil {
		return fmt.Errorf("verify the redis certificate: %w", err)
	}
	return nil
}
