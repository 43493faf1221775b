package main

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/regional/redisbucket"
)

// redisOptions are the settings of the region's Redis.
type redisOptions struct {
	URL              string        `key:"redis" secret:"url" usage:"the region's Redis: redis://, rediss:// or unix:// URL, redis+sentinel://S1,S2,S3/PRIMARY, redis+cluster://H1,H2,H3 (rediss+ for TLS), or embedded to try it without Redis"`
	Prefix           string        `key:"redis_prefix" usage:"prefix of all keys in Redis"`
	Username         string        `key:"redis_username" usage:"ACL user in Redis, instead of one in the URL"`
	Password         string        `key:"redis_password" secret:"true" usage:"password in Redis, instead of one in the URL; a file is read for each new connection"`
	SentinelUsername string        `key:"redis_sentinel_username" usage:"ACL user at the sentinels"`
	SentinelPassword string        `key:"redis_sentinel_password" secret:"true" usage:"password at the sentinels"`
	CA               string        `key:"redis_tls_ca" usage:"PEM file with the CA of Redis (default: the CAs of this machine)"`
	Cert             string        `key:"redis_tls_cert" usage:"PEM file with this agent's certificate for Redis"`
	Key              string        `key:"redis_tls_key" usage:"PEM file with the key of that certificate"`
	ServerName       string        `key:"redis_tls_server_name" usage:"host name in the certificate of Redis (default: the host in redis)"`
	AnyHost          bool          `key:"redis_tls_skip_hostname" usage:"accept a certificate of Redis for any host, if the CA signed it"`
	Anyone           bool          `key:"redis_tls_insecure_skip_verify" usage:"accept any certificate of Redis; an attacker in the network can then read and change all limits"`
	Durable          bool          `key:"redis_durable" usage:"Redis keeps its data when it restarts or fails over (appendonly yes): buckets then go on, and what it forgets can be spent again"`
	PoolSize         int           `key:"redis_pool_size" usage:"connections to Redis, or to each node of a Redis cluster (default: 10 per CPU)"`
	Timeout          time.Duration `key:"redis_timeout" usage:"how long a request waits for Redis before on_store_failure decides; if that would deny it, it waits up to 250ms (default: 25ms)"`

	// reread is Settings.Reread, nil without settings.
	reread func(key string) func() string
}

// access returns the credentials and the TLS configuration. It reads the TLS files.
func (o redisOptions) access(files *tlsfiles.Store) (redisbucket.Access, error) {
	a := redisbucket.Access{
		Username: o.Username, Password: o.Password, SentinelUsername: o.SentinelUsername, SentinelPassword: o.SentinelPassword,
	}
	if o.reread != nil {
		a.NextPassword, a.NextSentinelPassword = o.reread("redis_password"), o.reread("redis_sentinel_password")
	}
	next, err := files.Client(tlsfiles.Files{Cert: o.Cert, Key: o.Key, CA: o.CA})
	switch {
	case err != nil:
		return a, fmt.Errorf("redis: %w", err)
	case o.AnyHost && o.Anyone:
		return a, errors.New("redis: redis_tls_skip_hostname and redis_tls_insecure_skip_verify are both set, keep one")
	case o.AnyHost && o.ServerName != "":
		return a, errors.New("redis: redis_tls_skip_hostname makes redis_tls_server_name meaningless, keep one")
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

// verifyChain verifies a certificate, but not its host name.
func verifyChain(state tls.ConnectionState, roots *x509.CertPool) error {
	if len(state.PeerCertificates) == 0 {
		return errors.New("redis has shown no certificate")
	}
	opts := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool()}
	for _, c := range state.PeerCertificates[1:] {
		opts.Intermediates.AddCert(c)
	}
	if _, err := state.PeerCertificates[0].Verify(opts); err != nil {
		return fmt.Errorf("verify the certificate of redis: %w", err)
	}
	return nil
}
