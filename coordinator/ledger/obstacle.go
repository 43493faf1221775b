package ledger

import "github.com/quorate/quorate/coordinator/quota"

// obstacle names an account whose pool had no room for a region's standing share under some configuration.
type obstacle struct {
	version uint64
	key     quota.Key
	unseen  string // see Account.unseen
	rule    string
	// ofAllKeys says that the account stands for all keys of the rule.
	ofAllKeys bool
}

// account returns the account, or nil if there is none any more.
func (o obstacle) account(t *accountTable) *Account {
	if o.unseen != "" {
		return t.unseen[o.unseen]
	}
	return t.byKey[o.key]
}

func (l *Ledger) noteObstacle(op Offer, a *Account) {
	if l.obstacles == nil {
		l.obstacles = map[string]obstacle{}
	}
	l.obstacles[op.Region] = obstacle{op.Version, a.Key, a.unseen, a.Rule(), a.unseen != "" && !a.HasOwnLimit()}
}

// WaitsFor returns what keeps a region from getting the newest configuration: a key of which other regions hold too
// much, and its rule. The key is empty if that is true of all keys of the rule, and both are if the region waits for
// neither. It is for operators, and nodes may name different keys.
func (l *Ledger) WaitsFor(region string) (rule string, key quota.Key) {
	o := l.obstacles[region]
	isDropped := o.unseen == "" && l.Account(o.key) == nil
	switch {
	case isDropped || o.version != l.current().Version:
		return "", ""
	case o.ofAllKeys:
		return o.rule, ""
	}
	return o.rule, o.key
}
