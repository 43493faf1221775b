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
	"github.com/quorate/quorate/coordinator/text/shell"
)

// maxPaths and maxNesting limit the number and depth of the paths in a suggested jq filter.
const maxPaths, maxNesting = 6, 16

var (
	// jq accepts a bareName after a dot, and a quotableName in double quotes. Both are safe to paste into a shell.
	bareName     = regexp.MustCompile(`^[A-Za-z_]\w{0,63}$`)
	quotableName = regexp.MustCompile(`^[\w @:./-]{1,64}$`)
)

// unsupportedJSONError returns an error that suggests a jq command to extract the key's values. It returns nil if text
// is not JSON, or if its rows have the key, in which case the per-row errors are more useful.
func unsupportedJSONError(text, key string) error {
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
			return nil //nolint:nilerr // the row parser has already reported it, with a line number
		}
		search.visit(value, "", "", 0)
	}
	filter := ".PATH[].NAME"
	if len(search.paths) > 0 {
		filter = strings.Join(search.paths, ", ") + " | values"
	}
	return fmt.Errorf("this JSON is neither a list of values nor rows that have %q. Extract the values, "+
		"check that you want all of them, and pass them with --file -:\n  jq -r %s FILE", key, shell.Quote(filter))
}

// hasColumn reports whether an object, or any object in an array, has a scalar value for key.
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

// pathSearch collects the jq paths at which a JSON document has values of a key.
type pathSearch struct {
	key   string
	paths []string
}

// visit searches the value at path. name is the innermost member name on that path.
func (s *pathSearch) visit(value any, path, name string, depth int) {
	if depth > maxNesting || len(s.paths) == maxPaths {
		return
	}
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			s.visit(element, cmp.Or(path, ".")+"[]?", name, depth+1)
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
