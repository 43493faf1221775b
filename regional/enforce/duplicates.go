package enforce

import (
	"slices"

	"github.com/quorate/quorate/coordinator/rules"
)

// DropDuplicates removes each descriptor that has the same entries as an earlier one, so that they are charged once. It
// is for requests with one cost for all descriptors, where a fallback can repeat another descriptor: a limit by user or
// else by address, beside a cap by address. It is for quorate's own use.
func (r *Request) DropDuplicates() {
	if len(r.Descriptors) < 2 {
		return
	}
	distinct := r.Descriptors[:0]
	for _, d := range r.Descriptors {
		isEqual := func(earlier Descriptor) bool { return r.sameEntries(earlier.Entries, d.Entries) }
		i := slices.IndexFunc(distinct, isEqual)
		if i < 0 {
			distinct = append(distinct, d)
			continue
		}
		secrets := slices.Concat(distinct[i].Secrets, d.Secrets)
		if len(d.Sources) > len(distinct[i].Sources) { // values from sources match more spellings of a rule
			distinct[i] = d
		}
		distinct[i].Secrets = secrets
	}
	r.Descriptors = distinct
}

// sameEntries reports whether two descriptors of the request are equal.
func (r *Request) sameEntries(a, b []rules.Entry) bool {
	if !r.AnyOrder || len(a) != len(b) {
		return slices.Equal(a, b)
	}
	return !slices.ContainsFunc(a, func(e rules.Entry) bool { return occurrences(a, e) != occurrences(b, e) })
}

func occurrences(entries []rules.Entry, wanted rules.Entry) (n int) {
	for _, e := range entries {
		if e == wanted {
			n++
		}
	}
	return n
}
