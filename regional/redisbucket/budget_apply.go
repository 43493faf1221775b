package redisbucket

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/quorate/quorate/coordinator/budget"
	"github.com/quorate/quorate/coordinator/quota"
)

// partItems is how many allowances, hints or entries one call takes. Each has up to four words, and some hosted
// services refuse a command of 4,000.
const partItems = 900

// Apply implements budget.Store. Of a long answer, all parts but the last one go ahead, in a round trip of their own.
func (b *budgetStore) Apply(ctx context.Context, answers []budget.Answer) error {
	var ahead, last []lineCall
	for _, a := range answers {
		for itemsOf(&a) > partItems {
			ahead = append(ahead, b.applyCall(cutPart(&a), false))
		}
		last = append(last, b.applyCall(&a, true))
	}
	if err := b.sendAnswers(ctx, ahead); err != nil {
		return err
	}
	return b.sendAnswers(ctx, last)
}

func itemsOf(a *budget.Answer) int {
	return len(a.Table.Defaults) + len(a.Table.Exceptions) + len(a.Hints)
}

// cutPart takes partItems items from an answer, and returns them.
func cutPart(a *budget.Answer) *budget.Answer {
	part := &budget.Answer{Shard: a.Shard, To: a.To, Last: a.Last}
	part.Table.Exceptions = cutFirst(&a.Table.Exceptions, partItems)
	part.Table.Defaults = cutFirst(&a.Table.Defaults, partItems-itemsOf(part))
	part.Hints = cutFirst(&a.Hints, partItems-itemsOf(part))
	return part
}

// cutFirst takes up to n items from the beginning of a list.
func cutFirst[T any](list *[]T, n int) []T {
	first := (*list)[:min(n, len(*list))]
	*list = (*list)[len(first):]
	return first
}

// Codes of budget_apply.lua.
const (
	lineLost int64 = 1 + iota
	exceptionsLost
)

func (b *budgetStore) sendAnswers(ctx context.Context, calls []lineCall) error {
	err := b.send(ctx, b.s.scripts.budgetApply, lengthy, calls)
	for _, c := range calls {
		switch {
		case len(c.reply) != 1:
		case c.reply[0] == lineLost:
			b.noteLostLine(c.shard)
		case c.reply[0] == exceptionsLost:
			b.noteLostExceptions(c.shard)
		}
	}
	return err
}

// applyCall returns the call for an answer, or for a part of one. ends says that no part follows.
func (b *budgetStore) applyCall(a *budget.Answer, ends bool) lineCall {
	var defaults, exceptions, ending []any
	for _, d := range a.Table.Defaults {
		defaults = append(defaults, defaultPrefix+d.Name, exact(d.Tokens)) // None is 0: no script may delete a field
	}
	for _, e := range a.Table.Exceptions {
		if e.Tokens == budget.None {
			ending = append(ending, e.Name)
		} else {
			exceptions = append(exceptions, exact(e.Tokens), e.Name)
		}
	}
	hintKeys := make([]any, 0, len(a.Hints))
	hints := make([]any, 0, 3*len(a.Hints))
	for i := range a.Hints {
		h := &a.Hints[i]
		usage := word(nil).number(exact(h.Used)).number(exact(h.Lasts)).number(exact(h.Next))[1:]
		hintKeys = append(hintKeys, b.line(a.Shard).hint(h.Key))
		hints = append(hints, []byte(usage), []byte(termsWord(&h.Terms)), hintLife(h))
	}
	head := []any{a.To, a.Last, flag(ends), len(defaults) / 2, len(exceptions) / 2, len(ending)}
	return b.newCall(b.s.scripts.budgetApply, a.Shard, hintKeys, slices.Concat(head, defaults, exceptions, ending, hints))
}

// termsWord returns what follows the time in a stored hint.
func termsWord(t *budget.Terms) (w word) {
	if *t == (budget.Terms{}) {
		return word{}
	}
	w = w.number(flag(t.Own)).number(exact(t.Limit)).number(exact(t.Burst))
	w = w.number(exact(t.Balance)).number(int64(t.Anchor))
	if !t.Period.IsZero() {
		w = w.number(exact(t.Period.Start)).number(exact(t.Period.End))
	}
	return w
}

// hintMargin keeps a hint a little longer than it lasts, because lifetimes are coarser than the scripts' clock.
const hintMargin = quota.Second

// termsLife is the lifetime of a hint with a customer's terms, which last until the next hint. It has one because
// nothing lists the hints of an era that has ended.
const termsLife = 10 * 365 * 24 * time.Hour

// hintLife returns the lifetime of a stored hint in milliseconds, 0 to delete it.
func hintLife(h *budget.Hint) (life int64) {
	if h.Lasts > 0 {
		life = (exact(h.Lasts) + int64(hintMargin)) / 1000
	}
	if h.Terms != (budget.Terms{}) {
		life = max(life, termsLife.Milliseconds())
	}
	return life
}

// Add implements budget.Store. Each part of a long batch has a mark of its own, so each is added once.
func (b *budgetStore) Add(ctx context.Context, batch budget.Batch) (added bool, err error) {
	sc := b.s.scripts.budgetAdd
	first := b.line(batch.Shard).head + ":added:" + strconv.FormatUint(batch.ID, 10)
	var calls []lineCall
	for entries := batch.Entries; len(calls) == 0 || len(entries) > 0; {
		var argv []any
		for _, e := range cutFirst(&entries, partItems) {
			argv = append(argv, string(e.Key), signed(e.Net), exact(e.Chosen))
		}
		mark := first
		if len(calls) > 0 {
			mark += "." + strconv.Itoa(len(calls))
		}
		calls = append(calls, b.newCall(sc, batch.Shard, []any{mark}, argv))
	}
	if err := b.send(ctx, sc, lengthy, calls); err != nil {
		return false, err
	}
	added = true
	for _, c := range calls {
		if len(c.reply) != 2 {
			return false, misfit(sc.name)
		}
		if c.reply[1] == lineLost {
			b.noteLostLine(batch.Shard)
		}
		added = added && c.reply[0] == int64(1)
	}
	return added, nil
}
