package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
)

// checksum returns the SHA-256 of all values of a JSON object but its field "checksum". White space, escapes and
// the order of fields do not count, so a backup may pass through jq or another system's line ends. Stored backups
// depend on the result: it never changes.
func checksum(text []byte) (string, error) {
	in := json.NewDecoder(bytes.NewReader(text))
	in.UseNumber()
	all, err := canonical(in, 0)
	return fmt.Sprintf("sha256:%x", sha256.Sum256(all)), err
}

// canonical returns the next value in one unambiguous form.
func canonical(in *json.Decoder, depth int) ([]byte, error) {
	token, err := in.Token()
	if err != nil {
		return nil, err
	}
	var out []byte
	switch token {
	case json.Delim('{'):
		if out, err = canonicalFields(in, depth); err != nil {
			return nil, err
		}
	case json.Delim('['):
		for in.More() {
			item, err := canonical(in, depth+1)
			if err != nil {
				return nil, err
			}
			out = append(out, item...)
		}
	case nil:
		return []byte("null"), nil
	default:
		if s, ok := token.(string); ok {
			return appendText(nil, s), nil
		}
		return fmt.Appendf(nil, "%v;", token), nil
	}
	end, err := in.Token()
	return fmt.Appendf(nil, "%v%s%v", token, out, end), err
}

// canonicalFields returns the fields of an object, sorted. It refuses a name that is there twice, because only one of
// the values would count.
func canonicalFields(in *json.Decoder, depth int) (out []byte, err error) {
	fields := map[string][]byte{}
	for in.More() {
		token, err := in.Token()
		if err != nil {
			return nil, err
		}
		name, _ := token.(string)
		if fields[name] != nil {
			return nil, fmt.Errorf("the field %q is there twice. Remove one of them", name)
		}
		if fields[name], err = canonical(in, depth+1); err != nil {
			return nil, err
		}
	}
	if depth == 0 {
		delete(fields, "checksum")
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		out = append(appendText(out, name), fields[name]...)
	}
	return out, nil
}

func appendText(b []byte, s string) []byte { return fmt.Appendf(b, "%d:%s", len(s), s) }
