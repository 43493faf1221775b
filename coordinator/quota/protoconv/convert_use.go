package protoconv

import (
	"math"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// longestUse bounds the times of use reports and their answers, so that no sum of them overflows. It is 142 years.
const longestUse quota.Micros = 1 << 52

// toUseTime decodes such a time. It saturates: an absurd report must not cost the region the renewal it travels with.
func toUseTime(us int64) quota.Micros { return min(max(quota.Micros(us), -longestUse), longestUse) }

func fromUseReport(r *quota.UseReport) *quoratev1.UseReport {
	if r == nil {
		return nil
	}
	m := &quoratev1.UseReport{
		Term: r.Term, SinceUs: int64(r.Since),
		Fingerprints: make([]uint64, len(r.Keys)), UsedUs: make([]int64, len(r.Keys)), FullUs: make([]int64, len(r.Keys)),
	}
	for i, k := range r.Keys {
		m.Fingerprints[i] = k.Fingerprint
		m.UsedUs[i] = int64(k.Used)
		m.FullUs[i] = int64(k.Full)
	}
	for _, w := range r.Watched {
		m.Watched = append(m.Watched, w.Fingerprint)
		m.WatchedFullAtUs = append(m.WatchedFullAtUs, int64(w.FullAt))
	}
	return m
}

func toUseReport(m *quoratev1.UseReport) (*quota.UseReport, error) {
	if m == nil {
		return nil, nil //nolint:nilnil // most syncs have none
	}
	n := len(m.GetFingerprints())
	if len(m.GetUsedUs()) != n || len(m.GetFullUs()) != n || len(m.GetWatched()) != len(m.GetWatchedFullAtUs()) {
		return nil, malformed("use", "its lists differ in length")
	}
	r := &quota.UseReport{Term: m.GetTerm(), Since: toUseTime(m.GetSinceUs()), Keys: make([]quota.KeyUse, n)}
	for i, fingerprint := range m.GetFingerprints() {
		r.Keys[i] = quota.KeyUse{
			Fingerprint: fingerprint, Used: toUseTime(m.GetUsedUs()[i]), Full: toUseTime(m.GetFullUs()[i]),
		}
	}
	for i, fingerprint := range m.GetWatched() {
		r.Watched = append(r.Watched, quota.KeyWatch{Fingerprint: fingerprint, FullAt: toUseTime(m.GetWatchedFullAtUs()[i])})
	}
	return r, nil
}

func fromUseAnswer(a *quota.UseAnswer) *quoratev1.UseAnswer {
	if a == nil {
		return nil
	}
	m := &quoratev1.UseAnswer{Term: a.Term, NowUs: int64(a.Now), Secret: a.Secret[:], Counted: a.Counted}
	m.Forgotten = fromCount(int64(a.Forgotten))
	for _, b := range a.Behind {
		m.Indexes = append(m.Indexes, fromCount(int64(b.Index)))
		m.FullUs = append(m.FullUs, int64(b.Full))
	}
	for _, r := range a.Refunded {
		m.Refunded = append(m.Refunded, fromCount(int64(r.Index)))
		m.RefundedFullAtUs = append(m.RefundedFullAtUs, int64(r.FullAt))
	}
	return m
}

func toUseAnswer(m *quoratev1.UseAnswer) (*quota.UseAnswer, error) {
	switch {
	case m == nil:
		return nil, nil //nolint:nilnil // older clusters send none
	case len(m.GetSecret()) != len(quota.UseSecret{}):
		return nil, malformed("use.secret", "%d bytes, not %d", len(m.GetSecret()), len(quota.UseSecret{}))
	case len(m.GetIndexes()) != len(m.GetFullUs()), len(m.GetRefunded()) != len(m.GetRefundedFullAtUs()):
		return nil, malformed("use", "its lists differ in length")
	}
	a := &quota.UseAnswer{Term: m.GetTerm(), Now: toUseTime(m.GetNowUs()), Secret: quota.UseSecret(m.GetSecret())}
	a.Counted = m.GetCounted()
	a.Forgotten = toCount(m.GetForgotten())
	for i, index := range m.GetIndexes() {
		a.Behind = append(a.Behind, quota.KeyBehind{Index: toCount(index), Full: toUseTime(m.GetFullUs()[i])})
	}
	for i, index := range m.GetRefunded() {
		refund := quota.KeyRefund{Index: toCount(index), FullAt: toUseTime(m.GetRefundedFullAtUs()[i])}
		a.Refunded = append(a.Refunded, refund)
	}
	return a, nil
}

// fromCount and toCount convert a number that saturates.
func fromCount(n int64) uint32 { return uint32(min(max(n, 0), math.MaxInt32)) }
func toCount(n uint32) int     { return int(min(n, math.MaxInt32)) }
