package rules

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Input says how new documents are read. The zero Input reads as the function Parse.
type Input struct {
	// Dialect is for the documents that name none.
	Dialect Dialect
	// MergeDomains gives `merge: true` to the documents that do not have this key.
	MergeDomains bool
	// InForce are the rules that the documents follow, or nil. What these have already is not refused by a newer check.
	InForce *Set
}

// Parse is the function Parse with these settings. It also returns the documents to store, which have the settings in
// their text. The lines in problems and rules are those of sources.
func (in Input) Parse(sources []quota.Source) (set *Set, stored []quota.Source, err error) {
	b := &builder{allowed: allowedAfter(in.InForce), inForce: in.InForce, outer: in.Dialect, mergeDomains: in.MergeDomains}
	if set, err = b.read(sources); err == nil {
		err = Vet(in.InForce, set)
	}
	if err != nil {
		return nil, nil, err
	}
	if len(b.implied) == 0 {
		return set, sources, nil
	}
	stored = slices.Clone(sources)
	var last impliedKey
	for i, src := range stored {
		if keys := b.implied[src.Name]; len(keys) > 0 {
			stored[i].Text, last = withKeys(src.Text, keys), keys[0]
		}
	}
	// YAML has more forms than withKeys knows.
	b = &builder{anywhere: true, outer: in.Dialect, mergeDomains: in.MergeDomains}
	if again, err := b.read(stored); err != nil || len(b.implied) > 0 || len(Diff(set, again)) > 0 {
		return nil, nil, Problems{
			{
				Message: "the " + last.key + " cannot be added to these documents automatically; add `" + last.key + ": " +
					last.value + "` next to each `domain`",
			},
		}
	}
	return set, stored, nil
}

// Parse is Input.Parse for documents that have this dialect unless they name their own.
func (d Dialect) Parse(sources []quota.Source) (set *Set, stored []quota.Source, err error) {
	return Input{Dialect: d}.Parse(sources)
}
