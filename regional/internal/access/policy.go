// Package access decides what the clients of an agent may do.
//
// Anybody who reaches a port may check. A refund can undo any limit, so settlements and negative hits need a client
// token, a foreign certificate, or one with the role operator or client. Costs and overrides for a rule that bills
// need the same proof, and if the agent has a token, so do those for other budgets: see enforce.Trust. A scoped
// certificate is good only in its domain, and a revoked one nowhere.
package access

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/identity"
	"github.com/quorate/quorate/coordinator/identity/callercerts"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/internal/problem"
)

// Config sets up a Policy.
type Config struct {
	// Tokens returns the client tokens, one on each line. They are loaded when they are first needed.
	Tokens func() string
	// RereadTokens returns the text of their file, or "" if that is unreadable. It is nil without a file, and is
	// called at most once a second.
	RereadTokens func() string
	// AllowWeakTokens suppresses the warning about a token that is easy to guess.
	AllowWeakTokens bool
	// SendsReports is set if the leader should get Policy.Reports.
	SendsReports bool
	// TrustQuery lets every client send hits and overrides.
	TrustQuery bool
	// HasTLS is false if no port can see a certificate.
	HasTLS bool
	// TrustDomain is that of the cluster, or "" if it is unknown.
	TrustDomain string
	Revoked     *identity.Revocations
	// Sample says whether to log a refusal now, and how many it has skipped.
	Sample     func(now time.Time) (skipped int, ok bool)
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Policy authorizes requests, and counts and logs its refusals. It is safe for concurrent use.
type Policy struct {
	// Reports describe the revocation list and the clients' certificates.
	Reports callercerts.Poller

	cfg      Config
	callers  *callercerts.Tracker
	tokens   *tokens
	refusals *prometheus.CounterVec
}

// reason is the label of a refusal.
type reason string

const (
	noCredential reason = "no_credential"
	wrongToken   reason = "wrong_token"
	notPermitted reason = "not_permitted"
	revoked      reason = "revoked"
	expired      reason = "expired"
)

// New returns a policy, and registers its metrics.
func New(cfg Config) *Policy {
	p := &Policy{
		cfg:     cfg,
		tokens:  &tokens{configured: cfg.Tokens, reread: cfg.RereadTokens, allowWeak: cfg.AllowWeakTokens, log: cfg.Logger},
		callers: callercerts.NewTracker(cfg.Revoked),
		refusals: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "quorate_auth_refusals_total",
			Help: "Requests refused because of their client token or certificate. " +
				"A refused settlement or cost leaves its call unbilled.",
		}, []string{"reason"}),
	}
	for _, why := range []reason{noCredential, wrongToken, notPermitted, revoked, expired} {
		p.refusals.WithLabelValues(string(why))
	}
	if cfg.RereadTokens == nil {
		p.tokens.warnIfWeak(p.tokens.parse(cfg.Tokens()))
	}
	cfg.Registerer.MustRegister(p.refusals, p.callers)
	return p
}

// Run keeps the tokens and the reports current. It returns once ctx is done, or if neither can change.
func (p *Policy) Run(ctx context.Context) {
	var loops sync.WaitGroup
	if p.cfg.RereadTokens != nil {
		loops.Go(func() { p.tokens.watch(ctx) })
	}
	if p.cfg.SendsReports {
		loops.Go(func() { p.Reports.Run(ctx, p.callers) })
	}
	loops.Wait()
}

// Protect prepares an HTTP server for Authorize, and makes it refuse revoked and expired certificates on all routes.
func (p *Policy) Protect(s *http.Server) {
	next := s.Handler
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isAnonymousCheck := r.TLS == nil && len(r.Header["Authorization"]) == 0 && r.URL.Path == "/v1/check"
		if !isAnonymousCheck { // which is always allowed, and too frequent to copy
			r = r.WithContext(context.WithValue(r.Context(), requestKey{}, r))
		}
		next.ServeHTTP(w, r)
	})
	p.cfg.Revoked.GuardHTTP(s, func(w http.ResponseWriter, r *http.Request, err error) {
		why := expired
		if errors.Is(err, identity.ErrRevoked) {
			why = revoked
		}
		p.record(why, r.RemoteAddr, err)
		problem.Write(w, problem.Problem{Status: http.StatusForbidden, Detail: err.Error()})
	})
}

// forbidden is a refusal. It matches enforce.ErrGiveBack, which the front ends answer with 403 or PERMISSION_DENIED.
type forbidden struct{ error }

func (forbidden) Is(target error) bool { return target == enforce.ErrGiveBack }

// Authorize returns an error if the client in ctx may not make a request in a domain. refunds is true for settlements
// and negative hits.
func (p *Policy) Authorize(ctx context.Context, domain string, refunds bool) error {
	if !refunds && !p.cfg.HasTLS {
		return nil
	}
	c := clientOf(ctx)
	p.callers.Observe(c.chain)
	if err := p.cfg.Revoked.Check(c.chain...); err != nil {
		p.record(revoked, c.address(ctx), err)
		return forbidden{err}
	}
	if !refunds && !c.mayBeScoped() || p.hasToken(ctx, c) {
		return nil
	}
	if err := p.checkCertificate(c, domain, refunds); err != nil {
		p.record(reasonFor(ctx, c), c.address(ctx), err)
		return forbidden{err}
	}
	return nil
}

// TrustOf returns how far the client in ctx may send costs and overrides for the budgets of a domain.
func (p *Policy) TrustOf(ctx context.Context, domain string) enforce.Trust {
	if p.cfg.TrustQuery {
		return enforce.Trusted
	}
	c := clientOf(ctx)
	switch {
	case p.hasToken(ctx, c), p.checkCertificate(c, domain, true) == nil:
		return enforce.Trusted
	case p.tokens.areConfigured():
		return enforce.Untrusted
	}
	return enforce.Unverified
}

// Refuse counts and logs a refusal of the client in ctx, and returns the error for it.
func (p *Policy) Refuse(ctx context.Context, why error) error {
	c := clientOf(ctx)
	p.record(reasonFor(ctx, c), c.address(ctx), why)
	return forbidden{why}
}

func (p *Policy) hasToken(ctx context.Context, c client) bool {
	return slices.ContainsFunc(c.authorization(ctx), p.tokens.accept)
}

func (p *Policy) checkCertificate(c client, domain string, refunds bool) error {
	if len(c.chain) == 0 {
		return enforce.ErrGiveBack
	}
	id, ok := c.identity()
	switch {
	case !ok: // a foreign certificate, for which the port's CA vouches
		return nil
	case id.Scope != "" && id.Scope != domain:
		return fmt.Errorf("%s may only use the domain %s, but the request is for the domain %.100q",
			id.Path(), id.Scope, domain)
	case !refunds:
		return nil
	case id.Role != identity.Operator && id.Role != identity.Client:
		return fmt.Errorf("%s may not settle or refund; use a token from client_token_file, "+
			"or a certificate with the role client or operator", id.Path())
	case !p.trusts(c, id.Domain):
		return fmt.Errorf("%s may not settle or refund, because it belongs to another trust domain, %s",
			id.Path(), id.Domain)
	}
	return nil
}

// trusts reports whether a trust domain is the cluster's, or that of a separate CA for this port.
func (p *Policy) trusts(c client, trustDomain string) bool {
	ofCA := c.trustDomainOfCA()
	noneIsKnown := p.cfg.TrustDomain == "" && ofCA == ""
	return trustDomain == p.cfg.TrustDomain || trustDomain == ofCA || noneIsKnown
}

var errCosts = errors.New("hits and override need the client token, or trust_query")

// AllowsCosts reports whether a check may have hits and an override. A certificate with the role client is enough for
// a JSON body, but not for a query, into which a gateway may copy untrusted text.
func (p *Policy) AllowsCosts(r *http.Request) bool {
	c := httpClient(r)
	if p.cfg.TrustQuery || p.hasToken(r.Context(), c) {
		return true
	}
	if id, _ := c.identity(); id.Role == identity.Client && p.trusts(c, id.Domain) && r.URL.RawQuery == "" {
		return true
	}
	p.record(reasonFor(r.Context(), c), r.RemoteAddr, errCosts)
	return false
}

// reasonFor says why a client's credentials were not enough.
func reasonFor(ctx context.Context, c client) reason {
	switch {
	case len(c.authorization(ctx)) > 0:
		return wrongToken
	case len(c.chain) > 0:
		return notPermitted
	}
	return noCredential
}

func (p *Policy) record(why reason, from string, err error) {
	p.refusals.WithLabelValues(string(why)).Inc()
	if skipped, ok := p.cfg.Sample(time.Now()); ok {
		p.cfg.Logger.Warn("request refused because of its client token or certificate",
			"reason", string(why), "from", from, "err", err, "more_since_last_line", skipped)
	}
}
