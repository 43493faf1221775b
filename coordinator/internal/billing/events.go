package billing

import (
	"context"
	"strconv"
	"strings"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const eventPrefix = "evt_"

func eventID(id uint64) string { return eventPrefix + strconv.FormatUint(id, 10) }

// EventMessage returns an event as ListEvents answers it, and as a webhook sends it. It depends on nothing but the event.
func EventMessage(e budget.Event) *quoratev1.CustomerEvent {
	o, p := whose(e.Key), e.Period
	m := &quoratev1.CustomerEvent{
		Type: "threshold.reached", Id: eventID(e.ID), Time: Timestamp(quota.Micros(e.ID)), Domain: o.domain, Keys: o.keys, Budget: o.budget,
		Threshold: e.Percent, PeriodStart: Timestamp(p.Start), PeriodEnd: Timestamp(p.End),
		Limit: requests(p.Limit), Charged: requests(p.Charged), FromBalance: requests(p.Paid), Balance: requests(e.Balance),
	}
	if e.Percent == 0 {
		m.Type = "period.ended"
	}
	return m
}

// ListEvents is that of quoratev1.CustomersServer.
func (s *Service) ListEvents(ctx context.Context, req *quoratev1.ListEventsRequest) (*quoratev1.ListEventsResponse, error) {
	c, err := s.config()
	if err != nil {
		return nil, s.confirm(ctx, err)
	}
	var q budget.Queue
	if err := s.leader.Read(ctx, func(v View) { q = v.Ledger.Books().Queue() }); err != nil {
		return nil, err
	}
	resp, err := pageOfEvents(q, req)
	if err == nil && req.GetDomain() != "" && len(resp.GetEvents()) == 0 { // events outlive their domain
		err = knowsDomain(c.Rules(), req.GetDomain())
	}
	return resp, err
}

func pageOfEvents(q budget.Queue, req *quoratev1.ListEventsRequest) (*quoratev1.ListEventsResponse, error) {
	after, err := parseCursor(req.GetAfter(), q)
	if err != nil {
		return nil, err
	}
	resp := &quoratev1.ListEventsResponse{Missed: after < q.Gone}
	after = max(after, q.Gone)
	ours, most, room := inDomain(req.GetDomain()), pageSize(req.GetPageSize()), pageBytes
	for _, e := range q.After(after) {
		if resp.More = len(resp.GetEvents()) == most || room < 0; resp.GetMore() {
			break
		}
		if after = e.ID; req.GetDomain() == "" || ours(budget.Usage{Key: e.Key}) {
			resp.Events, room = append(resp.Events, EventMessage(e)), room-rowBytes(e.Key)
		}
	}
	resp.NextCursor = eventID(after)
	return resp, nil
}

// parseCursor returns the id after which events are wanted.
func parseCursor(text string, q budget.Queue) (uint64, error) {
	switch text {
	case "":
		return q.Gone, nil
	case "now":
		return q.Last(), nil
	}
	digits, prefixed := strings.CutPrefix(text, eventPrefix)
	id, err := strconv.ParseUint(digits, 10, 64)
	const tomorrow = 24 * 3600 * quota.Second // an id is a time, and a cursor of the future would hide all events
	if !prefixed || err != nil || id > max(q.Last(), uint64(unixTime()+tomorrow)) {
		return 0, wrongf("%.40q is no cursor: give the next_cursor of an answer, the id of an event, `now`, or none for the oldest event", text)
	}
	return id, nil
}
