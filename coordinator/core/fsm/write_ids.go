package fsm

import (
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

func fromWriteID(t usage.WriteID) *ledgerv1.Ticket {
	return &ledgerv1.Ticket{Series: t.Series, Number: t.Number}
}

func toWriteID(m *ledgerv1.Ticket) usage.WriteID {
	return usage.WriteID{Series: m.GetSeries(), Number: m.GetNumber()}
}

func fromWriteIDSet(s usage.WriteIDSet) *ledgerv1.TicketSet {
	return &ledgerv1.TicketSet{Series: s.Series, Bounds: s.Bounds}
}

func toWriteIDSet(m *ledgerv1.TicketSet) usage.WriteIDSet {
	return usage.WriteIDSet{Series: m.GetSeries(), Bounds: m.GetBounds()}
}

func fromWriteCopy(c usage.WriteCopy) *ledgerv1.TicketCopy {
	return &ledgerv1.TicketCopy{
		Ticket: fromWriteID(c.WriteID), Shard: uint32(c.Shard), Entries: each(c.Entries, fromCharge),
		Reverses: c.Reverses, AgeUs: int64(c.Age),
	}
}

func toWriteCopy(m *ledgerv1.TicketCopy) usage.WriteCopy {
	return usage.WriteCopy{
		WriteID: toWriteID(m.GetTicket()), Shard: int(m.GetShard()), Entries: each(m.GetEntries(), toCharge),
		Reverses: m.GetReverses(), Age: quota.Micros(m.GetAgeUs()),
	}
}

// writeIDs adds the write IDs of a region to a snapshot. If the part is full, they go on in the next one.
func (w *booksWriter) writeIDs(r *budget.RegionWriteIDs) {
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
		m.Seen = append(m.Seen, &ledgerv1.SeenTickets{Set: fromWriteIDSet(s.WriteIDSet), AtUs: int64(s.At)})
	}
	for _, c := range r.Parked {
		bytes := numberBytes
		for _, e := range c.Entries {
			bytes += len(e.Key) + 2*numberBytes
		}
		makeRoom(bytes)
		parked := &ledgerv1.ParkedCopy{Copy: fromWriteCopy(c.WriteCopy), AtUs: int64(c.At), Waited: c.Waited}
		m.Parked = append(m.Parked, parked)
	}
}

// addWriteIDs adds those of a part to the write IDs that are being read from a snapshot.
func addWriteIDs(all []budget.RegionWriteIDs, part []*ledgerv1.RegionTickets) []budget.RegionWriteIDs {
	for _, m := range part {
		if len(all) == 0 || all[len(all)-1].Region != m.GetRegion() {
			all = append(all, budget.RegionWriteIDs{Region: m.GetRegion(), Horizon: quota.Micros(m.GetHorizonUs())})
		}
		r := &all[len(all)-1]
		for _, s := range m.GetSeen() {
			r.Seen = append(r.Seen, budget.SeenWriteIDs{WriteIDSet: toWriteIDSet(s.GetSet()), At: quota.Micros(s.GetAtUs())})
		}
		for _, c := range m.GetParked() {
			r.Parked = append(r.Parked, budget.ParkedCopy{
				WriteCopy: toWriteCopy(c.GetCopy()), At: quota.Micros(c.GetAtUs()), Waited: c.GetWaited(),
			})
		}
	}
	return all
}
