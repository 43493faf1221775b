package billing

import (
	"fmt"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// requests returns an amount as the service Customers has it. Every amount has a number of its own.
func requests(n quota.Tokens) float64 { return float64(n) / float64(quota.Token) }

// Timestamp returns a Unix time, nil for 0.
func Timestamp(unix quota.Micros) *timestamppb.Timestamp {
	if unix == 0 {
		return nil
	}
	return timestamppb.New(time.UnixMicro(int64(unix)))
}

// ownLimit returns the limit of a record, nil for none.
func ownLimit(n quota.Tokens) *uint32 {
	if n == budget.None {
		return nil
	}
	return new(uint32(n / quota.Token))
}

// absences has the regions that were away at the ends of periods.
type absences map[quota.Micros][]string

func absencesOf(all []budget.Absence) absences {
	at := absences{}
	for _, x := range all {
		at[x.At] = append(at[x.At], x.Region)
	}
	return at
}

// absencesFor returns the absences that concern one account.
func absencesFor(b *budget.Books, u budget.Usage) absences {
	at := absences{u.Window.Start: b.AbsentAt(u.Window.Start)}
	for _, p := range u.Customer.Closed {
		at[p.Start], at[p.End] = b.AbsentAt(p.Start), b.AbsentAt(p.End)
	}
	return at
}

func customerPeriod(p budget.Period, away absences) *quoratev1.CustomerPeriod {
	return &quoratev1.CustomerPeriod{
		Start: Timestamp(p.Start), End: Timestamp(p.End), Limit: requests(p.Limit), Charged: requests(p.Charged), FromBalance: requests(p.Paid),
		AwayAtStart: away[p.Start], AwayAtEnd: away[p.End],
	}
}

func customerMessage(u budget.Usage, away absences) *quoratev1.Customer {
	o := whose(u.Key)
	limit, left := inForce(u)
	m := &quoratev1.Customer{
		Id: string(u.Key), Domain: o.domain, Keys: o.keys, Budget: o.budget, Per: per(u.Counted),
		Balance: requests(u.Customer.Balance), Limit: requests(limit), Used: requests(u.Used), Left: requests(left),
	}
	if !u.Window.IsZero() {
		m.Period = customerPeriod(u.Period(), away)
	}
	if r := u.Customer.Record; r != nil {
		m.Version, m.OwnLimit, m.Anchor, m.NoEffect = r.Version, ownLimit(r.Limit), r.Anchor.String(), noEffect(u.Counted, r)
	}
	return m
}

// noEffect says why a record, or a part of it, does not count with a limit. The limit may be nil.
func noEffect(l *rules.Limit, r *budget.Record) string {
	switch {
	case l == nil:
		return "no rule counts this budget; the record is kept for a rule that comes back"
	case IsBan(l):
		return "the rule or a temporary limit allows 0, which no record raises"
	case r.Limit != budget.None && l.Prepaid():
		return "the budget is prepaid, so the own limit does not count"
	case r.Anchor != 0 && !l.TakesAnchor():
		return "the anchor does not count: " + needsAnchorRule
	}
	return ""
}

func customerEdit(e budget.Edit) *quoratev1.CustomerEdit {
	return &quoratev1.CustomerEdit{
		Time: Timestamp(e.At), Who: e.Who, Reason: e.Reason, OwnLimit: ownLimit(e.Limit), Anchor: e.Anchor.String(), TopUpId: e.ID, TopUp: requests(e.TopUp),
	}
}

// per says in which time a limit counts, like "month" or "2 weeks". It is empty for nil.
func per(l *rules.Limit) string {
	switch {
	case l == nil:
		return ""
	case l.Prepaid():
		return "prepaid"
	case l.Multiplier > 1:
		return fmt.Sprintf("%d %ss", l.Multiplier, l.Unit)
	}
	return l.Unit.String()
}

// IsBan reports whether a limit denies all requests, whatever a record says.
func IsBan(l *rules.Limit) bool { return l.IsFinal() && !l.Override }

// inForce returns the limit that a request meets, and what it can spend.
func inForce(u budget.Usage) (limit, left quota.Tokens) {
	if u.Counted == nil || IsBan(u.Counted) {
		return 0, 0
	}
	return u.Limit, u.Left()
}
