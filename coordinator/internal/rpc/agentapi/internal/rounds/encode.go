package rounds

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota/usage"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Encode converts the leader's response in a round.
func Encode(r usage.Response) *quoratev1.BookResponse {
	m := &quoratev1.BookResponse{Answers: fromAnswers(r.Answers), Tables: fromAnswers(r.Tables), Again: uint64(r.Again)}
	m.Taken = r.Taken
	m.Kept = r.Kept
	m.Lookups = fromAnswers(r.Lookups)
	m.Unbooked = r.Unbooked
	m.NowUs = int64(r.Now)
	for _, s := range r.Seen {
		m.Seen = append(m.Seen, &quoratev1.TicketSet{Series: s.Series, Bounds: s.Bounds})
	}
	for _, d := range r.Deferred {
		m.Deferred = append(m.Deferred, &quoratev1.DeferredSettlement{Id: d.ID, Body: d.Body})
	}
	for _, k := range r.Withheld {
		m.Withheld = append(m.Withheld, []byte(k))
	}
	for _, k := range r.Refused {
		m.Refused = append(m.Refused, []byte(k))
	}
	return m
}

func fromAnswers(all []usage.Answer) (out []*quoratev1.LineAnswer) {
	for _, a := range all {
		m := &quoratev1.LineAnswer{
			Shard: uint32(a.Shard), To: a.To, Last: a.Last, LastNumber: a.LastNumber, Replaces: a.Replaces,
			Defaults: fromAllowances(a.Table.Defaults), Exceptions: fromAllowances(a.Table.Exceptions),
			Standing: fromAllowances(a.Standing),
		}
		if a.Mark.At > 0 || len(a.Mark.Classes) > 0 {
			m.Mark = &quoratev1.HintMark{AtUs: int64(a.Mark.At), Classes: a.Mark.Classes}
		}
		hints := make([]quoratev1.UsageHint, len(a.Hints)) // one allocation for all
		m.Hints = slices.Grow(m.Hints, len(hints))
		for i, h := range a.Hints {
			hints[i] = quoratev1.UsageHint{
				Key: []byte(h.Key), UsedMicrotokens: int64(h.Used), LastsUs: int64(h.Lasts), NextUs: int64(h.Next),
				Terms: fromTerms(h.Terms), HeldMicrotokens: int64(h.Held),
			}
			m.Hints = append(m.Hints, &hints[i])
		}
		out = append(out, m)
	}
	return out
}

func fromTerms(t usage.Terms) *quoratev1.HintTerms {
	if t == (usage.Terms{}) {
		return nil
	}
	return &quoratev1.HintTerms{
		Own: t.Own, LimitMicrotokens: int64(t.Limit), BurstMicrotokens: int64(t.Burst),
		BalanceMicrotokens: int64(t.Balance), Anchor: uint32(t.Anchor),
		PeriodStartUs: int64(t.Period.Start), PeriodEndUs: int64(t.Period.End),
	}
}

func fromAllowances(all []usage.Allowance) (out []*quoratev1.Allowance) {
	for _, a := range all {
		out = append(out, &quoratev1.Allowance{Name: []byte(a.Name), Microtokens: int64(a.Tokens)})
	}
	return out
}
