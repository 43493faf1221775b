package usage

import "github.com/quorate/quorate/coordinator/quota"

// Entries have had timestamps since cluster version 7. A store does not know the cluster's version, and its entries
// outlast an upgrade, so both formats can occur together. Each entry therefore selects its behaviour by whether Made is
// set: dated (entry.go) or form6 (frozen_v6_entry.go).

// form holds the operations that differ between the two formats of an entry.
type form interface {
	NamesCharge(net quota.Tokens) bool
	Replaces(e Entry, hasPlan bool, at quota.Micros) bool
	IsMadeBy(e Entry, at quota.Micros) bool
	hasWrongTimes(e Entry) bool
	Merged(had Times, e Entry) Times
	keyOf(name quota.Key) quota.Key
	bytes(k quota.Key) int
}

// dated is the form of the newest version.
type dated struct{}

func FormOf(made quota.Micros) form {
	if made == 0 {
		return form6{}
	}
	return dated{}
}

func (e Entry) Form() form { return FormOf(e.Made) }
