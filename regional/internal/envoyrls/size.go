package envoyrls

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/enforce"
)

// maxEntries is how many entries all descriptors of a request may have together: as many as rules can match.
const maxEntries = enforce.MaxDescriptors * rules.MaxDepth

// parts counts the repeated fields of a request. An empty one takes two bytes on the wire and a hundred in memory,
// so readers count first, and keep only what is allowed.
type parts struct{ descriptors, entries int }

func (p parts) allowed() bool {
	return p.descriptors <= enforce.MaxDescriptors && p.entries <= maxEntries
}

// check returns an enforce.ErrTooManyDescriptors unless the request is allowed.
func (p parts) check() error {
	switch {
	case p.allowed():
		return nil
	case p.descriptors > enforce.MaxDescriptors:
		return fmt.Errorf("%w: it has %d", enforce.ErrTooManyDescriptors, p.descriptors)
	}
	return entriesError(p.entries)
}

// entriesError is the number of entries of a request that has too many.
type entriesError int

func (e entriesError) Error() string {
	return fmt.Sprintf("rate limit descriptors have too many entries: at most %d are allowed in one request, "+
		"and no rule matches more than %d in one descriptor; got %d",
		maxEntries, rules.MaxDepth, int(e))
}

func (entriesError) Unwrap() error { return enforce.ErrTooManyDescriptors }

// partsOfJSON counts the objects of a request in JSON by how deep they lie. It does not check the syntax.
func partsOfJSON(text []byte) (p parts) {
	const descriptor, entry = len(`{[{`), len(`{[{[{`)
	depth, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '}', c == ']':
			depth--
		case c == '[':
			depth++
		case c == '{':
			switch depth++; depth {
			case descriptor:
				p.descriptors++
			case entry:
				p.entries++
			}
		}
	}
	return p
}
