// Package waiting bounds the requests from the network that an agent holds. Package waitqueue orders them.
package waiting

import (
	"errors"
	"fmt"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
)

const (
	// Places is the size of a Room. A request that waits takes about 20 kB, most of it for its connection.
	Places = 4096
	// placeBytes is how long a name may be for each place that its request takes.
	placeBytes = 4 << 10
)

// ErrFull means that a request was not held, because the Room has no place for it.
var ErrFull = fmt.Errorf("it was not held, because too many requests wait at this agent (at most %d, and a third of that for the same descriptors): "+
	"wait in the client, or add agents", Places)

// ErrHandedBack means that a request is not held any longer, and has no decision. Nothing was taken.
var ErrHandedBack = errors.New("ask again")

// The reasons for ErrHandedBack.
var (
	ErrStopping = fmt.Errorf("this agent is stopping, and holds no request: %w", ErrHandedBack)
	ErrBehind   = fmt.Errorf("older requests wait for the same descriptors: %w", ErrHandedBack)
)

// Room bounds the requests that wait. It is safe for concurrent use.
type Room struct {
	mu      sync.Mutex
	taken   int
	byName  map[string]int
	refused prometheus.Counter
}

// NewRoom returns an empty room.
func NewRoom(reg prometheus.Registerer) *Room {
	r := &Room{byName: map[string]int{}, refused: prometheus.NewCounter(prometheus.CounterOpts{
		Name: "quorate_waits_refused_total",
		Help: "Requests with wait that were answered at once, because too many waited at this agent. When it grows, let clients wait themselves, or add agents.",
	})}
	reg.MustRegister(r.refused)
	return r
}

// Enter takes a place for a request, and returns what frees it. The requests of one name can take half of the places that are free,
// so that one busy client leaves some for all others.
func (r *Room) Enter(name string) (leave func(), err error) {
	n := 1 + len(name)/placeBytes
	r.mu.Lock()
	defer r.mu.Unlock()
	if free := Places - r.taken; n > free || 2*r.byName[name] >= free {
		r.refused.Inc()
		return nil, ErrFull
	}
	r.taken += n
	r.byName[name] += n
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.taken -= n
		if r.byName[name] -= n; r.byName[name] == 0 {
			delete(r.byName, name)
		}
	}, nil
}
