package envoyrls

import (
	"cmp"
	"log/slog"
	"slices"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"google.golang.org/protobuf/encoding/protowire"
)

// Protobuf lets a newer Envoy send fields that this release skips, although they may change what a request means. This
// file makes them visible.

// maxUnknownFields bounds the different fields that are noted of one request, and those that are ever logged.
const maxUnknownFields = 32

// unknownField is a field that a message does not have, or has with another type.
type unknownField struct {
	message string
	number  protowire.Number
}

func (t tag) number() protowire.Number { return protowire.Number(t >> 3) }

// noteUnknown records a field of the request that is skipped.
func (c *call) noteUnknown(message string, t tag) {
	f := unknownField{message, t.number()}
	if len(c.unknown) < maxUnknownFields && !slices.Contains(c.unknown, f) {
		c.unknown = append(c.unknown, f)
	}
}

// unknownFields counts such fields, and logs each once. It is safe for concurrent use.
type unknownFields struct {
	log   *slog.Logger
	count prometheus.Counter

	mu     sync.Mutex
	logged map[unknownField]bool
}

func newUnknownFields(log *slog.Logger, reg prometheus.Registerer) *unknownFields {
	return &unknownFields{
		log: cmp.Or(log, slog.New(slog.DiscardHandler)),
		count: promauto.With(reg).NewCounter(prometheus.CounterOpts{
			Name: "quorate_unknown_fields_total",
			Help: "Fields of gRPC checks that this release does not know, and ignores. Each is logged once.",
		}),
		logged: map[unknownField]bool{},
	}
}

// report takes the unknown fields of one request.
func (u *unknownFields) report(fields []unknownField) {
	u.count.Add(float64(len(fields)))
	for _, f := range fields {
		if u.isNew(f) {
			u.log.Warn("ignoring an unknown field of Envoy's rate limit protocol; "+
				"turn off the gateway's option that sends it, or upgrade quorate",
				"message", f.message, "field_number", int(f.number))
		}
	}
}

// isNew reports whether a field is still to be logged, and then notes that it is.
func (u *unknownFields) isNew(f unknownField) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.logged[f] || len(u.logged) >= maxUnknownFields {
		return false
	}
	u.logged[f] = true
	return true
}
