package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A line's default allowances should equal its region's standing shares. After an edit, and for as long as any region
// has older rules, every batch compares the two for all regions. So the planner caches the comparison, and repeats it
// only when either side has changed.

// regionShares has a region's share of each of Rules.Budgets, under one version of the configuration.
type regionShares struct {
	version uint64
	tokens  []quota.Tokens
	// sum is a digest of the classes and their shares. Most edits leave it as it is.
	sum uint64
}

func sharesOf(b *Books, r *region) regionShares {
	s := regionShares{version: b.cfg.Version}
	for _, c := range b.cfg.Rules.Budgets() {
		share := shareOf(c.Limit, c.Limit.Burst, r.name, b.cfg.Shares)
		s.tokens = append(s.tokens, share)
		s.sum = digest(c.Limit.Class(), int64(s.sum), int64(share), int64(digest(c.Only)))
	}
	return s
}

// defaultsDiff says how a line's defaults differ from its region's shares.
type defaultsDiff struct {
	// sharesSum and defaultsSum are the digests of the two sides. The diff is valid until one of them changes.
	sharesSum, defaultsSum uint64
	// changes has the shares that differ from their defaults.
	changes []usage.Allowance
	// ended has the classes of defaults that the rules no longer have, sorted.
	ended []string
}

func diffDefaults(b *Books, r *region, shard int, shares *regionShares) defaultsDiff {
	defaults := &r.lines[shard].defaults
	d := defaultsDiff{sharesSum: shares.sum, defaultsSum: defaults.sum}
	for i, c := range b.cfg.Rules.Budgets() {
		var share quota.Tokens
		if c.Only == "" || usage.ShardOf(c.Only) == shard {
			share = shares.tokens[i]
		}
		if class := c.Limit.Class(); share != max(0, defaults.get(class, present)) {
			d.changes = append(d.changes, usage.Allowance{Name: class, Tokens: share})
		}
	}
	for class := range defaults.now {
		if _, ok := b.classes[class]; !ok && class != localPermit {
			d.ended = append(d.ended, class)
		}
	}
	slices.Sort(d.ended)
	return d
}

// proposeDefaults returns the defaults of a line that differ from the region's shares. The result must not be modified.
func (pr *peer) proposeDefaults(b *Books, r *region, shard int) []usage.Allowance {
	if pr.shares.version != b.cfg.Version {
		pr.shares = sharesOf(b, r)
	}
	d := &pr.lines[shard].defaultsDiff
	if d.sharesSum != pr.shares.sum || d.defaultsSum != r.lines[shard].defaults.sum {
		*d = diffDefaults(b, r, shard, &pr.shares)
	}
	all := slices.Clip(d.changes)
	for _, class := range d.ended {
		if !keepsDefault(b, r, class) {
			all = append(all, usage.Allowance{Name: class, Tokens: usage.None})
		}
	}
	return all
}
