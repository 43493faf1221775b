package raftnode

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/raft"
)

// The nodes that a recovery leaves behind can still be a majority, with a higher term than the survivor's. Two things
// keep them from taking it back:
//
//   - The survivor gets a new directory id. So it is none of their members, and refuses their Raft connections.
//   - The recovered cluster remembers whom it has dropped. It does not admit them, and ignores their answers. Every
//     greeting has the list, so new members inherit it, and a dropped node that finds itself there stops.
//
// A node with an emptied directory is another member, and can be admitted under its old name.

// errDropped stops a node that a recovery has left behind.
var errDropped = fmt.Errorf("%w by `quorate-coordinator recover` on another node, and must not run with its old data: "+
	"empty its data directory, start it, and admit it with `quoratectl cluster add`", ErrRemoved)

// dropped are the members that recoveries have left behind. The list only grows.
type dropped struct {
	store raft.StableStore
	mu    sync.Mutex
	ids   []string
}

// list returns their ids. Read only.
func (d *dropped) list() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.ids
}

// has reports whether a greeting is that of a dropped member.
func (d *dropped) has(h hello) bool { return h.isFrom(d.list()) }

// add writes more ids to disk.
func (d *dropped) add(ids []string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	all := slices.Concat(d.ids, ids)
	slices.Sort(all)
	all = slices.Compact(all)
	if len(all) == len(d.ids) {
		return nil
	}
	if err := write(d.store, keyDropped, strings.Join(all, " ")); err != nil {
		return err
	}
	d.ids = all
	return nil
}

// isFrom reports whether the greeting is that of one of some members.
func (h hello) isFrom(ids []string) bool {
	return slices.Contains(ids, string(memberID(h.Node, h.Directory)))
}

// leaveBehind drops the members of a cluster, with this node's former self, and gives the directory a new id.
func (d *directories) leaveBehind(members []raft.Server, directory string) error {
	var ids []string
	for _, m := range members {
		ids = append(ids, string(m.ID))
	}
	if err := d.dropped.add(ids); err != nil {
		return err
	}
	return write(d.store, keyDirectory, directory)
}
