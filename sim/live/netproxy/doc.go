// Package netproxy simulates a wide-area network on one machine. It is a TCP proxy that delays,
// cuts and breaks connections.
//
//	client ──► Link (listens) ──delay──► target
//	       ◄──────────────────delay──
//
// Every chunk of bytes arrives after a one-way delay between Min and Max, drawn from a seed. Chunks
// stay in order, as in TCP. A new connection also takes one delay, like its first packet.
//
// While a direction is cut, nothing passes and nobody gets an error. Connections stay open, and new
// ones are accepted by the kernel. The proxy holds what was sent, as TCP would send it again, and
// it arrives after Heal. So old messages can arrive late. Reset breaks all connections at once.
//
// HangUp closes the open connections, and DropPackets loses them without notice.
//
// SetLoss loses packets, which TCP sends again later, or breaks some connections. Throttle limits
// the bytes a second. Both are for one direction. All random choices are the same for the same
// seed.
//
// Buffers are limited: a sender with more than Buffer bytes in flight in one direction has to wait,
// as for a full TCP window.
package netproxy
