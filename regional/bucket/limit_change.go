package bucket

import "github.com/quorate/quorate/coordinator/quota"

// A token bucket that has the whole limit (Standing.Whole) gets no lease that could tell it of an edit. So its record
// names the limit under which it was written, and is converted when it is next used under another one:
//
//   - Since its last write, it has refilled at the faster of the two rates.
//   - A lower burst keeps what is left, as far as it fits. A higher burst keeps what was spent, so from 10 to 100 a
//     client gets 90 more. It also ends a debt, as it does at the leader.
//   - A debt shrinks with the rate, so that it is repaid no later than it would have been.
//   - What was spent of a higher burst is remembered until that would have refilled: see Peak. So a limit that flips
//     back and forth gives the difference only once.
//
// limit_change.lua computes the same. Rates are compared as doubles, which both round alike.

// Peak is the bucket of an earlier, higher burst. It goes on refilling and is charged along with its record, until it
// is full. It denies nothing, and only bounds what a later raise gives. The zero Peak is full.
type Peak struct {
	Limit quota.Capacity
	// Level is that at the time At.
	Level quota.Tokens
	At    quota.Micros
}

// refilled returns the peak at a time.
func (p Peak) refilled(t quota.Micros) Peak {
	p.Level, _ = p.Limit.Refill(p.Level, t-p.At)
	p.At = t
	return p
}

func (p Peak) isFull() bool { return p.Level >= p.Limit.Burst }

// chargePeak repeats in the peak the change that has brought the record from some level to its present one.
func (rec *Record) chargePeak(from quota.Tokens) {
	if rec.Peak == (Peak{}) {
		return
	}
	rec.Peak = rec.Peak.refilled(rec.At)
	ahead := min(max(0, rec.Peak.Level-from), quota.MaxTokens)
	rec.Peak.Level = min(rec.Level+ahead, rec.Peak.Limit.Burst)
}

// speed returns a rate in micro-tokens per microsecond.
func speed(r quota.Rate) float64 {
	if r.Per <= 0 {
		return 0
	}
	return float64(r.Tokens) / float64(r.Per)
}

func (st Standing) isWholeBucket() bool { return st.Whole && !st.Sliding && st.Lasts == 0 }

// under returns the record as it stands under a limit. One that names no limit is taken to have this one.
func (rec Record) under(limit quota.Capacity, now quota.Micros) Record {
	if rec.Limit != (quota.Capacity{}) && rec.Limit != limit {
		rec.slowDown(limit.Rate, max(now, rec.At))
		rec.resize(limit.Burst)
	}
	rec.Limit = limit
	if rec.Peak.refilled(now).isFull() {
		rec.Peak = Peak{}
	}
	return rec
}

// slowDown brings the record up to date at its old rate, if the new one is slower.
func (rec *Record) slowDown(to quota.Rate, now quota.Micros) {
	was := speed(rec.Limit.Rate)
	is := speed(to)
	if is >= was {
		return
	}
	rec.Level, _ = rec.refill(rec.Limit, rec.Level, rec.At, now)
	rec.At = now
	if rec.Level < 0 {
		rec.Level = quota.Tokens(float64(rec.Level) * (is / was))
	}
}

// resize gives the record another burst, at its own time. No sum exceeds the highest burst.
func (rec *Record) resize(burst quota.Tokens) {
	level := min(rec.Level, rec.Limit.Burst)
	peak := rec.Peak.refilled(rec.At)
	if peak.isFull() {
		peak = Peak{Limit: rec.Limit, Level: level, At: rec.At}
	}
	maximum := max(peak.Level, level)
	if beyond := burst - peak.Limit.Burst; beyond > 0 {
		level = max(0, level)
		maximum = max(0, maximum) + beyond
	}
	rec.Level = min(level+max(0, burst-rec.Limit.Burst), maximum, burst)
	rec.Peak = Peak{}
	if burst < peak.Limit.Burst {
		rec.Peak = peak
	}
}
