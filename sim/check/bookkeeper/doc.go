// Package bookkeeper computes invoices the slow way, from all calls of a customer in their true order. Tests compare
// the lines of the export with it. It imports no other package of this module, so it shares no code with the books. It
// is for quorate's own tests, and may change at any time.
//
// A limit of N is the seats 1 to N. Imported usage sits on the first ones. Every other token takes the highest free
// seat of the limit under which it was served, or of the period's own limit. Seated tokens are included. The credit
// pays for the others, and the rest is overage.
//
// Amounts can be in any one unit.
package bookkeeper
