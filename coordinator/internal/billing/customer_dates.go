package billing

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// This file spreads a request over a customer's budgets. A plan goes to each counter that has it, a billing date to
// the monthly and yearly budgets, and a renewal to the monthly ones. A budget with a date of its own keeps that. A
// limit, a version, a balance and imported usage are those of one budget. But a call that changes the plan of several
// products may remove all their custom limits, and may have the version of the first.

// order is a request to set, import or renew a customer.
type order struct {
	row *quoratev1.CustomerRow
	// hasVersion says that the request has if_version.
	hasVersion bool
	renews     bool
	isImport   bool
}

func (o order) needsOneBudget() bool {
	hasLimit := o.row.Limit != nil || o.row.GetClearLimit()
	return hasLimit || o.hasVersion || o.row.GetBalance() != 0 || o.row.GetUsed() != 0
}

// fitsSeveralProducts reports whether an order that needsOneBudget can be for a whole customer instead.
func (o order) fitsSeveralProducts() bool { return o.row.Limit == nil && !o.isImport }

// moves reports whether the order moves the periods of a budget that follows its customer.
func (o order) moves(l *rules.Limit) bool {
	if o.renews {
		return l.Months() == 1
	}
	return o.row.Anchor != nil && l.SharesPeriods()
}

// spread is an order, resolved to accounts.
type spread struct {
	// found is the budget that the answer shows, and change is its change.
	found  foundCustomer
	change budget.Change
	// siblings are the customer's other budgets, and isNamed says that the order is not about them.
	siblings []foundCustomer
	isNamed  bool
	// isFirst says that found is the budget whose date counts most.
	isFirst bool
	// clearsAllLimits says that the siblings lose their custom limits, too.
	clearsAllLimits bool
	// dated are the budgets that get the customer's new date. The first one gives it its time zone.
	dated []foundCustomer
}

// resolve finds the accounts of an order. It does not verify leadership.
func (s *Service) resolve(f *customerFinder, o order) (sp spread, err error) {
	w := f.find(o.row)
	cannotMoveOne := w.oneErr == nil && !o.moves(w.one.terms) && (o.renews || o.row.Anchor != nil)
	sp.isNamed = w.isNamed || cannotMoveOne && o.needsOneBudget() && len(w.budgets) > 1
	if !sp.isNamed {
		sp.dated = s.budgetsToMove(&w, o)
	}
	switch hasPlan := slices.ContainsFunc(w.budgets, f.hasPlanOf(o.row)); {
	case o.needsOneBudget() && w.oneErr != nil && hasPlan && len(w.budgets) > 1:
		sp.found, err = w.forSeveralProducts(o, sp.dated)
		sp.clearsAllLimits = o.row.GetClearLimit()
	case sp.isNamed, o.needsOneBudget():
		sp.found, err = w.one, w.oneErr
	case len(sp.dated) > 0 && !slices.ContainsFunc(sp.dated, w.one.isSame):
		sp.found = sp.dated[0]
	case hasPlan && !o.renews && o.row.Anchor == nil:
		sp.found, err = w.main()
	default:
		sp.found, err = w.one, w.oneErr
	}
	if err != nil {
		return sp, err
	}
	sp.siblings = slices.DeleteFunc(slices.Clone(w.budgets), sp.found.isSame)
	sp.isFirst = len(w.budgets) > 0 && w.budgets[0].isSame(sp.found)
	sp.isNamed = sp.isNamed || o.renews && len(sp.dated) == 0 && len(sp.siblings) > 0
	sp.warnOfOwnDates(o)
	sp.change, err = customerTerms{o.row.Limit, o.row.GetClearLimit(), o.row.Anchor}.change(&sp.found, sp.datedBy())
	return sp, err
}

// forSeveralProducts returns spread.found for an order that has the plan of several products, and needsOneBudget. The
// customer's version is the one that GetCustomer shows for their keys, so that budget must take part in the order.
// dated is spread.dated.
func (w *wholeCustomer) forSeveralProducts(o order, dated []foundCustomer) (foundCustomer, error) {
	first := w.budgets[0]
	missesPlan := o.hasVersion && first.plan == 0
	missesDate := (o.renews || o.row.Anchor != nil) && !slices.ContainsFunc(dated, first.isSame)
	if o.fitsSeveralProducts() && !missesPlan && !missesDate {
		return first, nil
	}
	var names []string
	for _, b := range w.budgets {
		names = append(names, cmp.Or(decodeKey(b.Key).budget, namelessBudget))
	}
	return foundCustomer{}, severalBudgetsError(names)
}

// budgetsToMove returns spread.dated. If each budget has a date of its own, the order can only mean them all.
func (s *Service) budgetsToMove(w *wholeCustomer, o order) []foundCustomer {
	all := slices.DeleteFunc(slices.Clone(w.budgets), func(b foundCustomer) bool { return !o.moves(b.terms) })
	if len(all) < 2 {
		return all
	}
	var following []foundCustomer
	_ = s.leader.Peek(func(v View) { // if this node has stopped leading, the commit fails too
		following = slices.DeleteFunc(slices.Clone(all), func(b foundCustomer) bool {
			isMeant := o.needsOneBudget() && b.isSame(w.one)
			return !isMeant && v.Ledger.Books().HasOwnDate(b.Key)
		})
	})
	if len(following) == 0 {
		return all
	}
	return following
}

// datedBy returns the limit in whose time zone the order's date is stored.
func (sp *spread) datedBy() *rules.Limit {
	if len(sp.dated) > 0 {
		return sp.dated[0].terms
	}
	return sp.found.terms
}

func (sp *spread) warnOfOwnDates(o order) {
	for _, b := range sp.siblings {
		if !sp.isNamed && o.moves(b.terms) && !slices.ContainsFunc(sp.dated, b.isSame) {
			sp.found.warnings = append(slices.Clip(sp.found.warnings), fmt.Sprintf(
				"the budget %s has a billing date of its own, so its period is unchanged. Name it with `budget` (--budget) "+
					"to change it, or to remove its anchor", Escaped(decodeKey(b.Key).budget)))
		}
	}
}

// siblingChanges returns what the change of the main budget means for the others.
func (sp *spread) siblingChanges() (all []budget.Change) {
	for _, b := range sp.siblings {
		c := b.planChange()
		if !sp.change.OwnAnchor && slices.ContainsFunc(sp.dated, b.isSame) {
			c.Anchor = sp.change.Anchor
			c.AnchorTime = sp.change.AnchorTime
			c.Renewal = sp.change.Renewal
		}
		if sp.clearsAllLimits {
			c.Limit = sp.change.Limit
		}
		if c.Anchor != nil || c.Limit != nil || c.NamesPlan() {
			all = append(all, c)
		}
	}
	return all
}

// neededSiblingChanges is siblingChanges for a call that sets or renews, without those that would do nothing. A plan
// that a budget has already still does something: it outranks the requests with the previous one.
func (sp *spread) neededSiblingChanges(books *budget.Books) []budget.Change {
	if sp.isNamed {
		return nil
	}
	return slices.DeleteFunc(sp.siblingChanges(), func(c budget.Change) bool {
		r := books.Usage(c.Key).Customer.Record
		clearsLimit := c.Limit != nil && r != nil && r.Limit != usage.None
		return c.Renewal == "" && !c.NamesPlan() && !clearsLimit && !changesAnchor(c, r)
	})
}

func anchorIn(c budget.Change) rules.Anchor { return rules.Anchor{Date: *c.Anchor, Time: c.AnchorTime} }

// changesAnchor reports whether c changes the dates in a record, which may be nil.
func changesAnchor(c budget.Change, r *budget.Record) bool {
	if c.Anchor == nil {
		return false
	}
	becomesShared := !c.OwnAnchor && r != nil && r.Shared != nil
	return anchorIn(c) != anchorOf(r) || becomesShared
}

// confineAnchor decides whether the anchor that an order sets is only that of its budget. The date of a named budget is
// the customer's if all their other budgets then have it too. pending has the anchors that other rows set.
func (sp *spread) confineAnchor(v View, pending map[quota.Key]rules.Anchor) {
	if sp.change.Anchor == nil || !sp.found.terms.SharesPeriods() {
		return
	}
	books := v.Ledger.Books()
	anchor := anchorIn(sp.change)
	stored := anchorOf(books.Usage(sp.found.Key).Customer.Record)
	if anchor.Date != 0 && anchor == stored && !books.HasOwnDate(sp.found.Key) {
		sp.change.OwnAnchor = true // to repeat the date of a renewal must not move the longer periods
		return
	}
	if !sp.isNamed && sp.repeatsMonthlyDate(books) {
		sp.change.Anchor = &stored.Date
		sp.change.AnchorTime = stored.Time
		sp.change.OwnAnchor = true
		return
	}
	hasOtherDate := func(b foundCustomer) bool {
		other, isPending := pending[b.Key]
		if !isPending {
			other = books.Usage(b.Key).Anchor
		}
		return b.terms.SharesPeriods() && other != anchor
	}
	isBesideBudget := sp.found.terms.IsMeter() && slices.ContainsFunc(sp.siblings, isBudget)
	sp.change.OwnAnchor = sp.isNamed && (isBesideBudget || slices.ContainsFunc(sp.siblings, hasOtherDate))
	sp.change.MovesLonger = !sp.change.OwnAnchor && sp.movesYear(v)
}

// movesYear returns Change.MovesLonger for a date of the whole customer: it takes an order that names such a budget.
func (sp *spread) movesYear(v View) bool {
	return sp.isNamed && sp.found.terms.Months() > 1 && v.Ledger.Version() >= quota.CommandsVersion
}

// repeatsMonthlyDate reports whether the order's date is one that a yearly budget already holds for the customer's
// monthly ones, while it keeps its own period.
func (sp *spread) repeatsMonthlyDate(books *budget.Books) bool {
	r := books.Usage(sp.found.Key).Customer.Record
	if sp.found.terms.Months() == 1 || r == nil || r.Shared == nil {
		return false
	}
	return r.Shared.Monthly == anchorIn(sp.change) && r.Shared.Longer == r.Anchored()
}

func isBudget(b foundCustomer) bool { return !b.terms.IsMeter() }
