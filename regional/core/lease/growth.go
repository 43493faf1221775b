// How much the standing shares of a region have grown, and what its buckets had then. A share that grows gets no tokens, because
// others may have spent them.

package lease

import (
	"math/bits"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// growth says that a standing share has grown, and others may have had the new tokens.
type growth struct {
	At quota.Micros `json:"at_us"` // on the store's clock, 0 for never
	// A bucket without a record lacked the part Lacks/Of of its share then.
	Lacks quota.Tokens `json:"lacks"`
	Of    quota.Tokens `json:"of"`
	// The share had at least this rate before, from Start on.
	Rate  quota.Rate   `json:"rate,omitzero"`
	Start quota.Micros `json:"start_us,omitempty"`
}

// empty is the growth of a share without any tokens.
func empty(at quota.Micros) growth { return growth{At: at, Lacks: 1, Of: 1} }

// tokens returns what a bucket without a record had when its share had grown.
func (g growth) tokens(share quota.Capacity) quota.Tokens {
	if g.Of == 0 {
		return share.Burst
	}
	return share.Burst.Part(g.Of-g.Lacks, g.Of)
}

// lack raises the part that is missing, if only left tokens of a share are there.
func (g *growth) lack(left, of quota.Tokens) {
	if left < of && (g.Of == 0 || !atLeast(g.Lacks, g.Of, of-left, of)) {
		g.Lacks, g.Of = of-left, of
	}
}

// unused returns what a bucket without a record had when this configuration was adopted. before is its share until
// then.
func (a *Adoption) unused(before quota.Capacity, grown growth) quota.Tokens {
	start, had := grown.At, grown.tokens(before)
	if a.emptyAt > start {
		start, had = a.emptyAt, 0
	}
	if start == 0 {
		return had
	}
	refilled, _ := before.Refill(0, a.since-start)
	return max(had, refilled)
}

// earlier returns a rate that a share had at least until this configuration was adopted, and since when. rate is its last
// one. If the share has grown before, the smaller rate for a longer time may have given more.
func (a *Adoption) earlier(rate quota.Rate, grown growth) (quota.Rate, quota.Micros) {
	least, start, last := grown.Rate, max(grown.Start, a.emptyAt), max(grown.At, a.emptyAt)
	if covers(quota.Capacity{Rate: least}, quota.Capacity{Rate: rate}) {
		least = rate
	}
	gives := func(r quota.Rate, from quota.Micros) quota.Tokens {
		gained, _ := quota.Capacity{Rate: r, Burst: quota.MaxTokens}.Refill(0, a.since-from)
		return gained
	}
	if gives(least, start) > gives(rate, last) {
		return least, start
	}
	return rate, last
}

// gained returns when share alone has refilled base since a time.
func gained(share quota.Capacity, base quota.Tokens, since quota.Micros) quota.Micros {
	passed, ok := share.TimeTo(0, base)
	if !ok {
		return bucket.Forever
	}
	return min(bucket.Forever, since+passed)
}

// refilling returns how long it takes at most until an empty standing share is full again. Fixed windows
// that began before are over then.
func (a *Adoption) refilling(l *rules.Limit) quota.Micros {
	if l.InFixedWindows() {
		return 2*l.Rate.Per + Skew
	}
	share := l.StandingShare(a.Region, a.Shares)
	fill, _ := share.TimeTo(0, share.Burst)
	return max(fill, 2*l.Rate.Per)
}

// grew returns how a standing share may last have grown, this configuration included. was is the share under the
// previous configuration, and grown is how that one last grew.
func (a *Adoption) grew(share, was quota.Capacity, grown growth) (last growth) {
	if covers(was, share) {
		last = growth{At: grown.At, Rate: grown.Rate, Start: grown.Start}
		last.lack(grown.tokens(was), share.Burst)
		return last
	}
	last.At = a.since
	last.Rate, last.Start = a.earlier(was.Rate, grown)
	last.lack(a.unused(was, grown), share.Burst)
	return last
}

// grewFromNothing is grew for a key that no rule counted before. Its bucket starts full, unless a version was skipped,
// which may have counted it.
func (a *Adoption) grewFromNothing() growth {
	if a.next {
		return growth{}
	}
	return empty(a.since)
}

// covers reports whether a is at least b in burst and in rate, exactly.
func covers(a, b quota.Capacity) bool {
	return a.Burst >= b.Burst && (b.Rate.Tokens == 0 || a.Rate.Per > 0 && b.Rate.Per > 0 && atLeast(a.Rate.Tokens, quota.Tokens(a.Rate.Per), b.Rate.Tokens, quota.Tokens(b.Rate.Per)))
}

// atLeast reports whether a/b >= c/d.
func atLeast(a, b, c, d quota.Tokens) bool {
	ahi, alo := bits.Mul64(uint64(a), uint64(d))
	chi, clo := bits.Mul64(uint64(c), uint64(b))
	return ahi > chi || ahi == chi && alo >= clo
}
