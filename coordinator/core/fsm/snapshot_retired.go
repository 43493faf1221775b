package fsm

import (
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

// retired adds the retired keys of a shard. If the part is full, they go on in the next one.
func (w *booksWriter) retired(shard int, log budget.Retired) {
	if log.First == 0 && len(log.Keys) == 0 {
		return
	}
	begin := func() *ledgerv1.RetiredKeys {
		m := &ledgerv1.RetiredKeys{Shard: uint32(shard), First: log.First}
		w.part.Retired = append(w.part.Retired, m)
		return m
	}
	m := begin()
	for _, k := range log.Keys {
		if w.makeRoom(len(k) + numberBytes) {
			m = begin()
		}
		m.Keys = append(m.Keys, []byte(k))
	}
}

// addRetired adds the retired keys of a part. The snapshot's hash detects a wrong shard.
func addRetired(s *budget.State, part []*ledgerv1.RetiredKeys) {
	for _, m := range part {
		log := &s.Retired[m.GetShard()%usage.Shards]
		log.First = m.GetFirst()
		for _, k := range m.GetKeys() {
			log.Keys = append(log.Keys, quota.Key(k))
		}
	}
}
