package tlsfiles

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/cmd/internal/smallfile"
	"github.com/quorate/quorate/coordinator/identity"
)

// Store holds the TLS files of a process. It is a prometheus.Collector. Its metrics say when the
// certificates expire, and how many handshakes of clients have failed.
type Store struct {
	log      *slog.Logger
	failures prometheus.Counter
	revoked  atomic.Pointer[identity.Revocations]

	mu       sync.Mutex
	certs    map[Files]*file[*tls.Certificate] // by Cert and Key
	cas      map[string]*file[*x509.CertPool]
	loggedAt time.Time // when a failed handshake was last logged
	unlogged int       // failed handshakes since then
}

// New returns a store without files.
func New(log *slog.Logger) *Store {
	return &Store{
		log: log, certs: map[Files]*file[*tls.Certificate]{}, cas: map[string]*file[*x509.CertPool]{},
		failures: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "quorate_tls_handshake_failures_total",
			Help: "Incoming connections that failed before their first request, " +
				"for example because a certificate has expired. The cause is logged at most once a minute.",
		}),
	}
}

// ReportCAsTo tells a revocation list of each CA in the files, before that CA verifies a peer. revoked may be nil.
func (s *Store) ReportCAsTo(revoked *identity.Revocations) {
	s.revoked.Store(revoked)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, ca := range s.cas {
		ca.now()
	}
}

var expiry = prometheus.NewDesc("quorate_certificate_expiry_timestamp_seconds",
	"Expiry of the certificate in this file, as a Unix timestamp; the earliest, if the file has several. "+
		"Alert two weeks ahead.",
	[]string{"file"}, nil)

// Describe implements prometheus.Collector.
func (s *Store) Describe(ch chan<- *prometheus.Desc) {
	ch <- expiry
	s.failures.Describe(ch)
}

// Collect implements prometheus.Collector. It reads the files again, so that a broken one is in the log
// before somebody connects.
func (s *Store) Collect(ch chan<- prometheus.Metric) {
	s.failures.Collect(ch)
	for name, end := range s.Expiry() {
		ch <- prometheus.MustNewConstMetric(expiry, prometheus.GaugeValue, float64(end.Unix()), name)
	}
}

// Expiry returns when the first certificate of each file expires, by the name of the file.
func (s *Store) Expiry() map[string]time.Time {
	ends := map[string]time.Time{} // a file can be a certificate and a CA
	s.mu.Lock()
	defer s.mu.Unlock()
	for f, c := range s.certs {
		ends[f.Cert] = c.expiry()
	}
	for name, c := range s.cas {
		ends[name] = c.expiry()
	}
	return ends
}

// quiet is how long the log says nothing about failed handshakes after a line.
const quiet = time.Minute

// failed counts a failed handshake and logs it, unless the log had one just before: a client may try
// for ever.
func (s *Store) failed(from net.Addr, why error) {
	s.failures.Inc()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.loggedAt.IsZero() && time.Since(s.loggedAt) < quiet {
		s.unlogged++
		return
	}
	s.log.Warn("TLS handshake failed", "from", from.String(), "err", why, "more_since_last_line", s.unlogged)
	s.loggedAt, s.unlogged = time.Now(), 0
}

// open reads the files, each of which may be missing in f.
func (s *Store) open(f Files) (cert *file[*tls.Certificate], ca *file[*x509.CertPool], err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f.Cert != "" || f.Key != "" {
		pair := Files{Cert: f.Cert, Key: f.Key}
		cert = s.certs[pair]
		if cert == nil {
			if cert, err = first(s.log, pair.Cert, pair.certificate); err != nil {
				return nil, nil, err
			}
			s.certs[pair] = cert
		}
	}
	if f.CA != "" {
		ca = s.cas[f.CA]
		if ca == nil {
			read := func() (*x509.CertPool, time.Time, error) { return s.pool(f.CA) }
			if ca, err = first(s.log, f.CA, read); err != nil {
				return nil, nil, err
			}
			s.cas[f.CA] = ca
		}
	}
	return cert, ca, nil
}

func (f Files) certificate() (*tls.Certificate, time.Time, error) {
	if f.Cert == "" || f.Key == "" {
		return nil, time.Time{}, errors.New("TLS certificate and key must both be set")
	}
	pair, err := f.pair()
	if err != nil {
		return nil, time.Time{}, fmt.Errorf("load TLS certificate %s with key %s: %w", f.Cert, f.Key, err)
	}
	end := pair.Leaf.NotAfter
	for _, der := range pair.Certificate[1:] {
		if c, err := x509.ParseCertificate(der); err == nil && c.NotAfter.Before(end) {
			end = c.NotAfter
		}
	}
	return &pair, end, nil
}

func (f Files) pair() (tls.Certificate, error) {
	cert, err := smallfile.Read(f.Cert, smallfile.PEM)
	if err != nil {
		return tls.Certificate{}, err
	}
	key, err := smallfile.Read(f.Key, smallfile.PEM)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.X509KeyPair(cert, key)
}

func (s *Store) pool(name string) (*x509.CertPool, time.Time, error) {
	text, err := smallfile.Read(name, smallfile.PEM)
	if err != nil {
		return nil, time.Time{}, fmt.Errorf("read CA: %w", err)
	}
	all := x509.NewCertPool()
	var end time.Time
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, time.Time{}, fmt.Errorf("read CA %s: %w", name, err)
		}
		all.AddCert(c)
		s.revoked.Load().AddAuthority(c)
		if end.IsZero() || c.NotAfter.Before(end) {
			end = c.NotAfter
		}
	}
	if end.IsZero() {
		return nil, time.Time{}, fmt.Errorf("read CA %s: no PEM certificate found", name)
	}
	return all, end, nil
}

// file is the last good content of one or two files.
type file[T any] struct {
	log  *slog.Logger
	name string // of the file with the certificate
	read func() (T, time.Time, error)

	mu      sync.Mutex
	content T
	ends    time.Time
	problem string    // of the last reading, "" for none
	expired time.Time // the end that the log has named
}

// first reads a file for the first time.
func first[T any](log *slog.Logger, name string, read func() (T, time.Time, error)) (*file[T], error) {
	content, ends, err := read()
	if err != nil {
		return nil, err
	}
	f := &file[T]{log: log, name: name, read: read, content: content, ends: ends}
	f.logExpired()
	return f, nil
}

// logExpired logs once that a certificate in the file has expired: a refused connection has only the other side's words.
// The caller holds mu, unless nobody else has the file yet.
func (f *file[T]) logExpired() {
	if f.ends.After(time.Now()) || f.ends.Equal(f.expired) {
		return
	}
	f.expired = f.ends
	f.log.Error("a certificate in this file has expired; replace the file (no restart needed)", "file", f.name,
		"expired", f.ends)
}

// now reads the file again, and returns its content or the last good one.
func (f *file[T]) now() T {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer f.logExpired()
	content, ends, err := f.read()
	if err == nil {
		f.content, f.ends, f.problem = content, ends, ""
		return content
	}
	if f.problem != err.Error() {
		f.problem = err.Error()
		f.log.Error("cannot read a TLS file; the last good certificate stays in use", "err", err)
	}
	return f.content
}

func (f *file[T]) expiry() time.Time {
	f.now()
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.ends
}
