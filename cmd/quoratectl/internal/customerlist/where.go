package customerlist

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
)

// condition is one --where.
type condition struct {
	header string
	// values are in lower case. negated says that a row must have none of them.
	values  []string
	negated bool
	// met has those of the values that some row has had.
	met map[string]bool
}

// rowFilter lets the rows pass that meet all its conditions.
type rowFilter []condition

func newRowFilter(flags []string) (f rowFilter, err error) {
	for _, text := range flags {
		header, values, ok := strings.Cut(text, "=")
		c := condition{met: map[string]bool{}}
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

func (c condition) reads(name string) bool {
	plain := PlainName(c.header)
	return flagName(name, func(p string) bool { return p == plain }) == plain
}

// reads reports whether a condition is about a column.
func (f rowFilter) reads(name string) bool {
	return slices.ContainsFunc(f, func(c condition) bool { return c.reads(name) })
}

// passes reports whether a row is wanted. A cell that it lacks counts as empty, and so does NULL.
func (f rowFilter) passes(cells []sheet.Cell) bool {
	passes := true
	for _, c := range f {
		value := ""
		i := slices.IndexFunc(cells, func(cell sheet.Cell) bool { return c.reads(cell.Name) })
		if i >= 0 && !cells[i].Missing() {
			value = strings.ToLower(cells[i].Plain())
		}
		has := slices.Contains(c.values, value)
		if has {
			c.met[value] = true
		}
		passes = passes && has != c.negated
	}
	return passes
}

// warnings names the values that no row has had, which may be misspelt.
func (f rowFilter) warnings() (all []string) {
	for _, c := range f {
		for _, value := range c.values {
			if !c.met[value] {
				all = append(all, fmt.Sprintf("--where: no row has %q in the column %s", value, c.header))
			}
		}
	}
	return all
}

var (
	// These match the PlainName of a column that says whether a subscription has ended.
	statusColumn = regexp.MustCompile(`status|statut|state$|estado|stato$|zustand`)
	activeColumn = regexp.MustCompile(`^(?:is)?(?:active|aktiv|enabled)$`)
	endedColumn  = regexp.MustCompile(`^(?:is)?(?:cancell?ed|ended|deleted|churned)(?:at|on|date)?(?:utc)?$`)

	endedStatus = regexp.MustCompile(`^(?:cancel|(?:incomplete.)?expired|ended|deleted|inactiv|churn|terminat|` +
		`closed|unpaid|gekündigt|storniert|beendet|abgelaufen|inaktiv|annul|résili|expiré|disdett|opgezegd)`)
	falseWords = []string{"false", "f", "no", "n", "0", "nein", "non", "falsch", "faux"}
)

// tellsEnd reports whether a column may say that a subscription has ended.
func tellsEnd(name string) bool {
	plain := PlainName(name)
	return statusColumn.MatchString(plain) || activeColumn.MatchString(plain) || endedColumn.MatchString(plain)
}

// endedBy returns the flag that leaves out a row whose cell says that its subscription has ended, and otherwise "".
func endedBy(c sheet.Cell) string {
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

// asksFor reports whether a condition wants the rows with the value of a cell.
func (f rowFilter) asksFor(cell sheet.Cell) bool {
	return slices.ContainsFunc(f, func(c condition) bool { return !c.negated && c.reads(cell.Name) })
}
