package agentapi

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// silent is a stream without requests.
type silent struct {
	syncServer
	ctx context.Context
}

func (s silent) Context() context.Context { return s.ctx }

func (s silent) Recv() (*quoratev1.SyncRequest, error) {
	<-s.ctx.Done()
	return nil, s.ctx.Err()
}

func TestSilentStreamEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		began := time.Now()
		err := leaseService{streams: newStreams(nil)}.Sync(silent{ctx: ctx})
		if status.Code(err) != codes.DeadlineExceeded || time.Since(began) != maxSilence {
			t.Errorf("after %s: have %v", time.Since(began), err)
		}
	})
}
