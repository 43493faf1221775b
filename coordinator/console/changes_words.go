package console

import (
	"regexp"
	"strings"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

var (
	// nextPart finds where a rules.Summary goes on with another rule, or with the number of those that it leaves out.
	nextPart = regexp.MustCompile(`, ([-+~] |\d+ more$)`)
	ofRegion = regexp.MustCompile(`^region (.+): (drained|removed|weight \d+)$`)
)

// sayEdit words the short text that the history keeps of an edit, one line for each rule. A text that it does not know stays.
func sayEdit(text string) (lines []string) {
	if m := ofRegion.FindStringSubmatch(text); m != nil {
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
			part = "Added the rule for " + sayRule(rest)
		case sign == "-":
			part = "Removed the rule for " + sayRule(rest)
		case sign == "~":
			id, how, _ := strings.Cut(rest, ": ")
			part = "Changed the rule for " + sayRule(id) + ": " + how
		case rest == "more":
			part = "… and " + part
		}
		lines = append(lines, part)
	}
	return lines
}

// sayRule words the id of a rule: shop/user|path=/cart is "user, path=/cart in shop".
func sayRule(id string) string {
	domain, path, ok := strings.Cut(id, "/")
	if !ok {
		return "the domain " + domain
	}
	return strings.ReplaceAll(path, "|", ", ") + " in " + domain
}

// sayLimit words a temporary limit, or a reset.
func sayLimit(l *quoratev1.TemporaryLimit) string {
	whose := l.GetDescriptor_() + " in " + l.GetDomain()
	switch {
	case l.GetUntilS() == 0:
		return whose + " had its usage reset"
	case strings.HasPrefix(l.GetLimit(), "0 "):
		return whose + " is blocked until " + clock(l.GetUntilS())
	case l.GetRuleLimit() == "":
		return whose + " has " + l.GetLimit() + " until " + clock(l.GetUntilS())
	}
	return whose + " has " + l.GetLimit() + " instead of " + l.GetRuleLimit() + ", until " + clock(l.GetUntilS())
}

// sayWho says who has made a change. A name that a certificate proves is a role and a name.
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
