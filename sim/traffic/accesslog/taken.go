package accesslog

import (
	"fmt"
	"slices"
	"strings"
)

// taken says where the values of the requests have come from.
type taken struct {
	requests int
	formats  []string
	time     []string // plain names
	fields   []origin // by the number of the Field
}

type origin struct {
	names        []string // plain
	clientSigns           // of an address
	hasLostQuery bool     // of a path
}

func note(names *[]string, name string) {
	if !slices.Contains(*names, name) {
		*names = append(*names, name)
	}
}

// Format returns the format of the log, "" if it has no requests.
func (l *Log) Format() string { return strings.Join(l.taken.formats, " and ") }

// Fields returns the names of the fields that can be mapped to a key.
func (l *Log) Fields() []string { return l.record.names }

// Taken says for people which fields were read so far, like "time from ts, path from request.uri".
func (l *Log) Taken() string {
	parts := []string{"time from " + l.spelled(l.taken.time)}
	for i, o := range l.taken.fields {
		if len(o.names) > 0 {
			parts = append(parts, l.fields[i].Key+" from "+l.spelled(o.names))
		}
	}
	return strings.Join(parts, ", ")
}

func (l *Log) spelled(names []string) string {
	var all []string
	for _, name := range names {
		all = append(all, l.record.spelled(name))
	}
	return strings.Join(all, " or ")
}

// Doubts says in sentences why the requests so far may not be what the log means.
func (l *Log) Doubts() (all []string) {
	for i, o := range l.taken.fields {
		key, from := l.fields[i].Key, l.spelled(o.names)
		if o.noAddress > l.taken.requests/2 {
			all = append(all, fmt.Sprintf("Most values of %s are not IP addresses. If %s is in another field, "+
				"name it with --map %s=FIELD.", from, key, key))
		}
		if doubt := l.proxyDoubt(o.clientSigns, key, from); doubt != "" {
			all = append(all, doubt)
		}
		if o.hasLostQuery && l.isEnvoys() {
			all = append(all, fmt.Sprintf("The log is Envoy's, but %s was replayed without its query. "+
				"If Envoy sends the header :path, which has the query, add --as-written.", key))
		}
	}
	if l.clock.minutes {
		all = append(all, "Some times have no seconds, so the requests of a minute are spread evenly over it, and bursts are lost.")
	}
	if l.clock.days {
		all = append(all, "The times are numbers like 46000.5. They are interpreted as spreadsheet dates, "+
			"counted from 30 December 1899.")
	}
	if l.clock.small {
		all = append(all, "The times are too small for Unix times. They are interpreted as relative seconds, "+
			"so the dates shown are arbitrary.")
	}
	return all
}
