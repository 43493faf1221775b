package raftnode

import (
	"reflect"

	"github.com/hashicorp/raft"
)

// await returns the error of a future, or raft.ErrRaftShutdown once the node has stopped.
//
// Raft never answers the futures that are still in its queues when it shuts down, so their goroutines would stay. A
// future also stops waiting when its ShutdownCh is closed, but raft sets that field only for its own use. The field
// is exported and its types are not, which is why this needs reflection.
func (n *Node) await(future raft.Future) error {
	// A future that has failed at once is a plain value, and does not wait.
	if v := reflect.ValueOf(future); v.Kind() == reflect.Pointer {
		if field := v.Elem().FieldByName("ShutdownCh"); field.CanSet() {
			field.Set(reflect.ValueOf(n.stopped))
		}
	}
	return future.Error()
}
