package ledger

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/quota"
)

// roster is the state of the rollouts: the regions, and the configurations that each may be using. Regions adopt an
// edit at different times, so the ledger reserves for each the largest standing share that it may have. All shares
// follow from the roster, so call Ledger.resplit after each change of it.
type roster struct {
	regions []*Region // sorted by name
	configs []*Config // ascending; the last is the newest, and some region may still use the others
	limits  uint64    // the oldest version whose limits count: see oldest and limitOf

	version quota.ClusterVersion // zero for quota.FirstVersion, which is neither stored nor hashed
}

func (ro *roster) current() *Config { return ro.configs[len(ro.configs)-1] }

func (ro *roster) findRegion(name string) (int, bool) {
	return slices.BinarySearchFunc(ro.regions, name, func(r *Region, n string) int { return strings.Compare(r.Name, n) })
}

// register adds a region that has adopted nothing.
func (ro *roster) register(name string, late bool) {
	if i, ok := ro.findRegion(name); !ok {
		ro.regions = slices.Insert(ro.regions, i, &Region{Name: name, Late: late})
	}
}

// next returns the configuration that an edit makes.
func (ro *roster) next(change func(next *Config)) *Config {
	prev := ro.current()
	next := *prev
	change(&next)
	next.Version = prev.Version + 1
	if next.documents != prev.documents {
		next.RulesVersion++
	}
	next.cluster = ro.version
	if next.documents != prev.documents && keepsOwnShares(ro.version) {
		next.keepBases(prev.documents)
	}
	next.finish()
	return &next
}

// inUse reports whether any region has been offered a configuration. No account may be opened before that. A region's
// first standing shares start full, so an edit could still enlarge them with tokens that a pool has already leased out.
func (ro *roster) inUse() bool {
	return slices.ContainsFunc(ro.regions, func(r *Region) bool { return r.Offered > 0 })
}

// oldest returns the oldest version whose limits count, which is the oldest that a region with a session uses. If an
// edit lowers 100 to 10, the ledger goes on dividing 100 until all such regions have adopted it. The result never
// decreases, so a region that returns with older rules does not bring the 100 back.
func (ro *roster) oldest() uint64 {
	oldest := ro.current().Version
	for _, r := range ro.regions {
		if r.Session != nil && r.Confirmed >= ro.limits {
			oldest = min(oldest, r.Confirmed)
		}
	}
	return oldest
}

// collect forgets older configurations that no region can be using.
func (ro *roster) collect() {
	last := ro.current().Version
	ro.configs = slices.DeleteFunc(ro.configs, func(c *Config) bool {
		return c.Version != last && !slices.ContainsFunc(ro.regions, func(r *Region) bool {
			return r.Confirmed == c.Version || slices.Contains(r.Offers(), c.Version)
		})
	})
}
