package callercerts

import (
	"context"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Poller makes a tracker's reports in the background, so that a long revocation list never delays an agent's sync.
type Poller struct {
	latest atomic.Pointer[quoratev1.AccessReport]
}

// Latest returns the same pointer until the report changes. It returns nil before Run.
func (p *Poller) Latest() *quoratev1.AccessReport { return p.latest.Load() }

// Run makes a report every second, until ctx is done.
func (p *Poller) Run(ctx context.Context, t *Tracker) {
	for {
		if report := t.Report(); !proto.Equal(report, p.Latest()) {
			p.latest.Store(report)
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Second):
		}
	}
}
