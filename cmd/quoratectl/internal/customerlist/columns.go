package customerlist

import (
	"cmp"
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

// The non-key columns of an import.
const (
	limitColumn   = "limit"
	anchorColumn  = "anchor"
	budgetColumn  = "budget"
	balanceColumn = "balance"
	usedColumn    = "used"
	accountColumn = "account"
	rateColumn    = "rate"
	// ownLimitColumn is the custom limit in the JSON of `customers ls`, where `limit` may be the rule's.
	ownLimitColumn = "own_limit"
	// planPrefix is followed by a key that selects the customer's plan.
	planPrefix = "the plan's "
)

var (
	// TermColumns take precedence over a descriptor key with the same name. secondaryColumns do not.
	TermColumns      = []string{limitColumn, anchorColumn, budgetColumn}
	secondaryColumns = []string{balanceColumn, usedColumn, accountColumn, rateColumn}
	// A file must have a plan, or at least one of settingColumns.
	settingColumns = []string{limitColumn, anchorColumn, balanceColumn, usedColumn, rateColumn}
)

// maxIgnored caps how many ignored column names are remembered, because every JSON line can introduce new ones.
const maxIgnored = 50

// columns assigns a role to each column of an import: one of the constants above, or a descriptor key prefixed with
// sheet.KeyPrefix or planPrefix.
type columns struct {
	keys []string
	// rateKeys are the keys of the domain's rate limits. They count as keys only if the file has a rate column.
	rateKeys []string
	// planKeys select among the plans of the domain's counters. Every other role takes precedence.
	planKeys []string
	// overrides holds the roles set by flags, by PlainName. An ignored column maps to "".
	overrides map[string]string
	// unseen holds the flags whose column has not appeared in the file yet, by the column's PlainName.
	unseen map[string]columnFlag
	// roles maps each recognized column seen so far to its role. ignored lists the other columns.
	roles   map[string]string
	ignored []string
	// last caches the latest result of bind, because most rows have the same columns.
	last binding
}

// columnFlag is a flag that names a column.
type columnFlag struct{ name, header string }

type binding struct {
	names, roles []string
	problem      error
}

// newColumns takes the keys of the domain, and the values of --column and --ignore.
func newColumns(keys Keys, renamed, ignore []string) (*columns, error) {
	cs := &columns{
		keys: keys.Budgets, rateKeys: keys.Rates, planKeys: keys.Plans,
		unseen: map[string]columnFlag{}, roles: map[string]string{}, ignored: []string{},
	}
	overrides := map[string]string{}
	for _, text := range renamed {
		name, header, _ := strings.Cut(text, "=")
		name = strings.TrimSpace(name)
		role := cmp.Or(cs.byName(name, nil), cs.byName(name, []string{rateColumn}))
		if header == "" || role == "" {
			names := slices.Concat(cs.keys, cs.onlyPlanKeys(), TermColumns, []string{balanceColumn, usedColumn, rateColumn})
			return nil, cli.Usagef("--column %s: expected NAME=HEADER, where NAME is one of %s", text,
				strings.Join(names, ", "))
		}
		if other, exists := overrides[PlainName(header)]; exists && other != role {
			return nil, cli.Usagef("--column %s: another --column already maps that column", text)
		}
		overrides[PlainName(header)] = role
		cs.expect("--column", header)
	}
	for _, header := range ignore {
		overrides[PlainName(header)] = ""
		cs.expect("--ignore", header)
	}
	cs.overrides = overrides
	return cs, nil
}

// onlyPlanKeys returns the plan keys that identify no customer.
func (cs *columns) onlyPlanKeys() []string {
	return slices.DeleteFunc(slices.Clone(cs.planKeys), func(key string) bool { return slices.Contains(cs.keys, key) })
}

// keyOf returns the descriptor key that a role stands for, or "".
func keyOf(role string) string {
	for _, prefix := range []string{sheet.KeyPrefix, planPrefix} {
		if key, found := strings.CutPrefix(role, prefix); found {
			return key
		}
	}
	return ""
}

// expect records that a flag refers to a column.
func (cs *columns) expect(flag, header string) {
	cs.unseen[PlainName(header)] = columnFlag{flag, header}
}

// paths returns the dotted headers named by flags, which select nested fields in JSON input.
func (cs *columns) paths() (all []string) {
	for _, f := range cs.unseen {
		if strings.Contains(f.header, ".") {
			all = append(all, f.header)
		}
	}
	slices.Sort(all)
	return all
}

// PlainName normalizes a column name by dropping case, spaces and punctuation, so that "Customer ID" equals
// customer_id.
func PlainName(name string) string {
	plain := strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, name)
	if plain == "" {
		return strings.TrimSpace(name) // only punctuation, like #
	}
	return plain
}

// flagName returns the PlainName by which flags refer to a column. Flags may omit sheet.KeyPrefix.
func flagName(name string, flags func(plain string) bool) string {
	key, prefixed := strings.CutPrefix(name, sheet.KeyPrefix)
	isReserved := slices.Contains(TermColumns, key) || slices.Contains(secondaryColumns, key)
	if prefixed && !isReserved && !flags(PlainName(name)) {
		return PlainName(key)
	}
	return PlainName(name)
}

func (cs *columns) hasOverride(plain string) bool {
	_, ok := cs.overrides[plain]
	return ok
}

// lookUp returns a column's role, or "" if it has none. The role can depend on the other columns.
func (cs *columns) lookUp(name string, others []string) string {
	if role, ok := cs.overrides[flagName(name, cs.hasOverride)]; ok {
		return role
	}
	role := cs.byName(name, others)
	for _, taken := range cs.overrides {
		isSameKey := keyOf(role) != "" && keyOf(taken) == keyOf(role)
		if taken == role || isSameKey { // --column assigned this role to another column
			return ""
		}
	}
	return role
}

// byName is like lookUp, but ignores the flags.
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
	case slices.Contains(secondaryColumns, plain):
		return plain
	case name == ownLimitColumn:
		return limitColumn
	case isAnchorWithZone(name):
		return anchorColumn
	}
	for _, key := range cs.planKeys {
		if PlainName(key) == plain && !slices.Contains(others, sheet.KeyPrefix+key) {
			return planPrefix + key
		}
	}
	return ""
}

// isAnchorWithZone reports whether a name is like "Anchor (Europe/Rome)" or anchor_utc.
func isAnchorWithZone(name string) bool {
	before, _, _ := strings.Cut(name, "(")
	return strings.TrimSuffix(PlainName(before), "utc") == anchorColumn && sheet.NamesZone(name)
}

func (cs *columns) known(name string) bool { return cs.lookUp(name, nil) != "" }

// bind returns the role of each cell in a header or JSON object, and an error if the columns cannot be imported.
func (cs *columns) bind(cells []sheet.Cell) (roles []string, problem error) {
	isSame := slices.EqualFunc(cells, cs.last.names, func(c sheet.Cell, name string) bool { return c.Name == name })
	if isSame && len(cells) > 0 {
		return cs.last.roles, cs.last.problem
	}
	var b binding
	var special []string // columns that affect the roles of others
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
		role := cs.lookUp(name, special)
		b.roles = append(b.roles, role)
		cs.record(name, role)
	}
	b.problem = cs.check(b)
	cs.last = b
	return b.roles, b.problem
}

func (cs *columns) isPrefixedKey(name string) bool {
	key, prefixed := strings.CutPrefix(name, sheet.KeyPrefix)
	return prefixed && (slices.Contains(cs.keys, key) || slices.Contains(cs.planKeys, key))
}

// record marks a column as seen in the file.
func (cs *columns) record(name, role string) {
	delete(cs.unseen, flagName(name, func(plain string) bool { return cs.unseen[plain] != columnFlag{} }))
	switch {
	case role != "":
		cs.roles[name] = role
	case name != "" && len(cs.ignored) < maxIgnored && !slices.Contains(cs.ignored, name):
		cs.ignored = append(cs.ignored, name)
	}
}

func (cs *columns) check(b binding) error {
	has := map[string]bool{}
	hasKey := false
	hasPlan := false
	for _, role := range b.roles {
		key, isKey := strings.CutPrefix(role, sheet.KeyPrefix)
		if role != "" && has[role] {
			return fmt.Errorf("two columns map to %s; remove or rename one", key)
		}
		has[role] = true
		hasKey = hasKey || isKey
		hasPlan = hasPlan || slices.Contains(cs.planKeys, keyOf(role))
	}
	switch {
	case !hasKey:
		return missingColumn(cs.wantedKeys(), b.names)
	case !hasPlan && !slices.ContainsFunc(settingColumns, func(role string) bool { return has[role] }):
		return missingColumn(slices.Concat(cs.planKeys, settingColumns), b.names)
	}
	return nil
}

// wantedKeys returns the keys of which a file must have at least one.
func (cs *columns) wantedKeys() []string {
	if len(cs.keys) == 0 {
		return cs.rateKeys
	}
	return cs.keys
}

// checkFlags returns an error if --column or --where refers to a column that is not in the file.
func (cs *columns) checkFlags() error {
	names := slices.Concat(slices.Sorted(maps.Keys(cs.roles)), cs.ignored)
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

// warnings reports likely mistakes in the column mapping.
func (cs *columns) warnings() (all []string) {
	for _, plain := range slices.Sorted(maps.Keys(cs.unseen)) {
		header := cs.unseen[plain].header
		all = append(all, fmt.Sprintf("--ignore names the column %q, which the file does not have", header))
	}
	isFlagged := func(name string) bool { return cs.hasOverride(PlainName(name)) }
	unflagged := slices.DeleteFunc(slices.Clone(cs.ignored), isFlagged)
	for _, role := range slices.Concat([]string{limitColumn, anchorColumn}, cs.planKeys) {
		isRead := cmp.Or(cs.nameOf(role), cs.nameOf(planPrefix+role), cs.nameOf(sheet.KeyPrefix+role)) != ""
		if near := nearestColumn(role, unflagged); near != "" && !isRead {
			const text = "no column is read as %s; to use %q, pass --column '%[1]s=%[2]s'"
			all = append(all, fmt.Sprintf(text, role, near))
		}
	}
	return all
}

// nameOf returns the name of a column with the given role, or "" if there is none.
func (cs *columns) nameOf(role string) string {
	for name, columnRole := range cs.roles {
		if columnRole == role {
			return name
		}
	}
	return ""
}

// hint suggests --ignore, in case rows are invalid because a column happens to be named like a key.
func (cs *columns) hint() string {
	var keys []string
	for name, role := range cs.roles {
		if strings.HasPrefix(role, sheet.KeyPrefix) {
			keys = append(keys, name)
		}
	}
	slices.Sort(keys)
	if len(keys) < 2 {
		return ""
	}
	return fmt.Sprintf("The columns %.200q are read as keys; --ignore HEADER skips one.", keys)
}

// nearestColumn returns the name most similar to wanted, or else the first that contains it, or "".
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
	suggestion := "HEADER"
	if near := nearestColumn(wanted[0], names); near != "" {
		suggestion = near
	}
	return fmt.Errorf("no column is named %s; %s. Rename one, or pass --column '%s=%.200s'; "+
		"if the file is not a table, export it as CSV",
		strings.Join(wanted, " or "), listColumns(names), wanted[0], suggestion)
}
