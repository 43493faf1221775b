package rules

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Input holds options for parsing new documents. The zero value behaves like the Parse function.
type Input struct {
	// Dialect is the default for documents that do not set one.
	Dialect Dialect
	// MergeDomains sets `merge: true` in documents that omit the field.
	MergeDomains bool
	// InForce is the rule set currently in effect, or nil. Its contents are exempt from newer validation checks.
	InForce *Set
}

// Parse is like the Parse function, with these options. It also returns the documents to store, with the options
// written into their text. Line numbers in problems and rules refer to sources.
func (in Input) Parse(sources []quota.Source) (set *Set, stored []quota.Source, err error) {
	b := &builder{allowed: allowedAfter(in.InForce), inForce: in.InForce, outer: in.Dialect, mergeDomains: in.MergeDomains}
	set, err = b.read(sources)
	if err == nil {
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
			stored[i].Text = insertKeys(src.Text, keys)
			last = keys[0]
		}
	}
	// insertKeys does not handle every YAML syntax, so verify its output.
	b = &builder{anywhere: true, outer: in.Dialect, mergeDomains: in.MergeDomains}
	if reparsed, err := b.read(stored); err != nil || len(b.implied) > 0 || len(Diff(set, reparsed)) > 0 {
		return nil, nil, Problems{
			{
				Message: "the " + last.key + " cannot be added to these documents automatically; add `" + last.key + ": " +
					last.value + "` next to each `domain`",
			},
		}
	}
	return set, stored, nil
}

// Parse calls Input.Parse with d as the default dialect.
func (d Dialect) Parse(sources []quota.Source) (set *Set, stored []quota.Source, err error) {
	return Input{Dialect: d}.Parse(sources)
}
