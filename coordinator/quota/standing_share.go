package quota

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Share is the weight of one region: its standing shares are in proportion to it.
type Share struct {
	Region string
	Weight int64 // 0 (drained) … MaxWeight
}

// CheckRegion says what is wrong with the name of a region. Settings list regions as us=1,eu=1, and certificates name them
// between slashes.
func CheckRegion(name string) error {
	if name == "" || len(name) > 128 || !utf8.ValidString(name) || strings.ContainsFunc(name, func(r rune) bool {
		return !unicode.IsPrint(r) || strings.ContainsRune(" ,=/", r)
	}) {
		return fmt.Errorf("%q is not a valid region name: it needs 1 to 128 letters, digits or symbols, "+
			"and no spaces, commas, slashes or equals signs", name)
	}
	return nil
}

// MaxWeight bounds a region's weight so that share arithmetic fits 64 bits.
const MaxWeight = 1_000_000

// Shares are the weights of all registered regions, sorted by region name.
type Shares []Share

// WeightOf returns the weight of a region for this limit, and the sum of the weights of all
// registered regions. A region that is unknown, or drained (weight 0 in the table), has weight 0
// even if the rule gives it another one.
func (l Limit) WeightOf(region string, table Shares) (weight, total int64) {
	for _, e := range table {
		w := e.Weight
		if o, ok := l.Weights[e.Region]; ok && w > 0 {
			w = o
		}
		total += w
		if e.Region == region {
			weight = w
		}
	}
	return weight, total
}

// StandingShare returns the part of the limit that a region can use without asking the
// coordinators. It has f = floor(standing * weight/total * burst) whole tokens of burst, and the
// same fraction of the rate, rounded down. docs/how-it-works.md explains standing shares.
func (l Limit) StandingShare(region string, table Shares) Capacity {
	if l.Whole {
		return l.Capacity
	}
	none := Capacity{Rate: Rate{Per: l.Rate.Per}}
	weight, total := l.WeightOf(region, table)
	standing := l.Standing
	if len(table) == 1 {
		standing = max(standing, l.Alone)
	}
	if weight <= 0 || standing <= 0 || l.Burst <= 0 {
		return none
	}
	part, _ := mulDiv(l.Burst, standing, PPM)
	f, _ := mulDiv(part, weight, total)
	f -= f % Token
	if f <= 0 {
		return none
	}
	rate, _ := mulDiv(l.Rate.Tokens, int64(f), int64(l.Burst))
	return Capacity{Rate: Rate{Tokens: rate, Per: l.Rate.Per}, Burst: f}
}
