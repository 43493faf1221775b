package fsm

import (
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

func fromSetBlocks(op ledger.SetBlocks) *ledgerv1.SetBlocks {
	bytes := func(k quota.Key) []byte { return []byte(k) }
	return &ledgerv1.SetBlocks{
		Add: each(op.Add, bytes), Remove: each(op.Remove, bytes), UntilS: op.Until, Origin: fromOrigin(op.Origin), NowUs: int64(op.Now),
		ExtendOnly: op.ExtendOnly,
	}
}

func toSetBlocks(m *ledgerv1.SetBlocks) ledger.SetBlocks {
	key := func(b []byte) quota.Key { return quota.Key(b) }
	return ledger.SetBlocks{
		Add: each(m.GetAdd(), key), Remove: each(m.GetRemove(), key), Until: m.GetUntilS(), Origin: toOrigin(m.GetOrigin()), Now: quota.Micros(m.GetNowUs()),
		ExtendOnly: m.GetExtendOnly(),
	}
}

func fromBlock(b *ledger.Block) *ledgerv1.Record {
	return &ledgerv1.Record{Kind: &ledgerv1.Record_Block{Block: &ledgerv1.Block{Key: []byte(b.Key), UntilS: b.Until, Origin: fromOrigin(b.Origin)}}}
}

func toBlock(m *ledgerv1.Block) ledger.Block {
	return ledger.Block{Block: quota.Block{Key: quota.Key(m.GetKey()), Until: m.GetUntilS()}, Origin: toOrigin(m.GetOrigin())}
}
