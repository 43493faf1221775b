package adminapi_test

import (
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/internal/rpc/grpcserver"
	"github.com/quorate/quorate/coordinator/internal/rpc/rpctest"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// nodeBooks implements Peek with a test node's ledger.
type nodeBooks struct {
	rpctest.StubBooks
	node *rpctest.Node
}

func (b *nodeBooks) Peek(read func(rpc.View)) error {
	read(b.node.View())
	return nil
}

// A redirected caller would assume that nothing was changed, and then find nothing to erase on the new leader.
func TestAnErasureThatHasBegunDoesNotRedirect(t *testing.T) {
	for reason, c := range map[string]struct {
		blocked bool
		want    codes.Code
	}{
		"deposed after the last entry":      {false, codes.OK},
		"deposed before it removes a block": {true, codes.Unavailable},
	} {
		books := new(nodeBooks)
		n, _, conn := rpctest.Serve(t, func(cfg *grpcserver.Config) { cfg.Books = books })
		books.node = n
		n.Apply(ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: rpctest.RulesOf("api")}}})
		if c.blocked {
			n.Apply(ledger.SetBlocks{Add: []quota.Key{"api|user=ann"}})
		}
		n.After = func() { n.Err = rpc.ErrNotLeader }
		request := &quoratev1.EraseCustomerRequest{Domain: "api", Keys: map[string]string{"user": "ann"}}
		_, err := quoratev1.NewErasuresClient(conn).EraseCustomer(t.Context(), request)
		if status.Code(err) != c.want {
			t.Errorf("%s: have %v, want %s", reason, err, c.want)
		}
	}
}
