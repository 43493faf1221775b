// Package console serves web pages for people: how the limits are divided among the regions, what is
// admitted and denied, and why; and for each customer of a budget, what they have and have used.
// An organisation is a customer with further keys below it. Their page also lists its rates, keys and meters.
//
//	browser ── every second ──► Server ──► Cluster ── gRPC ──► the leader
//
// The page is a client of the leader's services, like quoratectl. So every process that reaches a coordinator can
// serve it: each coordinator, `quoratectl console` with the certificate of its user, quorate-dev and the demo.
// It only reads. Just the last two have buttons, see Faults.
//
// No answer repeats a typed text that could be a secret: see stored.go.
//
// Nothing in the page is made from text: all values are set as text of elements, and the
// Content-Security-Policy forbids everything that does not come from this package.
package console
