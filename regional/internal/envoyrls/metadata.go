package envoyrls

import (
	"time"

	"google.golang.org/protobuf/types/known/structpb"

	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/headers"
)

// metadataOf returns dynamic metadata for the proxy's access log and filters. It has the fields of
// envoyproxy/ratelimit: domain, hitsAddend, descriptors with their entries, and metadata, which is that of all rules
// that admit, and passedBackends. In addition it says for each descriptor which rule decided and why, shadow rules
// included, and how long to hold the request back for shaped limits. Envoy's own rate limit filter cannot hold it back.
func metadataOf(d *enforce.Decision, of *enforce.Request) *structpb.Struct {
	list := &structpb.ListValue{}
	admitting := &structpb.Struct{Fields: map[string]*structpb.Value{}}
	for i := range d.Statuses {
		s := &d.Statuses[i]
		fields := map[string]*structpb.Value{
			"reason": structpb.NewStringValue(string(s.Reason)),
			"over":   structpb.NewBoolValue(s.Over),
			"shadow": structpb.NewBoolValue(s.Shadowed),
		}
		if s.Source != "" {
			fields["source"] = structpb.NewStringValue(string(s.Source))
		}
		if s.Over {
			fields["scope"] = structpb.NewStringValue(s.Reason.Scope())
		}
		if s.Delay > 0 {
			fields["delay_ms"] = milliseconds(s.Delay)
		}
		if s.Rule != nil {
			fields["rule"] = structpb.NewStringValue(s.Rule.ID)
			if md, err := structpb.NewStruct(s.Rule.Metadata); err == nil && len(s.Rule.Metadata) > 0 {
				fields["metadata"] = structpb.NewStructValue(md)
				if hasPassed(s) && s.Reason != enforce.Replaced && s.Reason != enforce.Unlimited {
					merge(admitting, md)
				}
			}
		}
		if i < len(of.Descriptors) {
			describe(fields, s, &of.Descriptors[i])
		}
		list.Values = append(list.Values, structpb.NewStructValue(&structpb.Struct{Fields: fields}))
	}
	fields := map[string]*structpb.Value{
		"domain":      structpb.NewStringValue(of.Domain),
		"descriptors": structpb.NewListValue(list),
	}
	if of.Hits > 0 {
		fields["hitsAddend"] = structpb.NewNumberValue(float64(of.Hits))
	}
	if len(admitting.Fields) > 0 {
		fields["metadata"] = structpb.NewStructValue(admitting)
	}
	if backends := passedBackends(d, of); backends != nil {
		fields["passedBackends"] = structpb.NewListValue(backends)
	}
	if d.Delay > 0 {
		fields["delay_ms"] = milliseconds(d.Delay)
	}
	return &structpb.Struct{Fields: fields}
}

// describe adds what a descriptor asks for. Without a rule, nobody knows which values are secret, so it
// adds only the keys.
func describe(fields map[string]*structpb.Value, s *enforce.Status, d *enforce.Descriptor) {
	entries := &structpb.ListValue{}
	for i, e := range d.Entries {
		text := e.Key
		if s.Rule != nil {
			text += "=" + s.Rule.Shown(i, e.Value)
		}
		entries.Values = append(entries.Values, structpb.NewStringValue(text))
	}
	fields["entries"] = structpb.NewListValue(entries)
	if d.Hits != nil {
		fields["hitsAddend"] = structpb.NewNumberValue(float64(*d.Hits))
	}
}

// merge adds the fields of from to all. If both have a field, it merges mappings, and otherwise the first
// value stays.
func merge(all, from *structpb.Struct) {
	for k, v := range from.GetFields() {
		was := all.Fields[k]
		switch {
		case was == nil:
			all.Fields[k] = v
		case was.GetStructValue() != nil && v.GetStructValue() != nil:
			merged := &structpb.Struct{Fields: map[string]*structpb.Value{}}
			merge(merged, was.GetStructValue())
			merge(merged, v.GetStructValue())
			all.Fields[k] = structpb.NewStructValue(merged)
		}
	}
}

func milliseconds(d time.Duration) *structpb.Value {
	return structpb.NewNumberValue(float64(headers.Milliseconds(d)))
}
