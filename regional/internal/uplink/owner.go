package uplink

import (
	"context"

	"github.com/quorate/quorate/coordinator/quota"
)

// OwnedStore is a store that belongs to one cluster, as a redisbucket.Store does. It is for quorate's own use.
type OwnedStore interface {
	// Heard says that the leader of the agent's cluster has sent a message. When it returns, the store refuses all
	// calls unless that cluster may use it.
	Heard(context.Context, *quota.SyncResponse)
	Report() quota.StoreReport
}

// tellStore tells the store of a message, before anything follows from that. The agent belongs to the first cluster
// that does not refuse it.
func (l *leader) tellStore(m *quota.SyncResponse) {
	if l.cluster == "" && m.Refusal == nil {
		l.cluster = m.Cluster
	}
	store := l.u.cfg.Owned
	isOwn := m.Cluster != "" && (l.cluster == "" || l.cluster == m.Cluster)
	if store == nil || !isOwn {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), l.u.cfg.StoreTimeout)
	defer cancel()
	store.Heard(ctx, m)
}
