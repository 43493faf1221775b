package activity

import "github.com/quorate/quorate/coordinator/quota"

// Span is how many seconds a Log remembers.
const Span = 128

// counts are the tokens or requests that were admitted and denied, by second.
type counts struct {
	newest           int64 // the newest second that has a slot
	admitted, denied [Span]float32
	// shadow has the denials that shadow mode has admitted once more. It is nil until there are some.
	shadow *counts
}

func newCounts(now quota.Micros) *counts { return &counts{newest: secondOf(now)} }

// secondOf returns the second of a time. Seconds before the term began are negative: a report can be about
// the time without a leader.
func secondOf(t quota.Micros) int64 {
	s := int64(t / quota.Second)
	if t%quota.Second < 0 {
		s--
	}
	return s
}

func slot(second int64) int64 { return (second%Span + Span) % Span }

// advance gives each second up to this one a slot. Older seconds lose theirs.
func (c *counts) advance(to int64) {
	for s := max(c.newest+1, to-Span+1); s <= to; s++ {
		c.admitted[slot(s)], c.denied[slot(s)] = 0, 0
	}
	c.newest = max(c.newest, to)
}

// add spreads what was counted in a window that ends now over the seconds of the window.
func (c *counts) add(now, window quota.Micros, admitted, denied float64) {
	c.advance(secondOf(now))
	window = min(max(window, 1), (Span-2)*quota.Second)
	for from := now - window; from < now; {
		s := secondOf(from)
		to := min(now, quota.Micros(s+1)*quota.Second)
		if part := float64(to-from) / float64(window); s > c.newest-Span { // older seconds have no slot
			c.admitted[slot(s)] += float32(admitted * part)
			c.denied[slot(s)] += float32(denied * part)
		}
		from = to
	}
}

// addFrom is add for a report of an agent.
func (c *counts) addFrom(from sender, now, window quota.Micros, admitted, denied float64) {
	c.add(now, window, admitted, denied)
	if !from.isShadow || denied == 0 {
		return
	}
	if c.shadow == nil {
		c.shadow = newCounts(now)
	}
	c.shadow.add(now, window, 0, denied)
}

// shadowDenied returns the part of sum's denials that shadow mode has admitted anyway.
func (c *counts) shadowDenied(n, to int64) float64 {
	if c == nil {
		return 0
	}
	_, denied := c.shadow.sum(n, to)
	return denied
}

// sum returns what was counted in the last n seconds up to one of them.
func (c *counts) sum(n, to int64) (admitted, denied float64) {
	if c == nil {
		return 0, 0
	}
	for s := max(to-n+1, c.newest-Span+1); s <= min(to, c.newest); s++ {
		admitted += float64(c.admitted[slot(s)])
		denied += float64(c.denied[slot(s)])
	}
	return admitted, denied
}

// list returns the counts of each second from one to another.
func (c *counts) list(from, to int64) (admitted, denied []float32) {
	admitted, denied = make([]float32, to-from+1), make([]float32, to-from+1)
	if c == nil {
		return admitted, denied
	}
	for s := max(from, c.newest-Span+1); s <= min(to, c.newest); s++ {
		admitted[s-from], denied[s-from] = c.admitted[slot(s)], c.denied[slot(s)]
	}
	return admitted, denied
}
