package redisbucket

import (
	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
)

// amounts draws small, round, ordinary and extreme numbers of micro-tokens or
// microseconds, at most limit.
func amounts(limit int64) *rapid.Generator[int64] {
	return rapid.Custom(func(t *rapid.T) int64 {
		switch rapid.IntRange(0, 4).Draw(t, "kind") {
		case 0:
			return rapid.Int64Range(0, min(10, limit)).Draw(t, "small")
		case 1:
			return min(limit, 1_000_000*rapid.Int64Range(0, 1000).Draw(t, "whole"))
		case 2:
			return limit - rapid.Int64Range(0, min(10, limit)).Draw(t, "large")
		case 3:
			return min(limit, int64(1)<<rapid.IntRange(0, 52).Draw(t, "power")+rapid.Int64Range(0, 1).Draw(t, "more"))
		}
		return rapid.Int64Range(0, limit).Draw(t, "any")
	})
}

func (w *twins) key() quota.Key {
	return rapid.SampledFrom([]quota.Key{"a", "b", "c}{", slides}).Draw(w.t, "key")
}

func (w *twins) tokens(name string) quota.Tokens {
	return quota.Tokens(amounts(int64(quota.MaxTokens)).Draw(w.t, name))
}

func (w *twins) capacity(key quota.Key) quota.Capacity {
	if key == slides {
		return quota.Capacity{Rate: quota.Rate{Per: w.length}, Burst: w.tokens("burst")}
	}
	return quota.Capacity{
		Rate:  quota.Rate{Tokens: w.tokens("rate"), Per: quota.Micros(amounts(int64(bucket.MaxPeriod)).Draw(w.t, "per"))},
		Burst: w.tokens("burst"),
	}
}

func (w *twins) standing(key quota.Key) bucket.Standing {
	var lasts quota.Micros
	if key == monthly {
		lasts = quota.Micros(rapid.Int64Range(1, 7300*86400*1e6).Draw(w.t, "lasts"))
	}
	st := bucket.Standing{
		Lasts: lasts, Capacity: w.capacity(key), Base: w.tokens("base"), Sliding: key == slides, Config: w.ref.State(w.now).Config,
		Since:   max(0, w.now+quota.Micros(rapid.Int64Range(-1e9, 1e6).Draw(w.t, "since"))),
		From:    max(0, w.now+quota.Micros(rapid.Int64Range(-1e9, 1e6).Draw(w.t, "from"))),
		Earlier: w.capacity("").Rate, Start: max(0, w.now+quota.Micros(rapid.Int64Range(-1e9, 1e6).Draw(w.t, "start"))),
	}
	st.Whole = rapid.IntRange(0, 3).Draw(w.t, "whole") == 0
	if rapid.IntRange(0, 7).Draw(w.t, "lingers") == 7 {
		st.Linger = quota.Micros(rapid.Int64Range(1, 86400*1e6).Draw(w.t, "linger"))
	}
	if st.Sliding && rapid.IntRange(0, 3).Draw(w.t, "expired raise") == 3 {
		st.Configured = w.tokens("configured")
	}
	if st.Sliding && rapid.IntRange(0, 9).Draw(w.t, "another configuration") == 0 {
		st.Config++
	}
	return st
}

// cost prefetches what the bucket may or may not have.
func (w *twins) cost(key quota.Key, burst quota.Tokens) quota.Tokens {
	rec, _ := w.ref.Read(key)
	switch rapid.IntRange(0, 5).Draw(w.t, "cost kind") {
	case 0:
		return 0
	case 1:
		if key == slides {
			return burst
		}
		return max(0, rec.Level)
	case 2:
		return burst / 3
	case 3:
		return -burst / 3
	case 4:
		return -w.tokens("refund")
	}
	return w.tokens("cost")
}

// ask prefetches one without a cost.
func (w *twins) ask(key quota.Key) bucket.Ask {
	a := bucket.Ask{
		Key: key, Standing: w.standing(key), Mode: bucket.Mode(rapid.IntRange(0, 4).Draw(w.t, "mode")),
		Settle: rapid.IntRange(0, 4).Draw(w.t, "settle") == 0,
	}
	a.Prefetch = w.ahead(key, a.Standing)
	switch kind := rapid.IntRange(0, 3).Draw(w.t, "debt kind"); {
	case key == slides && !a.Settle: // has none
	case key == slides:
		a.Debt = quota.MaxTokens
	case kind == 0:
		a.Debt = w.tokens("debt")
	case kind == 1:
		a.Debt = a.Standing.Burst / 2
	}
	return a
}

// ahead prefetches how much to prefetch of a bucket, by its standing share or its record.
func (w *twins) ahead(key quota.Key, st bucket.Standing) quota.Tokens {
	switch rapid.IntRange(0, 6).Draw(w.t, "ahead kind") {
	case 0:
		return w.tokens("ahead")
	case 1:
		return st.Burst / 10
	case 2:
		gain, _ := st.Refill(0, bucket.PrefetchSpan/10)
		return gain
	case 3, 4:
		rec, _ := w.ref.Read(key)
		gain, _ := rec.Lease.Refill(0, bucket.PrefetchSpan/quota.Micros(rapid.IntRange(2, 10).Draw(w.t, "part of a slot")))
		return gain
	}
	return 0
}

func (w *twins) incarnation() string { // mostly the current one
	if rapid.IntRange(0, 9).Draw(w.t, "other incarnation") == 0 {
		return "other"
	}
	return w.inc
}

// session prefetches one around the current one.
func (w *twins) session() quota.SessionID {
	st := w.ref.State(w.now)
	if rapid.IntRange(0, 2).Draw(w.t, "session kind") > 0 {
		return st.Session
	}
	return quota.SessionID(max(0, int64(max(st.Session, st.MinSession))+rapid.Int64Range(-2, 2).Draw(w.t, "session")))
}

// below prefetches a lease that is smaller than the share, or as large, in one dimension at least.
func below(t *rapid.T, share quota.Capacity) quota.Capacity {
	part := func(name string) quota.Tokens { return quota.Tokens(rapid.IntRange(0, 3).Draw(t, name)) }
	rate, burst := part("rate"), part("burst")
	share.Rate.Tokens, share.Burst = share.Rate.Tokens/3*rate, share.Burst/3*burst
	return share
}
