package console

import (
	"fmt"
	"regexp"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

var (
	// nextPart matches the separator before the next rule in a rules.Summary, or before its count of omitted rules.
	nextPart   = regexp.MustCompile(`, ([-+~] |\d+ more$)`)
	regionEdit = regexp.MustCompile(`^region (.+): (drained|removed|weight \d+)$`)
)

// sayEdit expands the history's summary of an edit into sentences, one per rule. Unrecognized text is returned
// unchanged.
func sayEdit(text string) (lines []string) {
	if m := regionEdit.FindStringSubmatch(text); m != nil {
		if strings.HasPrefix(m[2], "weight") {
			return []string{"Region " + m[1] + " now has " + m[2]}
		}
		return []string{"Region " + m[1] + " was " + m[2]}
	}
	if versions, ok := strings.CutPrefix(text, "cluster version "); ok {
		return []string{"The cluster was upgraded from version " + strings.Replace(versions, "→", "to", 1)}
	}
	switch text {
	case "text only":
		return []string{"The rule files were edited, but no limit changed"}
	case "all rules":
		return []string{"All rules were set"}
	}
	for part := range strings.SplitSeq(nextPart.ReplaceAllString(text, "\n$1"), "\n") {
		switch sign, rest, _ := strings.Cut(part, " "); {
		case sign == "+":
			part = "Added the rule for " + describeRule(rest)
		case sign == "-":
			part = "Removed the rule for " + describeRule(rest)
		case sign == "~":
			id, detail, _ := strings.Cut(rest, ": ")
			part = "Changed the rule for " + describeRule(id) + ": " + detail
		case rest == "more":
			part = "… and " + part
		}
		lines = append(lines, part)
	}
	return lines
}

// summarizeEdit returns one line for the result of sayEdit, or "" if that is short enough.
func summarizeEdit(lines []string) string {
	const maxLines = 2
	count := len(lines)
	if count <= maxLines {
		return ""
	}
	var omitted int
	if _, err := fmt.Sscanf(lines[count-1], "… and %d more", &omitted); err == nil {
		count += omitted - 1
	}
	return fmt.Sprintf("%d rules were edited", count)
}

// describeRule formats a rule id: shop/user|path=/cart becomes "user, path=/cart in shop".
func describeRule(id string) string {
	domain, path, ok := strings.Cut(id, "/")
	if !ok {
		return "the domain " + domain
	}
	return strings.ReplaceAll(path, "|", ", ") + " in " + domain
}

// sayLimit describes a temporary limit or a reset.
func sayLimit(l *quoratev1.TemporaryLimit) string {
	subject := l.GetDescriptor_() + " in " + l.GetDomain()
	switch {
	case l.GetUntilS() == 0:
		return subject + " had its usage reset"
	case isZeroLimit(l):
		return subject + " is blocked until " + clock(l.GetUntilS())
	case l.GetRuleLimit() == "":
		return subject + " has " + l.GetLimit() + " until " + clock(l.GetUntilS())
	}
	return subject + " has " + l.GetLimit() + " instead of " + l.GetRuleLimit() + ", until " + clock(l.GetUntilS())
}

// sayWho describes the author of a change. A name authenticated by a certificate has the form ROLE/NAME.
func sayWho(who string, proven bool) string {
	if who == "" || who == "unknown" {
		return ""
	}
	if !proven {
		return "By " + who + " (name not verified)."
	}
	if role, name, ok := strings.Cut(who, "/"); ok {
		return "By " + name + " (" + role + ")."
	}
	return "By " + who + "."
}
