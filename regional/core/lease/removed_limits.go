package lease

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
)

// RemovedKeys are the keys that a region's stored configurations still name, although they have no limit of their own
// any more, by rules.EntriesOf. Such a key can be an erased customer's, so it must not stay until the next edit.
//
// Each has the time on the store's clock from which the records can do without it. Its standing shares have refilled by
// then, so it does not differ from the other keys of its rule.
type RemovedKeys map[string]quota.Micros

// RemovedKeys finds them in the records that a was read from.
func (a *Adoption) RemovedKeys(current, prev bucket.Adopted) RemovedKeys {
	removed := RemovedKeys{}
	now, err := decode(current.Blob)
	if err != nil {
		return removed
	}
	before, _ := decode(prev.Blob) // empty if there is none, or this agent cannot read it
	for _, l := range before.Limits {
		removed[rules.EntriesOf(l.Key)] = 0
	}
	for _, single := range []map[string]growth{before.Single, now.Single} {
		for id := range single {
			removed[rules.EntriesOf(quota.Key(id))] = 0
		}
	}
	for _, l := range now.Limits {
		delete(removed, rules.EntriesOf(l.Key))
	}
	for entries := range removed {
		removed[entries] = a.refilledAt(entries)
	}
	return removed
}

// refilledAt returns when the standing shares of a key no longer depend on earlier configurations.
func (a *Adoption) refilledAt(entries string) quota.Micros {
	var longest quota.Micros
	r := a.Set.OnlyFor(entries)
	for i := 0; r != nil && i < len(r.Limits); i++ {
		if l := &r.Limits[i]; a.isLeased(l) {
			longest = max(longest, a.refilling(l))
		}
	}
	return max(a.since, a.emptyAt) + longest
}

// Due returns the keys that the records can do without at now.
func (k RemovedKeys) Due(now quota.Micros) RemovedKeys {
	due := maps.Clone(k)
	maps.DeleteFunc(due, func(_ string, at quota.Micros) bool { return now < at })
	return due
}

// DeleteFrom returns a record without these keys. It keeps the fields that only a later release knows.
func (k RemovedKeys) DeleteFrom(record bucket.Adopted) (bucket.Adopted, error) {
	var fields map[string]json.RawMessage
	var parts struct {
		Limits []json.RawMessage          `json:"limits"`
		Single map[string]json.RawMessage `json:"single"`
	}
	if !isReadable(record) {
		return record, nil
	}
	if err := errors.Join(json.Unmarshal(record.Blob, &fields), json.Unmarshal(record.Blob, &parts)); err != nil {
		return record, fmt.Errorf("decode configuration record %d: %w", record.Version, err)
	}
	limits := slices.DeleteFunc(parts.Limits, func(text json.RawMessage) bool {
		var l blobLimit
		return json.Unmarshal(text, &l) == nil && k.has(l.Key)
	})
	maps.DeleteFunc(parts.Single, func(id string, _ json.RawMessage) bool { return k.has(quota.Key(id)) })

	edited := map[string]any{}
	for name, value := range fields {
		edited[name] = value
	}
	edited["limits"] = limits
	edited["single"] = parts.Single
	text, err := json.Marshal(edited)
	if err != nil {
		return record, fmt.Errorf("encode configuration record %d: %w", record.Version, err)
	}
	record.Blob = text
	return record, nil
}

func (k RemovedKeys) has(key quota.Key) bool {
	_, ok := k[rules.EntriesOf(key)]
	return ok
}

func isReadable(record bucket.Adopted) bool {
	_, err := decode(record.Blob)
	return err == nil
}
