package adminapi

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/internal/rpc"
)

// queueingNode never lets an edit begin.
type queueingNode struct{ rpc.Node }

func (queueingNode) Turn(ctx context.Context) (func(), error) {
	<-ctx.Done()
	return func() {}, rpc.ErrNotApplied
}

func TestAnEditLeavesALongQueueInTimeToRetry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		_, err := adminService{Service: &Service{node: queueingNode{}}}.awaitTurn(ctx, rulesEdit{rebase: true})
		if status.Code(err) != codes.Aborted || ctx.Err() != nil {
			t.Errorf("have %v, and the call has %v", err, ctx.Err())
		}
	})
}
