package redisbucket

import (
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/redis/go-redis/v9"
	"github.com/sony/gobreaker/v2"
)

// This file turns errors of Redis into advice for the operator, and remembers the latest cause. Without it, a wrong
// password or a full server would show only as an open circuit breaker.

// Each of these errors says what is wrong with a server that answers, and what to do.
var (
	errNotUsable = errors.New("this redis server cannot hold the region's buckets")
	errReplica   = unusable("its role is replica: use the address of the primary")
	errCluster   = unusable("it is a cluster node: start the URL with redis+cluster://, or with rediss+cluster:// for TLS")
	errNoCluster = unusable("it is not a cluster: remove +cluster from the URL")
	errFull      = errors.New("redis is full: raise its maxmemory, or remove unrelated data")
	errLogin     = errors.New("redis authentication failed: check redis_username and redis_password_file")
	errDistrust  = errors.New("the redis certificate is not trusted: set redis_tls_ca, or redis_tls_server_name")
)

// actionableError marks an error whose text already says what to do. advise strips whatever callers have wrapped around
// it, so that the text is always the same and is logged once.
type actionableError struct{ error }

func (l *actionableError) Unwrap() error { return l.error }

// unusable returns an errNotUsable with its reason.
func unusable(why string) error { return &actionableError{fmt.Errorf("%w: %s", errNotUsable, why)} }

// problem is the server's reason for refusing calls.
type problem struct {
	mu     sync.Mutex
	cause  error  // of the last failure, nil if the server was silent
	logged string // since the state was last read
}

// Problem returns why the server refused the last call that failed, and what to do about it. It is nil if the server was silent, or
// if the region's state has been read since. It is for quorate's own use.
func (s *Store) Problem() error {
	s.problem.mu.Lock()
	defer s.problem.mu.Unlock()
	return s.problem.cause
}

func (p *problem) clear() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cause, p.logged = nil, ""
}

// explain records the cause of a failed call, and returns the error with advice if there is any. Repeated advice is
// logged once. An error of the circuit breaker gets the recorded cause appended.
func (s *Store) explain(err error) error {
	p := &s.problem
	p.mu.Lock()
	defer p.mu.Unlock()
	switch advised := s.advise(err); {
	case advised != nil:
		if p.cause = advised; p.logged != advised.Error() {
			p.logged = advised.Error()
			s.log.Error("the region's Redis cannot be used", "err", advised)
		}
		return advised
	case answered(err):
		p.cause = err
	case !errors.Is(err, gobreaker.ErrOpenState) && !errors.Is(err, gobreaker.ErrTooManyRequests):
		p.cause = nil
	case p.cause != nil:
		return fmt.Errorf("%w, because %w", err, p.cause)
	}
	return err
}

// advise returns err with what to do about it, or nil if it may go away by itself. Its text is the same for every call.
func (s *Store) advise(err error) error {
	var said redis.Error
	var actionable *actionableError
	var certificate *tls.CertificateVerificationError
	switch {
	case errors.As(err, &actionable):
		return actionable
	case errors.As(err, &certificate):
		return fmt.Errorf("%w (%w)", errDistrust, certificate)
	case errors.Is(err, errMaxClients):
		return errMaxClients
	case !errors.As(err, &said):
		return nil
	case says(err, "OOM"):
		return fmt.Errorf("%w (%w)", errFull, said)
	case says(err, "WRONGPASS", "NOAUTH"):
		return fmt.Errorf("%w (%w)", errLogin, said)
	case says(err, "MOVED") && s.cluster == nil:
		return errCluster
	}
	return nil
}

// answered reports whether err is an error reply from Redis, as opposed to a timeout or a network error.
func answered(err error) bool {
	var said redis.Error
	return errors.As(err, &said)
}

// says reports whether err is an answer that begins with one of these words.
func says(err error, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return redis.HasErrorPrefix(err, w) })
}

// unsupported reports whether err says that the server does not offer a command at all. Proxies have many words for that, so it is
// every answer that is not about the login, the keys or the server's present state.
func unsupported(err error) bool { return answered(err) && !isKnownRefusal(err) }

// isKnownRefusal reports whether err is one of the replies by which Redis declines to run a command that it offers.
func isKnownRefusal(err error) bool {
	return redirected(err) || says(err, "NOAUTH", "WRONGPASS", "NOPERM", "OOM", "LOADING", "BUSY", "MASTERDOWN",
		"MISCONF", "NOREPLICAS", "READONLY", "LAYOUT", "max number of clients")
}
