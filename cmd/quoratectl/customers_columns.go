package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// The columns of an import besides the keys.
const limitColumn, anchorColumn, budgetColumn = "limit", "anchor", "budget"

var termColumns = []string{limitColumn, anchorColumn, budgetColumn}

// maxIgnored bounds the names that are kept of the columns that an import ignores: each line of JSON can have others.
const maxIgnored = 50

// columns says what the columns of an import mean: one of termColumns, or a key with sheet.KeyPrefix.
type columns struct {
	keys []string
	// given has the meanings that flags give, by plainName. That of a column to ignore is "".
	given map[string]string
	// meanings has those of the columns that the file has shown, and ignored the names of the others.
	meanings map[string]string
	ignored  []string
}

// newColumns takes the keys of the domain, and the flags --column and --ignore.
func newColumns(keys, renamed, ignore []string) (*columns, error) {
	cs := &columns{keys: keys, given: map[string]string{}, meanings: map[string]string{}, ignored: []string{}}
	given := map[string]string{}
	for _, text := range renamed {
		name, header, _ := strings.Cut(text, "=")
		if header == "" || cs.lookUp(name) == "" {
			return nil, cli.Usagef("--column %s: write NAME=HEADER, where NAME is one of %s", text, strings.Join(slices.Concat(keys, termColumns), ", "))
		}
		given[plainName(header)] = cs.lookUp(name)
	}
	for _, header := range ignore {
		given[plainName(header)] = ""
	}
	cs.given = given
	return cs, nil
}

// plainName returns the name of a column without case, space and punctuation: "Customer ID" and customer_id are the same.
func plainName(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
}

// lookUp returns the meaning of a column, "" for none.
func (cs *columns) lookUp(name string) string {
	if meaning, ok := cs.given[plainName(name)]; ok {
		return meaning
	}
	key, prefixed := strings.CutPrefix(name, sheet.KeyPrefix)
	meaning, plain := "", plainName(key)
	switch i := slices.IndexFunc(cs.keys, func(k string) bool { return plainName(k) == plain }); {
	case prefixed, slices.Contains(cs.keys, key) && !slices.Contains(termColumns, plain):
		meaning = sheet.KeyPrefix + key
	case slices.Contains(termColumns, plain):
		meaning = plain
	case i >= 0 && plain != "":
		meaning = sheet.KeyPrefix + cs.keys[i]
	}
	for _, taken := range cs.given {
		if taken == meaning { // --column has given it to another one
			return ""
		}
	}
	return meaning
}

func (cs *columns) known(name string) bool { return cs.lookUp(name) != "" }

// meaning is lookUp for a column that the file has.
func (cs *columns) meaning(name string) string {
	meaning, seen := cs.meanings[name]
	if seen {
		return meaning
	}
	if meaning = cs.lookUp(name); meaning != "" || len(cs.ignored) < maxIgnored {
		if cs.meanings[name] = meaning; meaning == "" && name != "" {
			cs.ignored = append(cs.ignored, name)
		}
	}
	return meaning
}

// check returns why a header, or an object, cannot be that of an import.
func (cs *columns) check(cells []sheet.Cell) error {
	var has, names []string
	for _, c := range cells {
		meaning := cs.meaning(c.Name)
		if meaning != "" && slices.Contains(has, meaning) {
			return fmt.Errorf("two columns mean %s; remove or rename one", strings.TrimPrefix(meaning, sheet.KeyPrefix))
		}
		has, names = append(has, meaning), append(names, c.Name)
	}
	switch {
	case !slices.ContainsFunc(has, func(meaning string) bool { return strings.HasPrefix(meaning, sheet.KeyPrefix) }):
		return missingColumn(cs.keys, names)
	case !slices.Contains(has, limitColumn) && !slices.Contains(has, anchorColumn):
		return missingColumn([]string{limitColumn, anchorColumn}, names)
	}
	return nil
}

// hint says what to do if the rows are wrong because a column has the name of a key by chance.
func (cs *columns) hint() string {
	var keys []string
	for name, meaning := range cs.meanings {
		if strings.HasPrefix(meaning, sheet.KeyPrefix) {
			keys = append(keys, name)
		}
	}
	if slices.Sort(keys); len(keys) < 2 {
		return ""
	}
	return fmt.Sprintf("The columns %.200q are read as keys; --ignore HEADER leaves one out.", keys)
}

func missingColumn(wanted, names []string) error {
	like := "HEADER"
	if near := rules.Nearest(wanted[0], names); near != "" {
		like = near
	}
	return fmt.Errorf("no column is called %s; there are %.200q. Rename one, or give --column '%s=%s'", strings.Join(wanted, " or "), names[:min(len(names), 12)], wanted[0], like)
}

// row returns the record in some cells. An empty cell leaves the record as it is.
func (cs *columns) row(cells []sheet.Cell) (*quoratev1.CustomerRow, error) {
	if err := cs.check(cells); err != nil {
		return nil, err
	}
	row := &quoratev1.CustomerRow{Keys: map[string]string{}}
	var problems []string
	for _, c := range cells {
		var err error
		meaning := cs.meaning(c.Name)
		switch key, isKey := strings.CutPrefix(meaning, sheet.KeyPrefix); {
		case isKey && !c.Blank():
			row.Keys[key], err = c.Value()
		case !isKey && meaning != "" && !c.Missing():
			err = setTerm(row, meaning, c)
		}
		if err != nil {
			problems = append(problems, c.Name+": "+err.Error())
		}
	}
	if len(row.GetKeys()) == 0 {
		problems = append(problems, "the row names no customer")
	}
	if len(problems) > 0 {
		return nil, errors.New(strings.Join(problems, ". "))
	}
	return row, nil
}

// setTerm gives a row the value of a cell in one of termColumns.
func setTerm(row *quoratev1.CustomerRow, column string, c sheet.Cell) (err error) {
	switch column {
	case limitColumn:
		return setLimit(row, c)
	case anchorColumn:
		return setAnchor(row, c)
	}
	row.Budget, err = c.Value()
	return err
}
