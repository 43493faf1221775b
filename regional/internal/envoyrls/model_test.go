package envoyrls

import (
	"fmt"
	"math"
	"time"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	common "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	rls "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
)

// What follows is what the front end does with the wire format, said with the generated
// messages.

// toRequest is what call.read has to make of a message.
func toRequest(m *rls.RateLimitRequest) (enforce.Request, error) {
	if err := partsOf(m).check(); err != nil {
		return enforce.Request{}, err
	}
	r := enforce.Request{Domain: m.GetDomain(), Hits: m.GetHitsAddend(), FromEnvoy: true}
	for i, d := range m.GetDescriptors() {
		to := enforce.Descriptor{Refund: d.GetIsNegativeHits()}
		for _, e := range d.GetEntries() {
			to.Entries = append(to.Entries, rules.Entry{Key: e.GetKey(), Value: e.GetValue()})
		}
		if d.GetHitsAddend() != nil {
			hits := d.GetHitsAddend().GetValue()
			to.Hits = &hits
		}
		if l := d.GetLimit(); l != nil {
			var err error
			if to.Override, err = toOverride(l); err != nil {
				return enforce.Request{}, fmt.Errorf("descriptors[%d].limit: %w; omit `limit` to use the rule's limit", i, err)
			}
		}
		r.Descriptors = append(r.Descriptors, to)
	}
	return r, nil
}

func toOverride(l *common.RateLimitDescriptor_RateLimitOverride) (rules.Override, error) {
	unit := rules.UnitUnknown
	if n := l.GetUnit(); n > 0 && n <= math.MaxUint8 {
		unit = rules.Unit(n)
	}
	one, err := rules.NewOverride(l.GetRequestsPerUnit(), unit)
	if err != nil {
		return one, err
	}
	return one.Times(l.GetUnitMultiplier().GetValue())
}

// fromDecision is what write has to make of a decision.
func fromDecision(d enforce.Decision, style headers.Style, of *enforce.Request) *rls.RateLimitResponse {
	m := &rls.RateLimitResponse{
		OverallCode: rls.RateLimitResponse_Code(codeOf(d.Over)),
		Statuses:    make([]*rls.RateLimitResponse_DescriptorStatus, len(d.Statuses)),
	}
	for i := range d.Statuses {
		m.Statuses[i] = fromStatus(&d.Statuses[i])
	}
	var now time.Time
	if style.Epoch {
		now = time.Now()
	}
	for _, h := range headers.Render(d, style, now) {
		m.ResponseHeadersToAdd = append(m.ResponseHeadersToAdd, &corev3.HeaderValue{Key: h.Name, Value: h.Value})
	}
	if style.Request != nil {
		for _, h := range headers.ForRequest(&d, *style.Request) {
			m.RequestHeadersToAdd = append(m.RequestHeadersToAdd, &corev3.HeaderValue{Key: h.Name, Value: h.Value})
		}
	}
	if of != nil {
		m.DynamicMetadata = metadataOf(&d, of)
	}
	return m
}

func fromStatus(s *enforce.Status) *rls.RateLimitResponse_DescriptorStatus {
	out := &rls.RateLimitResponse_DescriptorStatus{Code: rls.RateLimitResponse_Code(codeOf(s.Over))}
	switch {
	case s.Reason == enforce.Unlimited:
		out.LimitRemaining = math.MaxUint32
	case s.Limit != nil:
		if !s.Over {
			out.LimitRemaining = s.Remaining
		}
		out.DurationUntilReset = &durationpb.Duration{Seconds: headers.Seconds(s.Reset)}
		unit, multiplier := periodOf(s.Limit)
		out.CurrentLimit = &rls.RateLimitResponse_RateLimit{
			Name:            s.Limit.Name,
			RequestsPerUnit: max(s.Limit.RequestsPerUnit, uint32(s.Limit.Burst.Floor()), s.Remaining),
			Unit:            unit,
		}
		if multiplier > 1 {
			out.CurrentLimit.UnitMultiplier = wrapperspb.UInt32(multiplier)
		}
		if s.Limit.Name == "" && s.Rule != nil {
			out.CurrentLimit.Name = s.Rule.Name
		}
	}
	return out
}
