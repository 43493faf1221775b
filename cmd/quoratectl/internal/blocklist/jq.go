package blocklist

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/cmd/quoratectl/internal/sheet"
	"github.com/quorate/quorate/coordinator/rules/normal"
)

// maxPaths bounds the paths in a jq line, and maxNesting how deep they go.
const maxPaths, maxNesting = 6, 16

var (
	// jq takes a bareName after a dot, and a quotableName in double quotes. A shell changes neither of them.
	bareName     = regexp.MustCompile(`^[A-Za-z_]\w{0,63}$`)
	quotableName = regexp.MustCompile(`^[\w @:./-]{1,64}$`)
)

// refuseOtherJSON returns an error with a jq line that takes the values of a key out of a text. It returns nil if the
// text is no JSON, or if its rows have the key, so that their own problems say more.
func refuseOtherJSON(text, key string) error {
	if key == "" || !sheet.IsJSON(text) {
		return nil
	}
	search := pathSearch{key: key}
	for d := json.NewDecoder(strings.NewReader(text)); ; {
		var value any
		err := d.Decode(&value)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil || hasColumn(value, key) {
			return nil //nolint:nilerr // the reader of rows has reported it, with its line
		}
		search.visit(value, "", "", 0)
	}
	filter := ".PATH[].NAME"
	if len(search.paths) > 0 {
		filter = strings.Join(search.paths, ", ") + " | values"
	}
	return fmt.Errorf("this JSON is neither a list of values nor rows that have %q. Extract the values, "+
		"check that you want all of them, and pass them with --file -:\n  jq -r '%s' FILE", key, filter)
}

// hasColumn reports whether a row, or one in a list, has a single value for a key.
func hasColumn(value any, key string) bool {
	if rows, ok := value.([]any); ok {
		return slices.ContainsFunc(rows, func(row any) bool { return hasColumn(row, key) })
	}
	row, _ := value.(map[string]any)
	for name, member := range row {
		switch member.(type) {
		case []any, map[string]any:
		default:
			if isHeading(name, key) {
				return true
			}
		}
	}
	return false
}

// pathSearch finds the paths, as jq writes them, at which JSON has values of a key.
type pathSearch struct {
	key   string
	paths []string
}

// visit searches the value at a path. name is that of the last member on the way.
func (s *pathSearch) visit(value any, path, name string, depth int) {
	if depth > maxNesting || len(s.paths) == maxPaths {
		return
	}
	switch value := value.(type) {
	case []any:
		for _, each := range value {
			s.visit(each, cmp.Or(path, ".")+"[]?", name, depth+1)
		}
	case map[string]any:
		for _, member := range slices.Sorted(maps.Keys(value)) {
			if bareName.MatchString(member) {
				s.visit(value[member], path+"."+member, member, depth+1)
			} else if quotableName.MatchString(member) {
				s.visit(value[member], path+`."`+member+`"`, member, depth+1)
			}
		}
	default:
		if !slices.Contains(s.paths, path) && s.isWanted(name, fmt.Sprint(value)) {
			s.paths = append(s.paths, path)
		}
	}
}

func (s *pathSearch) isWanted(name, value string) bool {
	if normal.IsAddressKey(s.key) {
		_, ok := normal.ParseRange(value)
		return ok
	}
	return isHeading(name, s.key) || isHeading(name, s.key+"s")
}
