package coordinator

import "github.com/quorate/quorate/coordinator/rpc"

func (b books) Peek(read func(rpc.View)) error {
	t, err := b.node.servedTerm()
	if err == nil {
		t.view(read)
	}
	return err
}
