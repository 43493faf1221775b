// Package waiting bounds how many requests an agent holds open while they wait for tokens. Package waitqueue orders
// them.
package waiting

import (
	"errors"
	"fmt"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
)

const (
	// Places is the capacity of a Room, in slots. A request that waits takes about 20 kB, most of it for its connection.
	Places = 4096
	// slotBytes is the length of name for which a request takes one more slot.
	slotBytes = 4 << 10
)

// ErrFull means that a request may not wait, because the Room has no slot for it.
var ErrFull = fmt.Errorf("not queued because too many requests are waiting at this agent (at most %d, "+
	"and a third of that for the same descriptors): "+
	"wait in the client, or add agents", Places)

// ErrHandedBack means that the agent has ended a wait without a decision. Nothing was charged, and the client should
// retry.
var ErrHandedBack = errors.New("ask again")

// The reasons for ErrHandedBack.
var (
	ErrStopping = fmt.Errorf("this agent is stopping and cannot queue requests: %w", ErrHandedBack)
	ErrBehind   = fmt.Errorf("older requests are waiting for the same descriptors: %w", ErrHandedBack)
)

// Room is a waiting room: a non-blocking semaphore that keeps waiting requests from exhausting the agent's memory. It
// is safe for concurrent use.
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
		Help: "Requests with wait that were answered immediately because this agent's queue was full. " +
			"If this increases, wait in the clients or add agents.",
	})}
	reg.MustRegister(r.refused)
	return r
}

// Enter takes a slot for a request, and returns the function that frees it. name identifies the request's descriptors.
// One name may hold half as many slots as are still free, so one busy client gets about 1,365 of 4,096.
func (r *Room) Enter(name string) (leave func(), err error) {
	n := 1 + len(name)/slotBytes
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
