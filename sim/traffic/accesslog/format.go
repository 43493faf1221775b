package accesslog

import (
	"errors"
	"slices"
	"strconv"
	"strings"
)

// wanted has the number of each field that somebody needs, by its plain name.
type wanted map[string]int

func (w wanted) add(names ...string) {
	for _, name := range names {
		if _, ok := w[name]; !ok {
			w[name] = len(w)
		}
	}
}

// maxNames is how many names of fields are remembered.
const maxNames = 1000

// record has the wanted fields of the present line.
type record struct {
	wanted wanted
	values []string       // by number
	logged []bool         // by number: some line so far had the field, if only with an empty value
	slots  map[string]int // the number of each of names, -1 if it is not wanted
	names  []string       // of the fields that had a value so far, as the log calls them
}

// set notes a field, unless it is empty.
func (r *record) set(name, value string) {
	if value == "" || value == "-" {
		r.setEmpty(name)
		return
	}
	if slot := r.slot(name); slot >= 0 {
		r.values[slot] = value
		r.logged[slot] = true
	}
}

// setEmpty notes that the log has a field, although the present line has no value for it.
func (r *record) setEmpty(name string) {
	var buf [64]byte
	if slot, ok := r.wanted[string(appendPlain(buf[:0], name))]; ok {
		r.logged[slot] = true
	}
}

func (r *record) slot(name string) int {
	slot, ok := r.slots[name]
	if ok {
		return slot
	}
	if slot, ok = r.wanted[plain(name)]; !ok {
		slot = -1
	}
	if len(r.names) < maxNames && len(name) <= maxValue {
		name = strings.Clone(name)
		r.slots[name], r.names = slot, append(r.names, name)
	}
	return slot
}

// setAll notes words under their names, as far as there are both. It returns the other words.
func (r *record) setAll(names []string, words []word) []word {
	n := min(len(names), len(words))
	for i, w := range words[:n] {
		r.set(names[i], w.text)
	}
	return words[n:]
}

// setUnknown notes words that the format has no name for by their place in the line: column_14.
func (r *record) setUnknown(words []word) {
	for _, w := range words {
		if _, value, ok := w.named(); ok && value == "-" { // user=- is as empty as a bare -
			continue
		}
		r.set("column_"+strconv.Itoa(w.column), w.text)
	}
}

func (r *record) value(name string) string { return r.values[r.wanted[name]] }

func (r *record) isLogged(name string) bool { return r.logged[r.wanted[name]] }

// first returns the first of some wanted fields that has a value.
func (r *record) first(names []string) (name, value string) {
	for _, name := range names {
		if v := r.value(name); v != "" {
			return name, v
		}
	}
	return "", ""
}

// spelled returns the plain name of a field as the log writes it.
func (r *record) spelled(name string) string {
	if i := slices.IndexFunc(r.names, func(n string) bool { return plain(n) == name }); i >= 0 {
		return r.names[i]
	}
	return name
}

// The formats whose lines can be recognized one by one.
const (
	formatJSON     = "JSON"
	formatCombined = "the combined format of nginx"
	formatEnvoy    = "the text format of Envoy"
	formatIstio    = "the text format of Istio"
	formatHAProxy  = "the HTTP format of HAProxy"
	formatAWS      = "the format of AWS load balancers"
)

var (
	errNoFormat = errors.New("unknown format; expected JSON, the text format of nginx, Apache, Envoy, HAProxy, " +
		"AWS load balancers or CloudFront, or CSV with a header row and a time column")
	errArray = errors.New("it is JSON, but neither an array nor one object per line; convert it with jq -c")
)

// readLine reads a line that needs no header, and returns its format. Each format is found by a part that only it
// has. So a prefix of syslog, kubectl or docker compose does not matter, and a further column shifts nothing.
func (l *Log) readLine(line string) (format string, err error) {
	from, to := bracketedTime(line)
	object := strings.Index(line, `{"`)
	switch bare := strings.TrimSpace(line); {
	case bare == "{" || bare == "[" || strings.HasPrefix(bare, "[{"):
		return "", errArray
	case strings.HasPrefix(bare, "{"):
		return formatJSON, l.objects.read(bare)
	case object >= 0 && (from < 0 || object < from) && strings.HasSuffix(bare, "}"):
		return formatJSON, l.objects.read(line[object:])
	case from >= 0:
		return l.text.readAroundTime(line[:from], line[from+1:to], line[to+1:])
	}
	return l.text.readAWS(line)
}

// bracketedTime returns where the brackets around the time of a text format are, or -1.
func bracketedTime(line string) (from, to int) {
	const longest = 40
	for from = 0; ; from++ {
		i := strings.IndexByte(line[from:], '[')
		if i < 0 {
			return -1, -1
		}
		from += i
		n := strings.IndexByte(line[from:min(len(line), from+longest)], ']')
		if n > 0 && isTime(line[from+1:from+n]) && strings.HasPrefix(line[from+n:], "] ") {
			return from, from + n
		}
	}
}

// isTime reports whether a text has the shape of 04/Mar/2026:10:00:01 or of 2026-03-04T10:00:01.
func isTime(text string) bool {
	return len(text) >= 19 && (text[2] == '/' && text[6] == '/' && text[11] == ':' || text[4] == '-' && text[7] == '-' && text[13] == ':')
}
