package coordinator

import (
	"time"

	"github.com/quorate/quorate/coordinator/internal/rpc"
)

// Peek waits while accounts are behind. That ends by itself, or with the term.
func (b books) Peek(read func(rpc.View)) error {
	for {
		t, err := b.node.servedTerm()
		if err != nil {
			return err
		}
		behind := false
		t.view(func(v rpc.View) {
			behind = v.Ledger.BooksAreBehind()
			if !behind {
				read(v)
			}
		})
		if !behind {
			return nil
		}
		time.Sleep(retryDelay)
	}
}
