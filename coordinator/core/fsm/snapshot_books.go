package fsm

import (
	"iter"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	ledgerv1 "github.com/quorate/quorate/proto/ledger/v1"
)

const (
	// partBytes is about the size of one record of the books. So none comes near maxFrame, and only one is in memory.
	partBytes = 256 << 10
	// numberBytes is about what a record needs for the numbers of an account, a slot or an allowance.
	numberBytes = 32
)

// writeBooks writes the books in parts, and nothing for nil.
func writeBooks(out *frameWriter, s *budget.State) error {
	return writeBooksFrom(out, s, func(yield func([]budget.Account, []budget.Line) bool) { yield(s.Accounts, s.Lines) })
}

// writeBooksFrom is writeBooks with other accounts and lines than those of s. Readers take them in any order.
func writeBooksFrom(out *frameWriter, s *budget.State, shards iter.Seq2[[]budget.Account, []budget.Line]) error {
	if s == nil {
		return nil
	}
	w := booksWriter{out: out, part: &ledgerv1.Books{
		NowUs: int64(s.Now), Windows: each(s.Windows, fromWindow), Absences: each(s.Absences, fromAbsence),
		Gone: s.Queue.Gone, Delivered: s.Queue.Delivered, Dropped: s.Queue.Dropped,
		EditedUs: int64(s.Edited), LostFromUs: int64(s.Lost.Start), LostUntilUs: int64(s.Lost.End),
		EarlierGaps: each(s.EarlierGaps, fromGap),
		Moves:       each(s.Moves, fromMove), Handovers: s.Handovers, Erased: s.Erased, Lag: fromLag(s.Lag),
	}}
	for accounts, lines := range shards {
		for _, a := range accounts {
			w.makeRoom(len(a.Key) + numberBytes*(1+len(a.Slots)+len(a.Timeline)) + a.Customer.Bytes())
			w.part.Accounts = append(w.part.Accounts, fromBudgetAccount(a))
		}
		for i := range lines {
			w.line(&lines[i])
		}
	}
	for _, e := range s.Queue.Events {
		w.makeRoom(len(e.Key) + 2*numberBytes)
		w.part.Events = append(w.part.Events, fromEvent(e))
	}
	w.done(s.Queue.Done)
	w.erasures(s.Erasures)
	for shard, log := range s.Retired {
		w.retired(shard, log)
	}
	for _, f := range s.FormerLimits {
		w.makeRoom(len(f.Rule) + numberBytes)
		w.part.FormerLimits = append(w.part.FormerLimits, fromFormerLimit(f))
	}
	for _, d := range s.Deferred {
		w.makeRoom(len(d.Body) + len(d.Region) + numberBytes)
		m := fromDeferred(d.Deferred)
		m.Region = d.Region
		m.AtUs = int64(d.At)
		w.part.Deferred = append(w.part.Deferred, m)
	}
	for i := range s.WriteIDs {
		w.writeIDs(&s.WriteIDs[i])
	}
	w.flush()
	return w.err
}

// booksWriter fills one part after the other. After an error it writes no more.
type booksWriter struct {
	out   *frameWriter
	part  *ledgerv1.Books
	bytes int
	err   error
}

// makeRoom is called before something is added to the part. It reports whether it has begun a new one.
func (w *booksWriter) makeRoom(bytes int) (begun bool) {
	if begun = w.bytes >= partBytes; begun {
		w.flush()
	}
	w.bytes += bytes
	return begun
}

func (w *booksWriter) flush() {
	if w.err == nil {
		w.err = w.out.write(&ledgerv1.Record{Kind: &ledgerv1.Record_Books{Books: w.part}})
	}
	w.part, w.bytes = &ledgerv1.Books{NowUs: w.part.GetNowUs()}, 0
}

// line adds a line. If the part is full, the line goes on in the next one.
func (w *booksWriter) line(l *budget.Line) {
	begin := func() [4]*[]*ledgerv1.Allowance {
		m := &ledgerv1.Line{Region: l.Region, Shard: uint32(l.Shard), Last: l.Last, AtUs: int64(l.At), Stale: l.Stale}
		m.ErasureTold = l.Erasure.Told
		m.ErasureConfirmed = l.Erasure.Confirmed
		m.KeptUntilUs = int64(l.KeptUntil)
		m.Owes = l.Owes
		m.RetiredConfirmed = l.Retired.Confirmed
		m.RetiredTold = l.Retired.Told
		m.Resync = l.Retired.Resync
		m.Number = l.Number
		m.HasForeignTable = l.HasForeignTable
		w.part.Lines = append(w.part.Lines, m)
		return storedLists(m)
	}
	w.makeRoom(len(l.Region) + numberBytes)
	to := begin()
	for i, list := range lists(l) {
		for _, a := range *list {
			if w.makeRoom(len(a.Name) + numberBytes) {
				to = begin()
			}
			*to[i] = append(*to[i], fromAllowance(a))
		}
	}
	for _, k := range l.Overgranted {
		if w.makeRoom(len(k) + numberBytes) {
			begin()
		}
		m := w.part.Lines[len(w.part.Lines)-1]
		m.Overgranted = append(m.Overgranted, []byte(k))
	}
}

// lists and storedLists return the lists of a line, in the same order.
func lists(l *budget.Line) [4]*[]usage.Allowance {
	return [...]*[]usage.Allowance{&l.Now.Defaults, &l.Now.Exceptions, &l.Before.Defaults, &l.Before.Exceptions}
}

func storedLists(m *ledgerv1.Line) [4]*[]*ledgerv1.Allowance {
	return [...]*[]*ledgerv1.Allowance{&m.Defaults, &m.Exceptions, &m.DefaultsBefore, &m.ExceptionsBefore}
}

// addBooks adds a part to the books that are being read, which are nil before the first one.
func addBooks(s *budget.State, part *ledgerv1.Books) *budget.State {
	if s == nil {
		s = &budget.State{Now: quota.Micros(part.GetNowUs())}
		s.Queue = budget.Queue{Gone: part.GetGone(), Delivered: part.GetDelivered(), Dropped: part.GetDropped()}
		s.Edited = quota.Micros(part.GetEditedUs())
		s.Lost = rules.Window{Start: quota.Micros(part.GetLostFromUs()), End: quota.Micros(part.GetLostUntilUs())}
		s.EarlierGaps = each(part.GetEarlierGaps(), toGap)
		s.Moves = each(part.GetMoves(), toMove)
		s.Handovers = part.GetHandovers()
		s.Erased = part.GetErased()
		s.Lag = toLag(part.GetLag())
	}
	addRetired(s, part.GetRetired())
	s.WriteIDs = addWriteIDs(s.WriteIDs, part.GetTickets())
	s.Erasures = addErasures(s.Erasures, part.GetErasures())
	for _, m := range part.GetDeferred() {
		kept := budget.KeptDeferred{Deferred: toDeferred(m), Region: m.GetRegion(), At: quota.Micros(m.GetAtUs())}
		s.Deferred = append(s.Deferred, kept)
	}
	s.FormerLimits = append(s.FormerLimits, each(part.GetFormerLimits(), toFormerLimit)...)
	s.Absences = append(s.Absences, each(part.GetAbsences(), toAbsence)...)
	s.Queue.Events = append(s.Queue.Events, each(part.GetEvents(), toEvent)...)
	s.Queue.Done = append(s.Queue.Done, each(part.GetDone(), toSpan)...)
	s.Windows = append(s.Windows, each(part.GetWindows(), toWindow)...)
	s.Accounts = append(s.Accounts, each(part.GetAccounts(), toBudgetAccount)...)
	for _, m := range part.GetLines() {
		l := budget.Line{Region: m.GetRegion(), Shard: int(m.GetShard()), Last: m.GetLast(), At: quota.Micros(m.GetAtUs())}
		l.Stale = m.GetStale()
		l.Erasure = budget.ErasureProgress{Told: m.GetErasureTold(), Confirmed: m.GetErasureConfirmed()}
		l.KeptUntil = quota.Micros(m.GetKeptUntilUs())
		l.Owes = m.GetOwes()
		l.Retired.Confirmed = m.GetRetiredConfirmed()
		l.Retired.Told = m.GetRetiredTold()
		l.Retired.Resync = m.GetResync()
		l.Number = m.GetNumber()
		l.HasForeignTable = m.GetHasForeignTable()
		if n := len(s.Lines); n == 0 || s.Lines[n-1].Region != l.Region || s.Lines[n-1].Shard != l.Shard {
			s.Lines = append(s.Lines, l)
		}
		from := storedLists(m)
		line := &s.Lines[len(s.Lines)-1]
		for i, to := range lists(line) {
			*to = append(*to, each(*from[i], toAllowance)...)
		}
		for _, k := range m.GetOvergranted() {
			line.Overgranted = append(line.Overgranted, quota.Key(k))
		}
	}
	return s
}

func fromLag(lag budget.Lag) *ledgerv1.Lag {
	if lag.Shards == 0 {
		return nil
	}
	source := func(s quota.Source) *ledgerv1.FormerSource { return &ledgerv1.FormerSource{Name: s.Name, Text: s.Text} }
	return &ledgerv1.Lag{Shards: uint64(lag.Shards), Former: each(lag.Former, source), Moves: lag.Moves}
}

func toLag(m *ledgerv1.Lag) budget.Lag {
	source := func(s *ledgerv1.FormerSource) quota.Source { return quota.Source{Name: s.GetName(), Text: s.GetText()} }
	return budget.Lag{Shards: usage.Set(m.GetShards()), Former: each(m.GetFormer(), source), Moves: m.GetMoves()}
}

func fromGap(g rules.Window) *ledgerv1.Gap {
	return &ledgerv1.Gap{StartUs: int64(g.Start), EndUs: int64(g.End)}
}

func toGap(m *ledgerv1.Gap) rules.Window {
	return rules.Window{Start: quota.Micros(m.GetStartUs()), End: quota.Micros(m.GetEndUs())}
}

func fromFormerLimit(f budget.FormerLimit) *ledgerv1.FormerLimit {
	return &ledgerv1.FormerLimit{
		Rule: []byte(f.Rule), Customer: f.Customer, Limit: int64(f.Limit), Version: f.Version, UntilUs: int64(f.Until),
	}
}

func toFormerLimit(m *ledgerv1.FormerLimit) budget.FormerLimit {
	return budget.FormerLimit{
		Rule: string(m.GetRule()), Customer: m.GetCustomer(), Limit: quota.Tokens(m.GetLimit()), Version: m.GetVersion(),
		Until: quota.Micros(m.GetUntilUs()),
	}
}
