package envoyrls

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

func TestPassedBackends(t *testing.T) {
	rule := func(name string) *rules.Rule { return &rules.Rule{Metadata: map[string]any{name: true}} }
	statuses := map[string]enforce.Status{
		"room":      {Rule: rule("room"), Role: enforce.HasRoom},
		"over":      {Rule: rule("over"), Role: enforce.UsedUp, Over: true},
		"beside":    {Rule: rule("beside"), Role: enforce.UsedUp},
		"shadow":    {Rule: rule("shadow"), Role: enforce.Neutral, Shadowed: true},
		"unlimited": {Rule: &rules.Rule{Unlimited: true}, Role: enforce.Neutral, Reason: enforce.Unlimited},
		"ordinary":  {Rule: rule("ordinary")},
		"unruled":   {Reason: enforce.NoRule},
		"blocked":   {Over: true, Reason: enforce.Blocked},
	}
	for _, row := range []struct{ reason, descriptors, backends, metadata string }{
		{"each pair once, in order", "west:room east:room west:room", "west east", "room"},
		{"a group that is used up", "east:beside east:over west:room", "west", "room"},
		{"without quota groups, one bucket is enough", "east:over east:room", "east", "room"},
		{"all are used up", "east:beside east:over", "", ""},
		{"an alternative without a group", ":room", "", "room"},
		{"a shadow rule excludes nothing", "east:shadow", "east", "shadow"},
		{"a backend without a quota", "east:over west:unruled north:ordinary", "west north", "ordinary"},
		{"which does not revive its group", "east:unruled east:over", "", ""},
		{"an unlimited rule names nothing", "east:unlimited west:room", "west", "room"},
		{"and is no quota", "east:unlimited", "absent", ""},
		{"no quota rule", "east:ordinary", "absent", "ordinary"},
		{"a block", "east:unruled :blocked", "", ""},
		{"a block without backends", ":blocked", "absent", ""},
	} {
		var d enforce.Decision
		var r enforce.Request
		for text := range strings.FieldsSeq(row.descriptors) {
			backend, status, _ := strings.Cut(text, ":")
			d.Statuses = append(d.Statuses, statuses[status])
			d.Over = d.Over || status == "blocked"
			entries := []rules.Entry{{Key: "backend_name", Value: backend}}
			r.Descriptors = append(r.Descriptors, enforce.Descriptor{Entries: entries})
		}
		fields := metadataOf(&d, &r).GetFields()
		var have, metadata []string
		if fields["passedBackends"] == nil {
			have = []string{"absent"}
		}
		for _, v := range fields["passedBackends"].GetListValue().GetValues() {
			have = append(have, v.GetStructValue().GetFields()["backend_name"].GetStringValue())
		}
		for name := range fields["metadata"].GetStructValue().GetFields() {
			metadata = append(metadata, name)
		}
		if strings.Join(have, " ") != row.backends || strings.Join(metadata, " ") != row.metadata {
			t.Errorf("%s: have %v with the metadata %v", row.reason, have, metadata)
		}
	}
}
