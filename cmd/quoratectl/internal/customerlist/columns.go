package customerlist

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/rules"
)

// The columns of an import besides the keys.
const (
	limitColumn   = "limit"
	anchorColumn  = "anchor"
	budgetColumn  = "budget"
	balanceColumn = "balance"
	usedColumn    = "used"
	accountColumn = "account"
	rateColumn    = "rate"
	// ownLimitColumn is the limit in the JSON of customers ls, whose `limit` may be that of the rule.
	ownLimitColumn = "own_limit"
)

var (
	// TermColumns have their meaning even if a key has their name. broughtColumns then leave it to the key.
	TermColumns    = []string{limitColumn, anchorColumn, budgetColumn}
	broughtColumns = []string{balanceColumn, usedColumn, accountColumn, rateColumn}
	// settingColumns are those of which a file needs one.
	settingColumns = []string{limitColumn, anchorColumn, balanceColumn, usedColumn, rateColumn}
)

// maxIgnored bounds the names that are kept of the columns that an import ignores: each line of JSON can have others.
const maxIgnored = 50

// columns says what the columns of an import mean: one of the constants above, or a key with sheet.KeyPrefix.
type columns struct {
	keys []string
	// rateKeys are those of the domain's rates. They are keys only in a file with a column for the rate.
	rateKeys []string
	// given has the meanings that flags give, by PlainName. That of a column to ignore is "".
	given map[string]string
	// unseen has the flags that name a column which the file has not shown yet, by the column's PlainName.
	unseen map[string]columnFlag
	// meanings has those of the columns that the file has shown, and ignored the names of the others.
	meanings map[string]string
	ignored  []string
	// last is the answer of bind for the names that it was asked for last, which most rows share.
	last binding
}

// columnFlag is a flag that names a column.
type columnFlag struct{ name, header string }

type binding struct {
	names, meanings []string
	problem         error
}

// newColumns takes the keys of the domain's budgets and of its rates, and the flags --column and --ignore.
func newColumns(keys, rateKeys, renamed, ignore []string) (*columns, error) {
	cs := &columns{
		keys: keys, rateKeys: rateKeys, unseen: map[string]columnFlag{}, meanings: map[string]string{}, ignored: []string{},
	}
	given := map[string]string{}
	for _, text := range renamed {
		name, header, _ := strings.Cut(text, "=")
		meaning := cs.byName(strings.TrimSpace(name), []string{rateColumn})
		if header == "" || meaning == "" {
			names := slices.Concat(keys, TermColumns, []string{balanceColumn, usedColumn, rateColumn})
			return nil, cli.Usagef("--column %s: expected NAME=HEADER, where NAME is one of %s", text,
				strings.Join(names, ", "))
		}
		if other, twice := given[PlainName(header)]; twice && other != meaning {
			return nil, cli.Usagef("--column %s: another --column already maps that column", text)
		}
		given[PlainName(header)] = meaning
		cs.expect("--column", header)
	}
	for _, header := range ignore {
		given[PlainName(header)] = ""
		cs.expect("--ignore", header)
	}
	cs.given = given
	return cs, nil
}

// expect notes that a flag names a column.
func (cs *columns) expect(flag, header string) {
	cs.unseen[PlainName(header)] = columnFlag{flag, header}
}

// paths returns the headers of flags that lead into objects, if the file is JSON.
func (cs *columns) paths() (all []string) {
	for _, f := range cs.unseen {
		if strings.Contains(f.header, ".") {
			all = append(all, f.header)
		}
	}
	slices.Sort(all)
	return all
}

// PlainName returns the name of a column without case, space and punctuation: "Customer ID" and customer_id are the
// same.
func PlainName(name string) string {
	plain := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
	if plain == "" {
		return strings.TrimSpace(name) // like #
	}
	return plain
}

// flagName returns the PlainName by which flags know a column. They may leave out the prefix of a key.
func flagName(name string, flags func(plain string) bool) string {
	key, prefixed := strings.CutPrefix(name, sheet.KeyPrefix)
	isOwnName := slices.Contains(TermColumns, key) || slices.Contains(broughtColumns, key)
	if prefixed && !isOwnName && !flags(PlainName(name)) {
		return PlainName(key)
	}
	return PlainName(name)
}

func (cs *columns) isGiven(plain string) bool {
	_, ok := cs.given[plain]
	return ok
}

// lookUp returns the meaning of a column among others, "" for none.
func (cs *columns) lookUp(name string, others []string) string {
	if meaning, ok := cs.given[flagName(name, cs.isGiven)]; ok {
		return meaning
	}
	meaning := cs.byName(name, others)
	for _, taken := range cs.given {
		if taken == meaning { // --column has given it to another one
			return ""
		}
	}
	return meaning
}

// byName is lookUp without the flags.
func (cs *columns) byName(name string, others []string) string {
	if strings.HasPrefix(name, sheet.KeyPrefix) {
		return name
	}
	plain := PlainName(name)
	keys := cs.keys
	if len(keys) == 0 || slices.Contains(others, rateColumn) {
		keys = slices.Concat(keys, cs.rateKeys)
	}
	key := slices.Index(keys, name)
	if key < 0 {
		key = slices.IndexFunc(keys, func(k string) bool { return PlainName(k) == plain })
	}
	switch {
	case name == limitColumn && slices.Contains(others, ownLimitColumn):
		return ""
	case slices.Contains(TermColumns, plain):
		return plain
	case key >= 0 && !slices.Contains(others, sheet.KeyPrefix+keys[key]):
		return sheet.KeyPrefix + keys[key]
	case slices.Contains(broughtColumns, plain):
		return plain
	case name == ownLimitColumn:
		return limitColumn
	case isAnchorWithZone(name):
		return anchorColumn
	}
	return ""
}

// isAnchorWithZone reports whether a name is like "Anchor (Europe/Rome)" or anchor_utc.
func isAnchorWithZone(name string) bool {
	before, _, _ := strings.Cut(name, "(")
	return strings.TrimSuffix(PlainName(before), "utc") == anchorColumn && sheet.NamesZone(name)
}

func (cs *columns) known(name string) bool { return cs.lookUp(name, nil) != "" }

// bind returns the meaning of each cell of a header or an object, and why it cannot be that of an import.
func (cs *columns) bind(cells []sheet.Cell) (meanings []string, problem error) {
	isSame := slices.EqualFunc(cells, cs.last.names, func(c sheet.Cell, name string) bool { return c.Name == name })
	if isSame && len(cells) > 0 {
		return cs.last.meanings, cs.last.problem
	}
	var b binding
	var special []string // the names that change the meaning of others
	for _, c := range cells {
		b.names = append(b.names, c.Name)
		if c.Name == ownLimitColumn || cs.isPrefixedKey(c.Name) && !slices.Contains(special, c.Name) {
			special = append(special, c.Name)
		}
		if !slices.Contains(special, rateColumn) && cs.lookUp(c.Name, nil) == rateColumn {
			special = append(special, rateColumn)
		}
	}
	for _, name := range b.names {
		meaning := cs.lookUp(name, special)
		b.meanings = append(b.meanings, meaning)
		cs.note(name, meaning)
	}
	b.problem = cs.check(b)
	cs.last = b
	return b.meanings, b.problem
}

func (cs *columns) isPrefixedKey(name string) bool {
	key, prefixed := strings.CutPrefix(name, sheet.KeyPrefix)
	return prefixed && slices.Contains(cs.keys, key)
}

// note remembers a column that the file has.
func (cs *columns) note(name, meaning string) {
	delete(cs.unseen, flagName(name, func(plain string) bool { return cs.unseen[plain] != columnFlag{} }))
	switch {
	case meaning != "":
		cs.meanings[name] = meaning
	case name != "" && len(cs.ignored) < maxIgnored && !slices.Contains(cs.ignored, name):
		cs.ignored = append(cs.ignored, name)
	}
}

func (cs *columns) check(b binding) error {
	has := map[string]bool{}
	hasKey := false
	for _, meaning := range b.meanings {
		key, isKey := strings.CutPrefix(meaning, sheet.KeyPrefix)
		if meaning != "" && has[meaning] {
			return fmt.Errorf("two columns map to %s; remove or rename one", key)
		}
		has[meaning] = true
		hasKey = hasKey || isKey
	}
	switch {
	case !hasKey:
		return missingColumn(cs.wantedKeys(), b.names)
	case !slices.ContainsFunc(settingColumns, func(meaning string) bool { return has[meaning] }):
		return missingColumn(settingColumns, b.names)
	}
	return nil
}

// wantedKeys returns the keys of which a file needs one.
func (cs *columns) wantedKeys() []string {
	if len(cs.keys) == 0 {
		return cs.rateKeys
	}
	return cs.keys
}

// checkFlags returns an error if the file has not shown a column that --column or --where names.
func (cs *columns) checkFlags() error {
	names := slices.Concat(slices.Sorted(maps.Keys(cs.meanings)), cs.ignored)
	for _, plain := range slices.Sorted(maps.Keys(cs.unseen)) {
		f := cs.unseen[plain]
		if f.name == "--ignore" {
			continue
		}
		text := fmt.Sprintf("%s names the column %q, which the file does not have; ", f.name, f.header)
		if near := nearestColumn(f.header, names); near != "" {
			return fmt.Errorf("%sdid you mean %q?", text, near)
		}
		return errors.New(text + listColumns(names))
	}
	return nil
}

// warnings says where the columns may not be read as they were meant.
func (cs *columns) warnings() (all []string) {
	for _, plain := range slices.Sorted(maps.Keys(cs.unseen)) {
		header := cs.unseen[plain].header
		all = append(all, fmt.Sprintf("--ignore names the column %q, which the file does not have", header))
	}
	isFlagged := func(name string) bool { return cs.isGiven(PlainName(name)) }
	unflagged := slices.DeleteFunc(slices.Clone(cs.ignored), isFlagged)
	for _, meaning := range []string{limitColumn, anchorColumn} {
		if near := nearestColumn(meaning, unflagged); near != "" && cs.nameOf(meaning) == "" {
			const text = "no column is read as %s; to use %q, pass --column '%[1]s=%[2]s'"
			all = append(all, fmt.Sprintf(text, meaning, near))
		}
	}
	return all
}

// nameOf returns the name of a column with a meaning, "" if the file has shown none.
func (cs *columns) nameOf(meaning string) string {
	for name, has := range cs.meanings {
		if has == meaning {
			return name
		}
	}
	return ""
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
	return fmt.Sprintf("The columns %.200q are read as keys; --ignore HEADER skips one.", keys)
}

// nearestColumn returns the name that is most like a wanted one, or else the first that contains it, or "".
func nearestColumn(wanted string, names []string) string {
	if near := rules.Nearest(wanted, names); near != "" {
		return near
	}
	for _, name := range names {
		if strings.Contains(PlainName(name), PlainName(wanted)) {
			return name
		}
	}
	return ""
}

func listColumns(names []string) string {
	return fmt.Sprintf("the columns are %.200q", names[:min(len(names), 12)])
}

func missingColumn(wanted, names []string) error {
	if len(names) < 2 {
		return fmt.Errorf("expected a header with columns like %s, got %.80q; export the list as CSV", wanted[0],
			strings.Join(names, ""))
	}
	like := "HEADER"
	if near := nearestColumn(wanted[0], names); near != "" {
		like = near
	}
	return fmt.Errorf("no column is named %s; %s. Rename one, or pass --column '%s=%.200s'; "+
		"if the file is not a table, export it as CSV",
		strings.Join(wanted, " or "), listColumns(names), wanted[0], like)
}
