// Package nodetest reads and edits the state of a coordinator in the same process. It is for quorate's own tests and
// test clusters, and may change at any time. Other programs call the admin API.
package nodetest

import (
	"errors"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/internal/inspect"
	"github.com/quorate/quorate/coordinator/internal/rpc"
)

// Backend is what the gRPC services call of a node.
type Backend = rpc.Node

// View is the state that a Backend shows while it reads or edits.
type View = rpc.View

// Of returns the backend of a node.
func Of(node *coordinator.Node) Backend { return inspect.Backend(node) }

// IsTemporary reports whether an edit has failed because the node does not lead yet, or any more. The edit may have
// been applied all the same.
func IsTemporary(err error) bool {
	return errors.Is(err, rpc.ErrNotLeader) || errors.Is(err, rpc.ErrNotReady) ||
		errors.Is(err, rpc.ErrNotApplied) || errors.Is(err, rpc.ErrUnknown)
}
