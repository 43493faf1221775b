package coordinator

import (
	"github.com/quorate/quorate/coordinator/internal/inspect"
	"github.com/quorate/quorate/coordinator/internal/rpc"
)

// backend is the side of a Node that its gRPC services call. It is a type of its own, because its methods take and
// return the ledger's types, which are no part of the public API.
type backend struct{ *Node }

func (n *Node) backend() backend { return backend{n} }

func init() {
	inspect.Backend = func(node any) rpc.Node { return node.(*Node).backend() }
}
