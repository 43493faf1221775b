package protoconv

import (
	"math"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func fromDenials(all []quota.Denial) (out []*quoratev1.AgentDenial) {
	valid := func(text string) string { return strings.ToValidUTF8(text, "\uFFFD") }
	for _, d := range all {
		out = append(out, &quoratev1.AgentDenial{
			Key: []byte(d.Key), Rule: valid(d.Rule), Limit: valid(d.Limit), Reason: d.Reason, Count: d.Count,
			AgeUs: d.Age.Microseconds(), SpanUs: d.Span.Microseconds(),
		})
	}
	return out
}

// toDenials refuses none, like toActivity.
func toDenials(all []*quoratev1.AgentDenial) (out []quota.Denial) {
	duration := func(us int64) time.Duration {
		return time.Duration(min(max(us, 0), math.MaxInt64/1000)) * time.Microsecond
	}
	for _, m := range all {
		out = append(out, quota.Denial{
			Key: quota.Key(m.GetKey()), Rule: m.GetRule(), Limit: m.GetLimit(), Reason: m.GetReason(),
			Count: min(max(m.GetCount(), 0), math.MaxInt32),
			Age:   duration(m.GetAgeUs()), Span: duration(m.GetSpanUs()),
		})
	}
	return out
}
