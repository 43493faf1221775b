package quota

// Generations say under which keys rates count, from EnforcementVersion on. A rate that was removed and comes back has
// a higher generation than before, and so other keys. Each number is the version of some configuration.
type Generations struct {
	// Unused is the generation of new rates. It is higher than any that a key has had which no rate counts now. It is 0
	// until the first rate is removed.
	Unused uint64
	// Rates has the generations above 0, in the order of the rules.
	Rates []Generation
}

// IsZero reports whether all rates have the generation 0, and new ones will.
func (g Generations) IsZero() bool { return g.Unused == 0 && len(g.Rates) == 0 }

// Generation is that of a rate, or of some of its keys. If several fit a key, the highest counts.
type Generation struct {
	Rule  string // the ID
	Limit string // the name, where the rule has several
	// Keys is a pattern with stars for the domain and the entries of keys. It is "" for all keys of the rate.
	// From StrictVersion on, it can be "=" and a rules.KeySet. The first of those that fits counts, even if it is lower.
	Keys   string
	Number uint64
}
