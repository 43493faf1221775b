package budget

import "github.com/quorate/quorate/coordinator/quota"

// A store does not know the cluster's version, and its entries outlast an upgrade. So each entry chooses its own form.
// The methods of dated, the newest form, are in entry.go.

// form is all that differs between the entries of cluster versions.
type form interface {
	namesCharge(net quota.Tokens) bool
	replaces(e Entry, chosen quota.Tokens, at quota.Micros) bool
	isMadeBy(e Entry, at quota.Micros) bool
	hasWrongTimes(e Entry) bool
	merged(had times, e Entry) times
	keyOf(name quota.Key) quota.Key
	bytes(k quota.Key) int
}

// dated is the form of the newest version.
type dated struct{}

func formOf(made quota.Micros) form {
	if made == 0 {
		return form6{}
	}
	return dated{}
}

func (e Entry) form() form { return formOf(e.Made) }
