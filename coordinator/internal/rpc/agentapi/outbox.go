package agentapi

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/quorate/quorate/coordinator/quota"
)

// maxQueued bounds the assignments that wait for a slow reader, and the keys in elsewhere.
const maxQueued = 4096

// maxLooks bounds the keys that somebody looks at.
const maxLooks = 100

// outbox queues pushes for one agent: the newest assignment of each key and what other regions have of it, and the
// newest configuration. If it is full, it drops all assignments. The agent gets them with its next sync,
// because answers repeat what is not confirmed.
type outbox struct {
	mu            sync.Mutex
	pending       map[quota.Key]quota.Assignment
	elsewhere     map[quota.Key]quota.Elsewhere
	room          quota.Room // for pending
	roomElsewhere quota.Room
	cluster       string
	config        *quota.Config
	look          []quota.Key
	remote        quota.RemoteCharges
	syncNow       bool
	ready         chan struct{} // signals that something is pending
}

func newOutbox() *outbox {
	o := &outbox{ready: make(chan struct{}, 1)}
	o.empty()
	return o
}

// add queues a message and returns how many assignments were dropped.
func (o *outbox) add(m quota.SyncResponse) (dropped int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.cluster = m.Cluster
	o.syncNow = o.syncNow || m.SyncNow
	if m.Config != nil && (o.config == nil || m.Config.Version > o.config.Version) {
		o.config = m.Config
	}
	o.look = append(o.look, m.Look[:min(len(m.Look), max(0, maxLooks-len(o.look)))]...)
	if o.remote.Len() < maxQueued { // further ones time out
		o.remote = o.remote.Join(m.Remote)
	}
	for _, a := range m.Assignments {
		if old, ok := o.pending[a.Key]; ok && (old.Session > a.Session || old.Session == a.Session && old.Epoch >= a.Epoch) {
			continue
		} else if !ok && !o.room.Take(a.Key) {
			dropped += len(o.pending)
			o.empty()
		}
		o.pending[a.Key] = a
	}
	for _, e := range m.Elsewhere {
		if _, ok := o.elsewhere[e.Key]; ok || o.roomElsewhere.Take(e.Key) { // without room it is left out, because it only saves time
			o.elsewhere[e.Key] = e
		}
	}
	select {
	case o.ready <- struct{}{}:
	default:
	}
	return dropped
}

// take returns everything that is pending as one message, oldest assignments first. ok is false if
// nothing is pending.
func (o *outbox) take() (m quota.SyncResponse, ok bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	all := make([]quota.Assignment, 0, len(o.pending))
	for _, a := range o.pending {
		all = append(all, a)
	}
	m = quota.SyncResponse{Cluster: o.cluster, Config: o.config, Assignments: all, Look: o.look, Elsewhere: slices.Collect(maps.Values(o.elsewhere))}
	o.empty()
	slices.SortFunc(all, func(a, b quota.Assignment) int {
		return cmp.Or(cmp.Compare(a.Session, b.Session), cmp.Compare(a.Epoch, b.Epoch))
	})
	o.config, o.look = nil, nil
	m.Remote = o.remote
	o.remote = quota.RemoteCharges{}
	m.SyncNow = o.syncNow
	o.syncNow = false
	return m, m.SyncNow || m.Remote.Len() > 0 || m.Config != nil || len(all) > 0 || len(m.Look) > 0 || len(m.Elsewhere) > 0
}

func (o *outbox) empty() {
	o.pending, o.room = map[quota.Key]quota.Assignment{}, quota.NewRoom(maxQueued)
	o.elsewhere, o.roomElsewhere = map[quota.Key]quota.Elsewhere{}, quota.NewRoom(maxQueued)
}
