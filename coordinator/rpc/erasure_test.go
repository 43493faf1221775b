package rpc

import (
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// booksOfNode shows the ledger of a node.
type booksOfNode struct {
	anyBooks
	node *node
}

func (b *booksOfNode) Peek(read func(View)) error {
	read(b.node.view())
	return nil
}

// A caller who is sent to the next leader believes that nothing has changed, and would find nothing to erase there.
func TestAnErasureThatHasBegunDoesNotRedirect(t *testing.T) {
	for reason, c := range map[string]struct {
		blocked bool
		want    codes.Code
	}{
		"deposed after the last entry":      {false, codes.OK},
		"deposed before it removes a block": {true, codes.Unavailable},
	} {
		books := new(booksOfNode)
		n, s, _ := serve(t, func(cfg *Config) { cfg.Books = books })
		books.node = n
		n.apply(ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: rulesOf("api")}}})
		if c.blocked {
			n.apply(ledger.SetBlocks{Add: []quota.Key{"api|user=ann"}})
		}
		n.after = func() { n.err = ErrNotLeader }
		request := &quoratev1.EraseCustomerRequest{Domain: "api", Keys: map[string]string{"user": "ann"}}
		_, err := erasuresService{Server: s}.EraseCustomer(t.Context(), request)
		if status.Code(err) != c.want {
			t.Errorf("%s: have %v, want %s", reason, err, c.want)
		}
	}
}
