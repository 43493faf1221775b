// Package bookkeeper is the reference for a customer's limit and credit, from which all checkers of budgets take both.
// It follows docs/reference/billing.md, and imports only the standard library, so it shares no code with the books. It
// is for quorate's own tests, and may change at any time.
//
//	Terms     which limit applies to a request
//	Limit     which plan a customer has, for a checker that sees only what is booked
//	Account   what the credit pays and gets back, and what is left
//	Seats     how much a period's limits include
//	Customer  the invoices that follow from these, computed the slow way from all calls in their true order
//	Job       a call that can outlast its period and its plan
//
// Subscription says when the periods of a customer's accounts end: which inherit a date, and which renew together.
//
// A limit of N is the seats 1 to N. Imported usage sits on the first ones. Every other token takes the highest free
// seat of the limit under which it was served, or of the period's own limit. Seated tokens are included. The credit
// pays for the others, and the rest is overage.
//
// Amounts can be in any one unit, and so can times.
package bookkeeper
