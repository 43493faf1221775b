package accesslog

import (
	"errors"
	"strings"

	"github.com/tidwall/gjson"
)

// objects is a format with one JSON object a line.
type objects struct {
	*record
	inner map[string]bool // plain names of the objects that have wanted fields
	path  []byte          // of the present field, with plain names
	lines int
}

// describedLines is how many lines of a JSON log are searched for names of fields.
const describedLines = 100

func newObjects(r *record) *objects {
	o := &objects{record: r, inner: map[string]bool{}}
	for name := range r.wanted {
		for i := range len(name) {
			if name[i] == '.' {
				o.inner[name[:i]] = true
			}
		}
	}
	return o
}

var errNotJSON = errors.New("it is not valid JSON")

func (o *objects) read(line string) error {
	if !gjson.Valid(line) {
		return errNotJSON
	}
	all := gjson.Parse(line)
	if o.lines++; o.lines <= describedLines {
		o.describe("", all)
	}
	o.walk(all, 0)
	return nil
}

// walk puts the wanted fields of an object into values. The first depth bytes of path are its name.
func (o *objects) walk(object gjson.Result, depth int) {
	object.ForEach(func(key, value gjson.Result) bool {
		o.path = appendPlain(o.path[:depth], key.Str)
		slot, isWanted := o.wanted[string(o.path)]
		if isWanted {
			o.logged[slot] = true
		}
		if value.IsObject() {
			if o.inner[string(o.path)] {
				o.path = append(o.path, '.')
				o.walk(value, len(o.path))
			}
			return true
		}
		if isWanted {
			if text := scalar(value); text != "" {
				o.values[slot] = text
			}
		}
		return true
	})
}

// scalar returns a value as text, and of a list its first element: so Caddy writes headers. It
// returns "" for no value.
func scalar(value gjson.Result) string {
	if value.IsArray() {
		value = value.Get("0")
	}
	if text := value.String(); text != "-" && !value.IsObject() && !value.IsArray() {
		return text
	}
	return ""
}

// describe notes the names of all fields with a value.
func (o *objects) describe(before string, object gjson.Result) {
	object.ForEach(func(key, value gjson.Result) bool {
		name := before + key.Str
		switch {
		case value.IsObject() && strings.Count(name, ".") < 3:
			o.describe(name+".", value)
		case scalar(value) != "":
			o.slot(name)
		}
		return true
	})
}
