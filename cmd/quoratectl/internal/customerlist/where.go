package customerlist

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
)

// condition is one --where flag.
type condition struct {
	header string
	// values are in lower case. If negated is set, a row must match none of them.
	values  []string
	negated bool
	// seen records which values occurred in some row.
	seen map[string]bool
}

// rowFilter selects the rows that meet all its conditions.
type rowFilter []condition

func newRowFilter(flags []string) (f rowFilter, err error) {
	for _, text := range flags {
		header, values, ok := strings.Cut(text, "=")
		c := condition{seen: map[string]bool{}}
		c.header, c.negated = strings.CutSuffix(strings.TrimSpace(header), "!")
		if !ok || c.header == "" {
			return nil, cli.Usagef("--where %s: expected HEADER=VALUE or HEADER!=VALUE, with commas between several "+
				"values", text)
		}
		for value := range strings.SplitSeq(strings.ToLower(values), ",") {
			c.values = append(c.values, strings.TrimSpace(value))
		}
		f = append(f, c)
	}
	return f, nil
}

func (c condition) usesColumn(name string) bool {
	plain := PlainName(c.header)
	return flagName(name, func(p string) bool { return p == plain }) == plain
}

// usesColumn reports whether any condition refers to the column.
func (f rowFilter) usesColumn(name string) bool {
	return slices.ContainsFunc(f, func(c condition) bool { return c.usesColumn(name) })
}

// passes reports whether a row meets all conditions. Missing cells and NULL count as empty.
func (f rowFilter) passes(cells []sheet.Cell) bool {
	passes := true
	for _, c := range f {
		value := ""
		i := slices.IndexFunc(cells, func(cell sheet.Cell) bool { return c.usesColumn(cell.Name) })
		if i >= 0 && !cells[i].Missing() {
			value = strings.ToLower(cells[i].Plain())
		}
		matches := slices.Contains(c.values, value)
		if matches {
			c.seen[value] = true
		}
		passes = passes && matches != c.negated
	}
	return passes
}

// warnings lists the values that matched no row, which may be typos.
func (f rowFilter) warnings() (all []string) {
	for _, c := range f {
		for _, value := range c.values {
			if !c.seen[value] {
				all = append(all, fmt.Sprintf("--where: no row has %q in the column %s", value, c.header))
			}
		}
	}
	return all
}

var (
	// These match the PlainName of a column that indicates whether a subscription has ended.
	statusColumn = regexp.MustCompile(`status|statut|state$|estado|stato$|zustand`)
	activeColumn = regexp.MustCompile(`^(?:is)?(?:active|aktiv|enabled)$`)
	endedColumn  = regexp.MustCompile(`^(?:is)?(?:cancell?ed|ended|deleted|churned)(?:at|on|date)?(?:utc)?$`)

	endedStatus = regexp.MustCompile(`^(?:cancel|(?:incomplete.)?expired|ended|deleted|inactiv|churn|terminat|` +
		`closed|unpaid|gekündigt|storniert|beendet|abgelaufen|inaktiv|annul|résili|expiré|disdett|opgezegd)`)
	falseWords = []string{"false", "f", "no", "n", "0", "nein", "non", "falsch", "faux"}
)

// isStatusColumn reports whether a column may indicate that a subscription has ended.
func isStatusColumn(name string) bool {
	plain := PlainName(name)
	return statusColumn.MatchString(plain) || activeColumn.MatchString(plain) || endedColumn.MatchString(plain)
}

// filterForEnded returns a --where flag that would exclude the row, if c marks its subscription as ended. Otherwise it
// returns "".
func filterForEnded(c sheet.Cell) string {
	plain := PlainName(c.Name)
	switch {
	case c.Missing():
		return ""
	case endedColumn.MatchString(plain) && !c.Is(falseWords...) && !c.Is("true", "t", "yes", "y", "1"):
		return fmt.Sprintf("--where '%s='", c.Name)
	case endedColumn.MatchString(plain) && !c.Is(falseWords...),
		activeColumn.MatchString(plain) && c.Is(falseWords...),
		statusColumn.MatchString(plain) && endedStatus.MatchString(strings.ToLower(c.Plain())):
		return fmt.Sprintf("--where '%s!=%.60s'", c.Name, c.Plain())
	}
	return ""
}

// selects reports whether a positive condition tests the cell's column, so that its value was requested explicitly.
func (f rowFilter) selects(cell sheet.Cell) bool {
	return slices.ContainsFunc(f, func(c condition) bool { return !c.negated && c.usesColumn(cell.Name) })
}
