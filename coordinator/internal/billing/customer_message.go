package billing

import (
	"cmp"
	"fmt"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// requests converts tokens to the API's unit, requests. Distinct amounts map to distinct values.
func requests(n quota.Tokens) float64 { return float64(n) / float64(quota.Token) }

// Timestamp converts a Unix time to a protobuf timestamp. It returns nil for 0.
func Timestamp(unix quota.Micros) *timestamppb.Timestamp {
	if unix == 0 {
		return nil
	}
	return timestamppb.New(time.UnixMicro(int64(unix)))
}

// customLimit converts a record's limit for the API. It returns nil if there is none.
func customLimit(n quota.Tokens) *uint32 {
	if n == usage.None {
		return nil
	}
	return new(uint32(n / quota.Token))
}

func customerMessage(u budget.Usage, absences budget.Absences) *quoratev1.Customer {
	account := decodeKey(u.Key)
	limit, left := effectiveLimit(u)
	m := &quoratev1.Customer{
		Id: string(u.Key), Domain: account.domain, Keys: account.keys, Budget: account.budget, Per: periodName(u.Counted),
		Balance: requests(u.Customer.Balance), Limit: requests(limit), Used: u.TotalUsed().Float(), Left: requests(left),
		Held: requests(u.Held), ServesOverage: u.ServesOverage, TemporaryLimit: isLimitTemporary(u),
	}
	m.Meter = u.Counted != nil && u.Counted.IsMeter()
	if !u.Window.IsZero() {
		m.Period = customerPeriod(u.Period(), &u.Customer, absences)
	}
	if r := u.Customer.Record; r != nil {
		m.Version = r.Version
		m.OwnLimit = customLimit(r.Limit)
		m.Anchor = r.Anchored().String()
		m.NoEffect = noEffect(limitOfRequests(u), r)
	}
	if m.GetAnchor() == "" {
		m.InheritedAnchor = u.Anchor.String()
	}
	return m
}

// limitOfRequests returns the limit of the rules that the customer's requests get, or nil. Under a counter, Counted is
// the smallest plan, which need not be theirs.
func limitOfRequests(u budget.Usage) *rules.Limit {
	if u.Counted == nil {
		return nil
	}
	return cmp.Or(u.PlanLimit, u.Counted)
}

// isLimitTemporary reports whether the limit in effect is a temporary one.
func isLimitTemporary(u budget.Usage) bool {
	l := limitOfRequests(u)
	return l != nil && l.IsTemporary() && (IsBan(l) || !u.HasOwnLimit())
}

// noEffect explains why all or part of r has no effect under l, or returns "". l may be nil.
func noEffect(l *rules.Limit, r *budget.Record) string {
	switch {
	case l == nil:
		return "no rule counts this budget; the record is kept in case the rule is restored"
	case IsBan(l):
		return "a temporary limit allows 0, which a record cannot override"
	case r.Limit != usage.None && l.Prepaid():
		return "the budget is prepaid, so the custom limit has no effect"
	case r.Limit != usage.None && l.IsMeter():
		return "the budget is a meter, so the custom limit denies nothing"
	case r.Anchor != 0 && !l.TakesAnchor():
		return "the anchor has no effect: " + needsAnchorRule
	}
	return ""
}

func customerEdit(e budget.Edit) *quoratev1.CustomerEdit {
	return &quoratev1.CustomerEdit{
		Time: Timestamp(e.At), Who: e.Who, Reason: e.Reason, OwnLimit: customLimit(e.Limit),
		Anchor:  rules.Anchor{Date: e.Anchor, Time: e.AnchorTime}.String(),
		TopUpId: e.ID, TopUp: requests(e.TopUp), RenewalId: e.Renewal, Plan: e.Plan,
	}
}

// periodName formats a limit's period, like "month" or "2 weeks". It returns "" for nil.
func periodName(l *rules.Limit) string {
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

// IsBan reports whether a limit denies all requests, regardless of the customer's record.
func IsBan(l *rules.Limit) bool { return l.IsFinal() && !l.Override }

// effectiveLimit returns the limit that applies to a request, and the remaining quota.
func effectiveLimit(u budget.Usage) (limit, left quota.Tokens) {
	if u.Counted == nil || IsBan(limitOfRequests(u)) {
		return 0, 0
	}
	return u.Limit, u.Left()
}
