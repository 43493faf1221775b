package once

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// The reasons why Settle has settled nothing.
var (
	// ErrRepeated: another attempt has settled the same.
	ErrRepeated = errors.New("it was settled before")
	// ErrDifferent: another attempt has settled something else under the same id.
	ErrDifferent = errors.New("this reservation or Idempotency-Key was settled before, with other numbers or values; nothing has changed")
	// ErrDeferred: the store does not answer. Run goes on trying.
	ErrDeferred = errors.New("it is settled when Redis is back")
	// ErrFull: the store does not answer, and there is no room to defer it.
	ErrFull = fmt.Errorf("the region's Redis is away, and %d MiB of settlements wait for it at this agent already: send it again later", maxDeferredBytes>>20)
)

// Config sets up a Settler.
type Config struct {
	// Marks is the region's store. If it is nil, the settler keeps the marks itself, and other agents do not see them.
	Marks Marks
	// Apply settles a request.
	Apply      func(ctx context.Context, r enforce.Request) (enforce.Decision, error)
	Logger     *slog.Logger
	Registerer prometheus.Registerer
}

// Settler settles each id once. It is safe for concurrent use.
type Settler struct {
	cfg      Config
	deferred deferred
	outcomes *prometheus.CounterVec
}

// New returns a settler. Call Run.
func New(cfg Config) *Settler {
	if cfg.Marks == nil {
		cfg.Marks = &ownMarks{}
	}
	s := &Settler{cfg: cfg, deferred: deferred{wake: make(chan struct{}, 1)}}
	s.outcomes = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_settlements_once_total",
		Help: "Settlements with a reservation or an Idempotency-Key, by outcome: settled; repeated or different if the id was settled before; " +
			"deferred, or refused for want of room, while Redis is away. A deferred one is counted again when it ends, as dropped if Redis was not back in time: alert on any increase of that.",
	}, []string{"outcome"})
	for _, outcome := range []string{"settled", "repeated", "different", "deferred", "refused", "dropped"} {
		s.outcomes.WithLabelValues(outcome)
	}
	cfg.Registerer.MustRegister(s.outcomes)
	return s
}

// Settle applies the settlement req, unless the region has seen its id. req must be valid, and the settler may keep it. ctx bounds only
// the wait for the mark.
func (s *Settler) Settle(ctx context.Context, id string, req enforce.Request) (enforce.Decision, error) {
	a := newAttempt(id, req)
	first, err := s.cfg.Marks.Mark(ctx, a.name, a.value)
	switch {
	case err == nil:
		return s.finish(ctx, a, first)
	case s.deferred.add(a):
		s.outcomes.WithLabelValues("deferred").Inc()
		return enforce.Decision{}, ErrDeferred
	}
	s.outcomes.WithLabelValues("refused").Inc()
	return enforce.Decision{}, ErrFull
}

// finish ends an attempt whose name has the mark first.
func (s *Settler) finish(ctx context.Context, a *attempt, first string) (enforce.Decision, error) {
	switch {
	case first == a.value:
		s.outcomes.WithLabelValues("settled").Inc()
		return s.cfg.Apply(context.WithoutCancel(ctx), a.req) // nobody else will
	case strings.HasPrefix(first, a.value[:contentsLength]):
		s.outcomes.WithLabelValues("repeated").Inc()
		return enforce.Decision{}, ErrRepeated
	}
	s.outcomes.WithLabelValues("different").Inc()
	return enforce.Decision{}, ErrDifferent
}

// attempt is one arrival of a settlement.
type attempt struct {
	name  string // a digest of the id
	value string // a digest of req, and a random text
	req   enforce.Request
	bytes int // about how much memory it takes
	began time.Time
}

// The lengths of the parts of a mark, in characters.
const nameLength, contentsLength, randomLength = 16, 6, 8

func newAttempt(id string, req enforce.Request) *attempt {
	text := contents(req)
	return &attempt{
		name: digest(id)[:nameLength], value: digest(text)[:contentsLength] + rand.Text()[:randomLength],
		req: req, bytes: 256 + 4*len(text), began: time.Now(),
	}
}

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// contents returns what a settlement does, whatever the order of its descriptors and entries.
func contents(req enforce.Request) string {
	var lines []string
	for _, d := range req.Descriptors {
		line := fmt.Appendf(nil, "%d %t %s", *d.Hits, d.Refund, d.Override)
		for _, e := range slices.SortedFunc(slices.Values(d.Entries), func(a, b rules.Entry) int {
			return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Value, b.Value))
		}) {
			line = fmt.Appendf(line, " %q=%q", e.Key, e.Value)
		}
		lines = append(lines, string(line))
	}
	slices.Sort(lines)
	return req.Domain + "\n" + strings.Join(lines, "\n")
}

// ownMarks are the marks of a settler whose store has none.
type ownMarks struct {
	mu    sync.Mutex
	table Table
}

func (m *ownMarks) Mark(_ context.Context, name, value string) (string, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.table.Mark(time.Now(), name, value), nil
}
