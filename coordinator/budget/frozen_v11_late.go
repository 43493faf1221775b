package budget

import "github.com/quorate/quorate/coordinator/quota"

// Frozen: up to cluster version 11, late usage counts against the running period, and no key is retired.

func (version11) began(*Books, Entry, quota.Micros) quota.Micros { return never }

func (version11) partialAbsences(string, storeOutage, quota.Micros, quota.Micros) []Absence {
	return nil
}

func (version11) retire(*Books, quota.Key) {}
