package fsm

import (
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

func fromTicket(t usage.Ticket) *ledgerv1.Ticket {
	return &ledgerv1.Ticket{Series: t.Series, Number: t.Number}
}

func toTicket(m *ledgerv1.Ticket) usage.Ticket {
	return usage.Ticket{Series: m.GetSeries(), Number: m.GetNumber()}
}

func fromTicketSet(s usage.TicketSet) *ledgerv1.TicketSet {
	return &ledgerv1.TicketSet{Series: s.Series, Bounds: s.Bounds}
}

func toTicketSet(m *ledgerv1.TicketSet) usage.TicketSet {
	return usage.TicketSet{Series: m.GetSeries(), Bounds: m.GetBounds()}
}

func fromTicketCopy(c usage.TicketCopy) *ledgerv1.TicketCopy {
	return &ledgerv1.TicketCopy{
		Ticket: fromTicket(c.Ticket), Shard: uint32(c.Shard), Entries: each(c.Entries, fromCharge),
		Reverses: c.Reverses, AgeUs: int64(c.Age),
	}
}

func toTicketCopy(m *ledgerv1.TicketCopy) usage.TicketCopy {
	return usage.TicketCopy{
		Ticket: toTicket(m.GetTicket()), Shard: int(m.GetShard()), Entries: each(m.GetEntries(), toCharge),
		Reverses: m.GetReverses(), Age: quota.Micros(m.GetAgeUs()),
	}
}

// tickets adds the tickets of a region to a snapshot. If the part is full, they go on in the next one.
func (w *booksWriter) tickets(r *budget.RegionTickets) {
	var m *ledgerv1.RegionTickets
	makeRoom := func(bytes int) {
		if w.makeRoom(bytes) || m == nil {
			m = &ledgerv1.RegionTickets{Region: r.Region, HorizonUs: int64(r.Horizon)}
			w.part.Tickets = append(w.part.Tickets, m)
		}
	}
	makeRoom(len(r.Region) + numberBytes)
	for _, s := range r.Seen {
		makeRoom(numberBytes + 4*len(s.Bounds))
		m.Seen = append(m.Seen, &ledgerv1.SeenTickets{Set: fromTicketSet(s.TicketSet), AtUs: int64(s.At)})
	}
	for _, c := range r.Parked {
		bytes := numberBytes
		for _, e := range c.Entries {
			bytes += len(e.Key) + 2*numberBytes
		}
		makeRoom(bytes)
		parked := &ledgerv1.ParkedCopy{Copy: fromTicketCopy(c.TicketCopy), AtUs: int64(c.At), Waited: c.Waited}
		m.Parked = append(m.Parked, parked)
	}
}

// addTickets adds those of a part to the tickets that are being read from a snapshot.
func addTickets(all []budget.RegionTickets, part []*ledgerv1.RegionTickets) []budget.RegionTickets {
	for _, m := range part {
		if len(all) == 0 || all[len(all)-1].Region != m.GetRegion() {
			all = append(all, budget.RegionTickets{Region: m.GetRegion(), Horizon: quota.Micros(m.GetHorizonUs())})
		}
		r := &all[len(all)-1]
		for _, s := range m.GetSeen() {
			r.Seen = append(r.Seen, budget.SeenTickets{TicketSet: toTicketSet(s.GetSet()), At: quota.Micros(s.GetAtUs())})
		}
		for _, c := range m.GetParked() {
			r.Parked = append(r.Parked, budget.ParkedCopy{
				TicketCopy: toTicketCopy(c.GetCopy()), At: quota.Micros(c.GetAtUs()), Waited: c.GetWaited(),
			})
		}
	}
	return all
}
