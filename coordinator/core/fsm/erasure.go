package fsm

import (
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

func fromErase(e *budget.Erase) *ledgerv1.Erase {
	if e == nil {
		return nil
	}
	terms := each(e.Selector.Terms, func(t budget.Term) *ledgerv1.EraseTerm {
		return &ledgerv1.EraseTerm{Key: t.Key, Value: t.Value, Hidden: t.Hidden}
	})
	return &ledgerv1.Erase{Domain: e.Selector.Domain, Terms: terms, Shards: uint64(e.Shards), AtUs: int64(e.At)}
}

func toErase(m *ledgerv1.Erase) *budget.Erase {
	if m == nil {
		return nil
	}
	terms := each(m.GetTerms(), func(t *ledgerv1.EraseTerm) budget.Term {
		return budget.Term{Key: t.GetKey(), Value: t.GetValue(), Hidden: t.GetHidden()}
	})
	selector := budget.Selector{Domain: m.GetDomain(), Terms: terms}
	return &budget.Erase{Selector: selector, Shards: usage.Set(m.GetShards()), At: quota.Micros(m.GetAtUs())}
}

// fromTombstone and toTombstone convert an erasure without its keys.
func fromTombstone(e budget.Erasure) *ledgerv1.Erasure {
	return &ledgerv1.Erasure{AtUs: int64(e.At), Marks: e.Marks, Domain: e.Domain}
}

func toTombstone(m *ledgerv1.Erasure) budget.Erasure {
	return budget.Erasure{At: quota.Micros(m.GetAtUs()), Marks: m.GetMarks(), Domain: m.GetDomain()}
}

// erasures adds what the books remember of erasures. If the part is full, the keys of one go on in the next part.
func (w *booksWriter) erasures(all []budget.Erasure) {
	for _, e := range all {
		w.makeRoom(numberBytes * len(e.Marks))
		m := fromTombstone(e)
		w.part.Erasures = append(w.part.Erasures, m)
		for _, k := range e.Keys {
			if w.makeRoom(len(k) + numberBytes) {
				m = &ledgerv1.Erasure{}
				w.part.Erasures = append(w.part.Erasures, m)
			}
			m.Keys = append(m.Keys, []byte(k))
		}
	}
}

// addErasures appends those of a part.
func addErasures(all []budget.Erasure, part []*ledgerv1.Erasure) []budget.Erasure {
	for _, m := range part {
		if len(m.GetMarks()) > 0 || len(all) == 0 {
			all = append(all, toTombstone(m))
		}
		last := &all[len(all)-1]
		for _, k := range m.GetKeys() {
			last.Keys = append(last.Keys, quota.Key(k))
		}
	}
	return all
}
