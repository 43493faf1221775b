package fsm

import (
	"github.com/quorate/quorate/coordinator/core/budget"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

func fromSpan(s budget.Span) *ledgerv1.EventSpan {
	return &ledgerv1.EventSpan{First: s.First, Last: s.Last}
}

func toSpan(m *ledgerv1.EventSpan) budget.Span {
	return budget.Span{First: m.GetFirst(), Last: m.GetLast()}
}

// done adds the events that the webhook is done with.
func (w *booksWriter) done(spans []budget.Span) {
	for _, s := range spans {
		w.makeRoom(numberBytes)
		w.part.Done = append(w.part.Done, fromSpan(s))
	}
}
