package caller

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/normal"
	"github.com/quorate/quorate/regional/enforce"
)

// OnFailure says what to do with a call if nothing was decided: there are no rules yet, or the
// agent has stopped. There is no default. (It is no such failure if Redis or the coordinator does
// not answer: then the policies of each rule decide.)
type OnFailure uint8

// The policies.
const (
	_ OnFailure = iota
	// Deny answers that the service is unavailable: 503, or UNAVAILABLE.
	Deny
	// Admit serves the call.
	Admit
)

// Config sets up a Gate for calls of type T.
type Config[T any] struct {
	// Decide makes the decisions: Agent.Decide.
	Decide func(ctx context.Context, r enforce.Request) (enforce.Decision, error)
	// Domain is the domain of the rules.
	Domain string
	// Descriptors are the descriptors of a call: all of them are charged, or none. Each is a list of
	// keys in the order of the rules.
	Descriptors [][]Key[T]
	// Cost returns the cost of a call in requests; 0 charges nothing. Nil means 1.
	Cost func(call T) uint64
	// Preflight, if set, recognizes calls that carry no credentials even from a logged-in client. For them Else is
	// like Skip, so that they do not use up the limit of anonymous clients.
	Preflight func(call T) bool
	// OnFailure says what to do with a call if nothing was decided.
	OnFailure OnFailure
	// MaxDelay is how long a call may be held back for shaped limits. Default
	// DefaultMaxDelay.
	MaxDelay time.Duration
	// Logger gets a line when calls begin to be answered without a decision, with the reason, and one
	// when that ends. Nil means no log.
	Logger *slog.Logger
}

// ErrConfig means that the configuration cannot work; the text lists every problem.
var ErrConfig = errors.New("invalid rate limit configuration")

// Gate decides about calls. It is safe for concurrent use.
type Gate[T any] struct {
	cfg Config[T]
	// undecided says that calls are answered without a decision at present.
	undecided atomic.Bool
}

// New returns a gate. The error is ErrConfig and has all problems.
func New[T any](cfg Config[T]) (*Gate[T], error) {
	var problems []error
	bad := func(format string, args ...any) {
		problems = append(problems, fmt.Errorf("%w: "+format, append([]any{ErrConfig}, args...)...))
	}
	if cfg.Decide == nil {
		bad("Decide is required; use an agent's Decide method")
	}
	if cfg.Domain == "" {
		bad("no domain; set the domain that the rules use")
	}
	if len(cfg.Descriptors) == 0 {
		bad("no descriptors; provide at least one list of keys")
	}
	for i, keys := range cfg.Descriptors {
		if len(keys) == 0 {
			bad("descriptor %d has no keys", i+1)
		}
		for j, k := range keys {
			switch {
			case k.Name == "":
				bad("key %d of descriptor %d has no name", j+1, i+1)
			case k.Value == nil:
				bad("key %q of descriptor %d has no Value", k.Name, i+1)
			case k.Missing < Refuse || k.Missing > Else:
				bad("key %q of descriptor %d: specify what happens when its value is missing: Refuse, Skip or Share", k.Name, i+1)
			case k.Missing == Else && j == len(keys)-1:
				bad("key %q of descriptor %d has Else, but no key follows it; add the key to count instead", k.Name, i+1)
			}
		}
	}
	if cfg.OnFailure != Deny && cfg.OnFailure != Admit {
		bad("specify what happens when a check fails: Deny or Admit")
	}
	if cfg.MaxDelay < 0 {
		bad("invalid MaxDelay of %v; omit it to use %v", cfg.MaxDelay, DefaultMaxDelay)
	}
	if cfg.MaxDelay == 0 {
		cfg.MaxDelay = DefaultMaxDelay
	}
	if err := errors.Join(problems...); err != nil {
		return nil, err
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	return &Gate[T]{cfg: cfg}, nil
}

// ErrUndecided means that nothing was decided, and that OnFailure is Deny.
var ErrUndecided = errors.New("cannot check the rate limit")

// Ask decides about a call. If it is admitted, Ask returns when it may be served: at once, or when
// its turn in a shaped limit has come. A call whose turn would come after MaxDelay, or after the
// deadline of ctx, is denied and charged nothing.
//
// The decision has no statuses and is not Over if the call has no descriptors to count (see Skip),
// or is admitted without a decision (see Admit). The error is a *RefusedError, ErrUndecided or
// ctx's. If ctx ends while the call is held back, the call stays charged.
func (g *Gate[T]) Ask(ctx context.Context, call T) (enforce.Decision, error) {
	req, err := g.request(call)
	if err != nil || len(req.Descriptors) == 0 {
		return enforce.Decision{}, err
	}
	req.MaxDelay = maxDelay(ctx, g.cfg.MaxDelay)
	d, err := g.cfg.Decide(ctx, req)
	if err == nil {
		if g.undecided.Load() && g.undecided.CompareAndSwap(true, false) {
			g.cfg.Logger.Info("rate limiting has resumed", "domain", g.cfg.Domain)
		}
		return hold(ctx, d)
	}
	if ctx.Err() != nil {
		return enforce.Decision{}, ctx.Err()
	}
	if errors.Is(err, enforce.ErrClearCredential) { // failing open would hide the mistake
		return enforce.Decision{}, &RefusedError{Err: err}
	}
	admits := g.cfg.OnFailure == Admit
	if g.undecided.CompareAndSwap(false, true) {
		g.cfg.Logger.Warn("cannot check the rate limit", "domain", g.cfg.Domain, "calls_are_admitted", admits, "err", err)
	}
	if admits {
		return enforce.Decision{}, nil
	}
	return enforce.Decision{}, fmt.Errorf("%w: %w", ErrUndecided, err)
}

// request reads a call. It has no descriptors if none is to be counted.
func (g *Gate[T]) request(call T) (enforce.Request, error) {
	req := enforce.Request{Domain: g.cfg.Domain, Descriptors: make([]enforce.Descriptor, 0, len(g.cfg.Descriptors))}
	var hits *uint64
	if g.cfg.Cost != nil {
		n := g.cfg.Cost(call)
		if err := enforce.CheckCost(n); err != nil { // as an error of Decide, it could fail open
			return req, &RefusedError{Err: err}
		}
		hits = &n
	}
	for _, keys := range g.cfg.Descriptors {
		d, err := g.descriptor(call, keys)
		if err != nil {
			return req, err
		}
		if len(d.Entries) > 0 {
			d.Hits = hits
			req.Descriptors = append(req.Descriptors, d)
		}
	}
	req.DropDuplicates()
	return req, nil
}

// descriptor reads one descriptor of a call. It has no entries if it is skipped.
func (g *Gate[T]) descriptor(call T, keys []Key[T]) (enforce.Descriptor, error) {
	d := enforce.Descriptor{Entries: make([]rules.Entry, 0, len(keys))}
	for i := range keys {
		k := &keys[i]
		value, err := k.Value(call)
		switch {
		case err != nil:
			return d, &RefusedError{Name: k.Name, Err: err}
		case value != "" || k.Missing == Share:
		case k.Missing == Refuse:
			return d, &RefusedError{Name: k.Name, Err: ErrMissing}
		case k.Missing == Skip || g.cfg.Preflight != nil && g.cfg.Preflight(call):
			return enforce.Descriptor{}, nil
		default: // Else
			continue
		}
		value = normal.Text(value) // as gateways are counted
		d.Entries = append(d.Entries, rules.Entry{Key: k.Name, Value: value})
		if k.Secret {
			d.Secrets = append(d.Secrets, k.Name)
		}
		if form := k.form(call); form != 0 {
			d.Sources = append(d.Sources, rules.Source{Key: k.Name, Form: form, Address: k.address(call, value)})
		}
		if k.Missing == Else {
			break
		}
	}
	return d, nil
}
