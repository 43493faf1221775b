package agentloop

import (
	"cmp"
	"errors"
	"sync/atomic"

	"github.com/quorate/quorate/regional/bucket"
)

// ownership guards against a Redis that belongs to another quorate cluster, as when staging is given production's
// address. An agent reads rules from the store before any coordinator has answered, so it may find out only later that
// they are foreign, and must then replace them.
type ownership struct {
	// rulesOf is the cluster that owned the store at the last successful read. The lock of Region.rules guards it.
	rulesOf string
	// foreignStore says that another cluster has claimed the store, and foreignRules that decisions use the rules of one.
	foreignStore, foreignRules atomic.Bool
}

// oldestConfig is the version that an agent reports to get the newest rules of its cluster. The versions of two
// clusters cannot be compared.
const oldestConfig = 1

// noteOwner updates the ownership from the result of reading the store's state. The caller holds the lock of r.rules.
func (r *Region) noteOwner(s bucket.State, err error) {
	o := &r.owner
	var other bucket.OtherCluster
	switch {
	case err == nil:
		o.foreignStore.Store(false)
		if o.rulesOf != "" && s.Cluster != "" && s.Cluster != o.rulesOf {
			r.disown()
		}
		o.rulesOf = cmp.Or(s.Cluster, o.rulesOf)
	case errors.As(err, &other):
		if o.rulesOf == string(other) || r.cfg.Enforcer.InForce() == nil {
			r.disown()
		}
		o.foreignStore.Store(true)
	}
}

// disown marks the rules that were read from the store as foreign, and ensures that they are never written back to it.
func (r *Region) disown() {
	r.rules.record = bucket.Adopted{}
	r.owner.rulesOf = ""
	r.cfg.Enforcer.Disown()
	r.owner.foreignRules.Store(true)
}
