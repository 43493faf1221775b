// Package invoicecheck audits what a company's customers are charged, as an accountant would: from what the company
// has done and what its export says. It takes limits and credit from package bookkeeper, and imports nothing else
// of this module, so it shares no code with the books.
//
// After each log entry it gets a Step: what has happened to a customer, and their statement afterwards. It
// checks these guarantees:
//
//	Tile    Periods follow each other without a gap, and end at the boundaries of the customer's calendar or at a
//	        renewal. Only a period without use changes its start.
//	Bill    Each charge is in the running period, once. Nothing else changes a period, so an edit keeps the account.
//	        A refund is taken off, or is shown as unplaced. It is not unplaced while the period has its charge.
//	Close   A closed period never changes, and none is below 0. A refund for one is a correction that frees no quota.
//	        Exactly the periods of which a restore has lost a part are marked.
//	Keep    A closed period with an amount stays in the export for 100 days.
//	Fund    A balance is top-ups, less what it has paid, plus what came back. An id counts once.
//	Line    A period's charges are included as far as a book-keeper can seat them. The balance pays the rest while it
//	        lasts, and only then is there overage. The period has the name of its plan. A call that outlasts its
//	        plan is included only as late usage.
//	Hold    An estimate is held until it is released or expires, and reaches no period. It waits for no region
//	        but its own.
//	Late    Late usage first uses, once, what its own periods had left. That part takes neither quota nor balance, and
//	        its refund frees neither. It is held only if some of it may be from the running period.
//	Tell    Each end of a period, each threshold and each refusal has one event, whose name survives a restore.
//	        A threshold waits until the plan is known.
//	Plan    An import sets a plan that no request has named, and no other. No older request replaces it.
//	        For an hour after a command, no request restores the plan that it has replaced.
//
// A Reconciler sees each request and each settlement as well, and so checks the whole path from an agent to the export:
//
//	Limit   The limit is that of the record, or else of a plan in the present rules.
//	Plan    No request chooses the limit that is older than one which is booked.
//	Erase   Nothing that was served before an erasure brings the customer back.
//	Bound   In a period, stores admit no more than the limit and the balance, plus what was refunded, under all names
//	        of the budget. A lower limit or balance holds in a region from when it has heard of that.
//
// It also checks that a customer's invoices, less their corrections, add up to what their requests have really cost.
// Otherwise they are Overbilled or Underbilled. A fault excuses only the amounts that it may have hit, and only in its
// own direction: see Customer.Lose. If all costs of an account are settled reservations, only Customer.Repeat excuses
// too much.
//
// Amounts are micro-tokens, and times are Unix times in microseconds.
package invoicecheck
