package redisbucket

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// prefetches computes how much to prefetch from each bucket: the most that a request of the group
// wants.
func (g *group) prefetches() {
	g.prefetch = append(g.prefetch[:0], make([]quota.Tokens, len(g.asks))...)
	for _, w := range g.waiters {
		for i := range w.asks {
			g.prefetch[i] = max(g.prefetch[i], w.asks[i].Prefetch)
		}
	}
}

// prefetched reads what the group has prefetched. The first request that wants some of a bucket gets
// all of it.
func (g *group) prefetched(r *takeReply) {
	for i, want := range g.prefetch {
		got := bucket.Prefetched{Tokens: r.tokens(), Span: r.micros()}
		if got == (bucket.Prefetched{}) {
			continue
		}
		if r.expect(got.Tokens > 0 && got.Tokens <= want && got.Span > 0 && got.Span <= bucket.PrefetchSpan); r.misfit {
			return
		}
		w := g.waiters[slices.IndexFunc(g.waiters, func(w *waiter) bool { return w.asks[i].Prefetch > 0 })]
		if w.prefetched == nil {
			w.prefetched = make([]bucket.Prefetched, len(g.asks))
		}
		w.prefetched[i] = got
	}
}
