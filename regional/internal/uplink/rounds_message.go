package uplink

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// fromRound encodes an agent's half of a round.
func fromRound(sender *quoratev1.Sender, r *usage.Request) *quoratev1.BookRequest {
	m := &quoratev1.BookRequest{Sender: sender, Read: uint64(r.Read), WallUs: int64(r.Wall), Leaving: r.Leaving}
	m.SentAfterUs = int64(r.SentAfter)
	m.RecoversForUs = int64(r.RecoversFor)
	m.Batches = fromBatches(r.Batches)
	m.Handed = fromBatches(r.Handed)
	m.Settled = r.Settled
	for _, t := range r.Released {
		m.Released = append(m.Released, fromWriteID(t))
	}
	for _, c := range r.Copies {
		m.Copies = append(m.Copies, &quoratev1.TicketCopy{
			Ticket: fromWriteID(c.WriteID), Shard: uint32(c.Shard), Entries: fromEntries(c.Entries),
			Reverses: c.Reverses, AgeUs: int64(c.Age),
		})
	}
	for _, k := range r.Lookups {
		m.Lookups = append(m.Lookups, []byte(k))
	}
	for _, e := range r.Doubts {
		m.Doubts = append(m.Doubts, &quoratev1.Spent{Key: []byte(e.Key), NetMicrotokens: int64(e.Net), MadeUs: int64(e.Made)})
	}
	for _, d := range r.Deferred {
		m.Deferred = append(m.Deferred, &quoratev1.DeferredSettlement{Id: d.ID, Body: d.Body})
	}
	for _, w := range r.Wants {
		m.Wants = append(m.Wants, &quoratev1.Want{
			Key: []byte(w.Key), LeastMicrotokens: int64(w.Least), TotalMicrotokens: int64(w.Total), ChosenMicrotokens: int64(w.Chosen),
			DeniedMicrotokens: int64(w.Denied), MadeUs: int64(w.Made), Plan: uint64(w.Plan),
		})
	}
	return m
}

func fromBatches(all []usage.Batch) (out []*quoratev1.Batch) {
	for _, b := range all {
		m := &quoratev1.Batch{Shard: uint32(b.Shard), Id: b.ID, Prev: b.Prev, PrevNumber: b.PrevNumber, First: b.First}
		if b.Mark.At > 0 || len(b.Mark.Classes) > 0 {
			m.Mark = &quoratev1.HintMark{AtUs: int64(b.Mark.At), Classes: b.Mark.Classes}
		}
		m.Entries = fromEntries(b.Entries)
		for _, s := range b.WriteIDs {
			m.Tickets = append(m.Tickets, &quoratev1.TicketSet{Series: s.Series, Bounds: s.Bounds})
		}
		out = append(out, m)
	}
	return out
}

func fromEntries(all []usage.Entry) (out []*quoratev1.Spent) {
	for _, e := range all {
		out = append(out, &quoratev1.Spent{
			Key: []byte(e.Key), NetMicrotokens: int64(e.Net), ChosenMicrotokens: int64(e.Chosen),
			MadeUs: int64(e.Made), LatestUs: int64(e.Latest), NettedUs: int64(e.Netted),
			Plan: uint64(e.Plan), UntilUs: int64(e.Until),
		})
	}
	return out
}

func fromWriteID(t usage.WriteID) *quoratev1.Ticket {
	return &quoratev1.Ticket{Series: t.Series, Number: t.Number}
}

// toRound decodes and validates the leader's half of a round.
func toRound(m *quoratev1.BookResponse) (*usage.Response, error) {
	var d decoder
	r := &usage.Response{
		Answers: d.answers(m.GetAnswers()), Tables: d.answers(m.GetTables()), Again: usage.Set(m.GetAgain()),
	}
	r.Taken = m.GetTaken()
	r.Kept = m.GetKept()
	r.Now = quota.Micros(m.GetNowUs())
	r.Lookups = d.answers(m.GetLookups())
	r.Unbooked = m.GetUnbooked()
	for _, s := range m.GetSeen() {
		r.Seen = append(r.Seen, usage.WriteIDSet{Series: s.GetSeries(), Bounds: s.GetBounds()})
	}
	for _, each := range m.GetDeferred() {
		r.Deferred = append(r.Deferred, usage.Deferred{ID: each.GetId(), Body: each.GetBody()})
	}
	for _, k := range m.GetWithheld() {
		r.Withheld = append(r.Withheld, quota.Key(k))
	}
	for _, k := range m.GetRefused() {
		r.Refused = append(r.Refused, quota.Key(k))
	}
	if d.err != nil {
		return nil, d.err
	}
	return r, nil
}

// decoder keeps the first error.
type decoder struct{ err error }

// within returns a number that must be in a range.
func (d *decoder) within(field string, have int64, least, maximum quota.Tokens) int64 {
	if have < int64(least) || have > int64(maximum) {
		d.err = cmp.Or(d.err,
			fmt.Errorf("%w: field %s: %d is outside %d…%d", protoconv.ErrMalformed, field, have, least, maximum))
	}
	return have
}

func (d *decoder) answers(all []*quoratev1.LineAnswer) (out []usage.Answer) {
	for _, m := range all {
		a := usage.Answer{
			Shard: int(d.within("shard", int64(m.GetShard()), 0, usage.Shards-1)), To: m.GetTo(), Last: m.GetLast(),
			Table: usage.Table{Defaults: d.allowances(m.GetDefaults()), Exceptions: d.allowances(m.GetExceptions())},
		}
		a.Replaces = m.GetReplaces()
		a.LastNumber = m.GetLastNumber()
		a.Standing = d.allowances(m.GetStanding())
		a.Mark.At = quota.Micros(d.within("mark.at_us", m.GetMark().GetAtUs(), 0, quota.MaxTokens))
		a.Mark.Classes = m.GetMark().GetClasses()
		for _, h := range m.GetHints() {
			a.Hints = append(a.Hints, usage.Hint{
				Key:   quota.Key(h.GetKey()),
				Used:  quota.Tokens(d.within("used_microtokens", h.GetUsedMicrotokens(), 0, quota.MaxTokens)),
				Lasts: quota.Micros(d.within("lasts_us", h.GetLastsUs(), 0, quota.MaxTokens)),
				Next:  quota.Micros(d.within("next_us", h.GetNextUs(), 0, quota.MaxTokens)),
				Terms: d.terms(h.GetTerms()),
				Held:  quota.Tokens(d.within("held_microtokens", h.GetHeldMicrotokens(), 0, quota.MaxTokens)),
			})
		}
		out = append(out, a)
	}
	return out
}

func (d *decoder) terms(m *quoratev1.HintTerms) usage.Terms {
	return usage.Terms{
		Own:     m.GetOwn(),
		Limit:   quota.Tokens(d.within("limit_microtokens", m.GetLimitMicrotokens(), 0, usage.MaxLimit)),
		Burst:   quota.Tokens(d.within("burst_microtokens", m.GetBurstMicrotokens(), 0, quota.MaxTokens)),
		Balance: quota.Tokens(d.within("balance_microtokens", m.GetBalanceMicrotokens(), 0, quota.MaxTokens)),
		Anchor:  rules.Date(m.GetAnchor()),
		Period: rules.Window{
			Start: quota.Micros(d.within("period_start_us", m.GetPeriodStartUs(), 0, quota.MaxTokens)),
			End:   quota.Micros(d.within("period_end_us", m.GetPeriodEndUs(), 0, quota.MaxTokens)),
		},
	}
}

func (d *decoder) allowances(all []*quoratev1.Allowance) (out []usage.Allowance) {
	for _, m := range all {
		out = append(out, usage.Allowance{
			Name:   string(m.GetName()),
			Tokens: quota.Tokens(d.within("microtokens", m.GetMicrotokens(), usage.None, quota.MaxTokens)),
		})
	}
	return out
}
