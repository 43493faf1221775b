package fsm

import (
	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

func fromCommand(p budget.Command) *ledgerv1.Post {
	key := func(k quota.Key) []byte { return []byte(k) }
	return &ledgerv1.Post{
		Turn: uint64(p.Turn), Restored: p.Restored, Erase: fromErase(p.Erase), Gaps: each(p.Gaps, fromGap),
		NowUs: int64(p.Now), Windows: each(p.Windows, fromWindow), Accounts: each(p.Accounts, fromBudgetAccount),
		Forgive: each(p.Forgive, key), Close: each(p.Close, key), Region: p.Region, Bookings: each(p.Bookings, fromBooking),
		Absences: each(p.Absences, fromAbsence), Forget: each(p.Forget, key), Amendment: fromAmendment(p.Amendment), Delivered: p.Delivered,
		Done: each(p.Done, fromSpan), Handed: each(p.Handed, fromBooking),
		Deferred: each(p.Deferred, fromDeferred), Settled: p.Settled, Moves: each(p.Moves, fromMove),
		Copies: each(p.Copies, fromWriteCopy), Released: each(p.Released, fromWriteID),
		Tombstones: each(p.Tombstones, fromTombstone), AgentTimeUs: int64(p.AgentTime),
		Positions: each(p.Positions, fromPosition), Events: each(p.Events, fromEvent), Expire: uint64(p.Expire),
		Awaited: p.Awaited,
	}
}

// toCommand checks nothing: the books refuse a command that no planner makes.
func toCommand(m *ledgerv1.Post) budget.Command {
	key := func(k []byte) quota.Key { return quota.Key(k) }
	return budget.Command{
		Turn: usage.Set(m.GetTurn()), Restored: m.GetRestored(), Erase: toErase(m.GetErase()),
		Now: quota.Micros(m.GetNowUs()), Windows: each(m.GetWindows(), toWindow), Accounts: each(m.GetAccounts(), toBudgetAccount),
		Forgive: each(m.GetForgive(), key), Close: each(m.GetClose(), key), Region: m.GetRegion(), Bookings: each(m.GetBookings(), toBooking),
		Absences: each(m.GetAbsences(), toAbsence), Forget: each(m.GetForget(), key), Amendment: toAmendment(m.GetAmendment()), Delivered: m.GetDelivered(),
		Done: each(m.GetDone(), toSpan), Handed: each(m.GetHanded(), toBooking),
		Deferred: each(m.GetDeferred(), toDeferred), Settled: m.GetSettled(), Moves: each(m.GetMoves(), toMove),
		Gaps: each(m.GetGaps(), toGap), Copies: each(m.GetCopies(), toWriteCopy), Released: each(m.GetReleased(), toWriteID),
		Tombstones: each(m.GetTombstones(), toTombstone), AgentTime: quota.Micros(m.GetAgentTimeUs()),
		Positions: each(m.GetPositions(), toPosition), Events: each(m.GetEvents(), toEvent),
		Expire: usage.Set(m.GetExpire()), Awaited: m.GetAwaited(),
	}
}

func fromPosition(p budget.Position) *ledgerv1.LinePosition {
	return &ledgerv1.LinePosition{Region: p.Region, Shard: uint32(p.Shard), Last: p.Last, Number: p.Number}
}

func toPosition(m *ledgerv1.LinePosition) budget.Position {
	return budget.Position{Region: m.GetRegion(), Shard: int(m.GetShard()), Last: m.GetLast(), Number: m.GetNumber()}
}

func fromBooking(b budget.Booking) *ledgerv1.Booking {
	return &ledgerv1.Booking{
		Shard: uint32(b.Shard), Id: b.ID, Prev: b.Prev, PrevNumber: b.PrevNumber, First: b.First,
		Entries: each(b.Entries, fromCharge), Denied: each(b.Denied, fromCharge), StaysStale: b.StaysStale,
		Tickets: each(b.WriteIDs, fromWriteIDSet), Recovered: each(b.Recovered, fromWriteIDSet),
		Defaults: each(b.Wishes.Defaults, fromAllowance), Exceptions: each(b.Wishes.Exceptions, fromAllowance),
	}
}

func toBooking(m *ledgerv1.Booking) budget.Booking {
	return budget.Booking{
		Shard: int(m.GetShard()), ID: m.GetId(), Prev: m.GetPrev(), PrevNumber: m.GetPrevNumber(), First: m.GetFirst(),
		Entries: each(m.GetEntries(), toCharge), Denied: each(m.GetDenied(), toCharge), StaysStale: m.GetStaysStale(),
		WriteIDs: each(m.GetTickets(), toWriteIDSet), Recovered: each(m.GetRecovered(), toWriteIDSet),
		Wishes: usage.Table{Defaults: each(m.GetDefaults(), toAllowance), Exceptions: each(m.GetExceptions(), toAllowance)},
	}
}

func fromCharge(e usage.Entry) *ledgerv1.Charge {
	return &ledgerv1.Charge{
		Key: []byte(e.Key), Net: int64(e.Net), Chosen: int64(e.Chosen), MadeUs: int64(e.Made), LatestUs: int64(e.Latest),
		NettedUs: int64(e.Netted), Plan: uint64(e.Plan), UntilUs: int64(e.Until),
	}
}

func toCharge(m *ledgerv1.Charge) usage.Entry {
	return usage.Entry{
		Key: quota.Key(m.GetKey()), Net: quota.Tokens(m.GetNet()), Chosen: quota.Tokens(m.GetChosen()),
		Made: quota.Micros(m.GetMadeUs()), Latest: quota.Micros(m.GetLatestUs()), Netted: quota.Micros(m.GetNettedUs()),
		Plan: rules.PlanID(m.GetPlan()), Until: quota.Micros(m.GetUntilUs()),
	}
}

func fromDeferred(d usage.Deferred) *ledgerv1.Deferred {
	return &ledgerv1.Deferred{Id: d.ID, Body: d.Body}
}

func toDeferred(m *ledgerv1.Deferred) usage.Deferred {
	return usage.Deferred{ID: m.GetId(), Body: m.GetBody()}
}

func fromAllowance(a usage.Allowance) *ledgerv1.Allowance {
	return &ledgerv1.Allowance{Name: []byte(a.Name), Tokens: int64(a.Tokens)}
}

func toAllowance(m *ledgerv1.Allowance) usage.Allowance {
	return usage.Allowance{Name: string(m.GetName()), Tokens: quota.Tokens(m.GetTokens())}
}

func fromWindow(w budget.Window) *ledgerv1.CalendarWindow {
	return &ledgerv1.CalendarWindow{
		Calendar: string(w.Calendar), StartUs: int64(w.Start), EndUs: int64(w.End), EarlierUs: int64(w.Earlier),
	}
}

func toWindow(m *ledgerv1.CalendarWindow) budget.Window {
	return budget.Window{
		Calendar: rules.Calendar(m.GetCalendar()),
		Window:   rules.Window{Start: quota.Micros(m.GetStartUs()), End: quota.Micros(m.GetEndUs())},
		Earlier:  quota.Micros(m.GetEarlierUs()),
	}
}

func fromBudgetAccount(a budget.Account) *ledgerv1.BudgetAccount {
	m := &ledgerv1.BudgetAccount{Key: []byte(a.Key), Chosen: int64(a.Chosen), Used: int64(a.Used), AtUs: int64(a.At), Customer: fromCustomer(a.Customer)}
	m.Behind = a.Behind
	m.LowestPlan = int64(a.LowestPlan)
	if a.Running != (budget.Running{}) {
		m.Running = fromPeriod(a.Running.Period)
		m.Calendar = a.Running.Calendar
	}
	m.Slots = fromSlots(a.Slots)
	m.ChosenAtUs = int64(a.ChosenAt)
	m.Timeline = each(a.Timeline, fromStretch)
	m.Statement = fromStatement(a.Statement)
	m.Holds = each(a.Holds, fromHold)
	if a.Inherited != nil {
		m.Inherited = fromAnchor(*a.Inherited)
	}
	return m
}

func fromSlots(slots []budget.Slot) (all []*ledgerv1.Slot) {
	var at quota.Micros
	for _, s := range slots {
		all = append(all, &ledgerv1.Slot{AfterUs: int64(s.At - at), Tokens: int64(s.Tokens)})
		at = s.At
	}
	return all
}

func toBudgetAccount(m *ledgerv1.BudgetAccount) budget.Account {
	a := budget.Account{Key: quota.Key(m.GetKey()), Chosen: quota.Tokens(m.GetChosen()), Used: quota.Tokens(m.GetUsed()), At: quota.Micros(m.GetAtUs())}
	a.Customer = toCustomer(m.GetCustomer())
	a.Behind = m.GetBehind()
	a.LowestPlan = quota.Tokens(m.GetLowestPlan())
	a.Running = budget.Running{Period: toPeriod(m.GetRunning()), Calendar: m.GetCalendar()}
	a.Slots = toSlots(m.GetSlots())
	a.ChosenAt = quota.Micros(m.GetChosenAtUs())
	a.Timeline = each(m.GetTimeline(), toStretch)
	a.Statement = toStatement(m.GetStatement())
	a.Holds = each(m.GetHolds(), toHold)
	if m.GetInherited() != nil {
		a.Inherited = new(toAnchor(m.GetInherited()))
	}
	return a
}

func toSlots(slots []*ledgerv1.Slot) (all []budget.Slot) {
	var at quota.Micros
	for _, s := range slots {
		at += quota.Micros(s.GetAfterUs())
		all = append(all, budget.Slot{At: at, Tokens: quota.Tokens(s.GetTokens())})
	}
	return all
}

func fromStretch(s budget.Stretch) *ledgerv1.Stretch {
	return &ledgerv1.Stretch{FromUs: int64(s.From), LastsUs: int64(s.To - s.From), Net: int64(s.Net)}
}

func toStretch(m *ledgerv1.Stretch) budget.Stretch {
	from := quota.Micros(m.GetFromUs())
	return budget.Stretch{From: from, To: from + quota.Micros(m.GetLastsUs()), Net: quota.Tokens(m.GetNet())}
}

// each converts a list. An empty one becomes nil.
func each[A, B any](in []A, convert func(A) B) []B {
	if len(in) == 0 {
		return nil
	}
	out := make([]B, len(in))
	for i, a := range in {
		out[i] = convert(a)
	}
	return out
}
