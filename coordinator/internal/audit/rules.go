// Package audit describes changes for the audit log.
package audit

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/rules"
)

// maxNames bounds each list in a line, because log collectors drop very long lines.
const maxNames = 200

// RuleEdit is rules.Summary, followed by the removed domains, and by the removed rules if the summary omits one.
func RuleEdit(old, next *rules.Set, changes []rules.Change) string {
	summary := rules.Summary(changes)
	text := summary
	if domains := slices.DeleteFunc(old.Domains(), next.HasDomain); len(domains) > 0 {
		text += "; removed domains: " + joinNames(domains)
	}
	var removed []string
	omitted := false
	for _, c := range changes {
		if c.Kind == rules.Removed {
			removed = append(removed, c.RuleID)
			omitted = omitted || !strings.Contains(summary+",", "- "+c.RuleID+",")
		}
	}
	if omitted {
		text += "; removed rules: " + joinNames(removed)
	}
	return text
}

func joinNames(names []string) string {
	if len(names) <= maxNames {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s, and %d more", strings.Join(names[:maxNames], ", "), len(names)-maxNames)
}
