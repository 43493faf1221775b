package backup

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"hash"
	"maps"
	"slices"
	"strconv"
)

// checksum is the SHA-256 of all values of a backup's JSON object but its field "checksum". White space, escapes and
// the order of fields do not count, so a backup may pass through jq or another system's line ends. Stored backups
// depend on the result: it never changes.
//
// It takes the list of accounts piece by piece, because that can have gigabytes.
type checksum struct {
	hash hash.Hash
	// rest is what follows the accounts.
	rest []byte
}

// newChecksum begins the checksum of a JSON object. If that has the field "accounts" as an empty list, the caller
// writes the elements, each as appendText returns it.
func newChecksum(head []byte) (*checksum, error) {
	in := json.NewDecoder(bytes.NewReader(head))
	in.UseNumber()
	if _, err := in.Token(); err != nil {
		return nil, err
	}
	fields, err := canonicalFields(in)
	if err != nil {
		return nil, err
	}
	delete(fields, "checksum")
	text := []byte("{")
	gap := 0
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		text = appendText(text, name)
		if name == accountsField {
			gap = len(text) + len("[")
		}
		text = append(text, fields[name]...)
	}
	c := &checksum{hash: sha256.New(), rest: append(text[gap:], '}')}
	c.hash.Write(text[:gap])
	return c, nil
}

func (c *checksum) Write(accounts []byte) (int, error) { return c.hash.Write(accounts) }

// end returns the checksum. Nothing may be written afterwards.
func (c *checksum) end() string {
	c.hash.Write(c.rest)
	return fmt.Sprintf("sha256:%x", c.hash.Sum(nil))
}

// canonical returns the next value in one unambiguous form.
func canonical(in *json.Decoder) ([]byte, error) {
	token, err := in.Token()
	if err != nil {
		return nil, err
	}
	var out []byte
	switch token {
	case json.Delim('{'):
		fields, err := canonicalFields(in)
		if err != nil {
			return nil, err
		}
		for _, name := range slices.Sorted(maps.Keys(fields)) {
			out = append(appendText(out, name), fields[name]...)
		}
	case json.Delim('['):
		for in.More() {
			item, err := canonical(in)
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

// canonicalFields returns the fields of an object by name. It refuses a name that is there twice, because only one of
// the values would count.
func canonicalFields(in *json.Decoder) (map[string][]byte, error) {
	fields := map[string][]byte{}
	for in.More() {
		token, err := in.Token()
		if err != nil {
			return nil, err
		}
		name, _ := token.(string)
		if fields[name] != nil {
			return nil, fmt.Errorf("the field %q appears twice. Remove one of them", name)
		}
		if fields[name], err = canonical(in); err != nil {
			return nil, err
		}
	}
	return fields, nil
}

func appendText(b []byte, s string) []byte {
	b = strconv.AppendInt(b, int64(len(s)), 10)
	return append(append(b, ':'), s...)
}
