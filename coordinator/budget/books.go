package budget

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Books is the replicated half of the kernel: what each customer has used, and what each region may spend. The same calls of Follow
// and Post give the same state on every node. It is not safe for concurrent use.
type Books struct {
	now     quota.Micros                    // Unix time
	windows map[rules.Calendar]rules.Window // the present ones, as the leader has named them
	shards  [Shards]shard
	regions []*region // sorted by name
	sum     uint64    // of the digests of all accounts and events

	absences []Absence // sorted; the list never changes
	queue    Queue
	noted    []Event // by the present operation
	records  int

	// The rest follows from the configuration.
	cfg     Config
	classes map[string]rules.Budget
	// overrides has a limit for each class of overrides, which its accounts share.
	overrides map[string]*rules.Limit
	// anchored has the limits of records with anchors, which their accounts share, and calendars has theirs.
	anchored  map[anchoring]*rules.Limit
	calendars map[rules.Calendar]bool
	// own has the keys with limits of their own. They always have accounts.
	own map[quota.Key]bool
}

type anchoring struct {
	limit  *rules.Limit
	anchor rules.Date
}

type shard struct {
	accounts map[quota.Key]*account
	// edits counts the edits and new windows that concern the shard, for the planner.
	edits uint64
}

type region struct {
	name  string
	pages [Shards]page
}

// Config is what the books need of the cluster's configuration.
type Config struct {
	// Version grows with each change of the rules or the weights, also from one cluster to the next. RulesVersion grows with each
	// change of the documents.
	Version, RulesVersion uint64
	Rules                 *rules.Set
	Shares                quota.Shares
	// Older are rules of other documents that some region may still decide by.
	Older []*rules.Set
	// Regions are all that may have something to book, sorted. This includes those that are being removed.
	Regions []string
	// Cluster is the cluster's version.
	Cluster quota.ClusterVersion
}

func (b *Books) hasCustomers() bool { return b.cfg.Cluster >= quota.CustomerVersion }

// NewBooks returns empty books.
func NewBooks() *Books {
	b := &Books{
		windows: map[rules.Calendar]rules.Window{}, overrides: map[string]*rules.Limit{},
		anchored: map[anchoring]*rules.Limit{}, calendars: map[rules.Calendar]bool{},
	}
	for i := range b.shards {
		b.shards[i].accounts = map[quota.Key]*account{}
	}
	return b
}

// Follow takes the configuration. Call it after each change of it. A change of the documents costs time in the number of accounts.
func (b *Books) Follow(cfg Config) {
	was := b.cfg
	b.cfg = cfg
	b.followRegions()
	if cfg.Version == was.Version {
		return
	}
	defer b.publish()
	if clear(b.anchored); cfg.RulesVersion != was.RulesVersion {
		clear(b.calendars)
	}
	ownBefore := b.own
	b.index()
	for k := range b.own {
		b.open(k)
	}
	for _, keys := range []map[quota.Key]bool{ownBefore, b.own} {
		for k := range keys {
			b.recount(k, b.account(k))
			b.shards[ShardOf(k)].edits++
		}
	}
	if cfg.RulesVersion == was.RulesVersion && slices.Equal(cfg.Shares, was.Shares) {
		return
	}
	for i := range b.shards {
		if b.shards[i].edits++; cfg.RulesVersion != was.RulesVersion {
			b.recountShard(i)
		}
	}
	maps.DeleteFunc(b.windows, func(c rules.Calendar, _ rules.Window) bool {
		return !slices.Contains(cfg.Rules.Calendars(), c.OfRule())
	})
}

// recountShard is recount for all keys of a shard, also those without an account.
func (b *Books) recountShard(shard int) {
	for k, a := range b.shards[shard].accounts {
		b.recount(k, a)
	}
	for _, r := range b.regions {
		for class := range r.pages[shard].defaults.now {
			if room, ok := b.defaultRoom(nil, shard, class); ok && room < 0 {
				r.pages[shard].stale = true
			}
		}
	}
}

// defaultRoom is room for the keys of a class that have no account. ok is false if the present rules do not have the class.
func (b *Books) defaultRoom(but *region, shard int, class string) (room quota.Tokens, ok bool) {
	c, ok := b.classes[class]
	if !ok {
		return 0, false
	}
	room = c.Limit.Burst
	for _, r := range b.regions {
		if as := &r.pages[shard].defaults; r != but {
			room = add(room, -max(0, as.get(class, present), as.get(class, before)))
		}
	}
	return room, true
}

// index computes what follows from the rules.
func (b *Books) index() {
	b.classes, b.own = map[string]rules.Budget{}, map[quota.Key]bool{}
	clear(b.overrides)
	for _, c := range b.cfg.Rules.Budgets() {
		b.classes[c.Limit.Class()] = c
	}
	for _, k := range b.cfg.Rules.SingleBudgets() {
		b.own[k] = true
	}
}

// followRegions gives new regions their lines, and drops those of regions that are gone (R9).
func (b *Books) followRegions() {
	if slices.EqualFunc(b.regions, b.cfg.Regions, func(r *region, name string) bool { return r.name == name }) {
		return
	}
	var all []*region
	for _, name := range b.cfg.Regions {
		r := b.region(name)
		if r == nil {
			r = &region{name: name}
			for i := range r.pages {
				r.pages[i].last = digest(name, int64(b.cfg.Version), int64(i)) | 1
			}
		}
		all = append(all, r)
	}
	b.regions = all
	for i := range b.shards {
		b.shards[i].edits++
	}
}

// recount finds the limit of an account again. If the regions hold too much of it, their next batches check the shard (R8).
func (b *Books) recount(k quota.Key, a *account) {
	was, l := a.limit, b.limitFor(k, a)
	if was != nil && l != nil && was.RenewsLike(l) { // as after most edits, which must be quick for millions of accounts
		a.limit = l
	} else {
		b.change(k, a, func() {
			if b.count(a, l); l != nil && b.hasCustomers() {
				b.closePeriod(k, a, rules.Window{})
			}
		})
	}
	if l != nil && (l.Class() != was.Class() || l.Burst < was.Burst) && b.room(nil, k, a) < 0 {
		for _, r := range b.regions {
			r.pages[ShardOf(k)].stale = true
		}
	}
}

// limitFor is limitOf with the anchor of an account.
func (b *Books) limitFor(k quota.Key, a *account) *rules.Limit {
	x := anchoring{b.limitOf(k), a.anchor()}
	if x.limit == nil || x.anchor == 0 || !x.limit.TakesAnchor() {
		return x.limit
	}
	if b.anchored[x] == nil {
		b.anchored[x] = x.limit.AnchoredAt(x.anchor)
		b.calendars[b.anchored[x].Calendar()] = true
	}
	return b.anchored[x]
}

func (b *Books) limitOf(k quota.Key) *rules.Limit {
	_, l := b.cfg.Rules.BudgetOf(k)
	if l == nil || !l.Override {
		return l
	}
	if b.overrides[l.Class()] == nil {
		b.overrides[l.Class()] = l
	}
	return b.overrides[l.Class()]
}

// classesOf appends the classes that regions may take a key for. The first is that of the present rules, "" for none.
func (b *Books) classesOf(dst []string, k quota.Key, a *account) []string {
	dst = append(dst, a.limit.Class())
	for _, set := range b.cfg.Older {
		if _, l := set.BudgetOf(k); l != nil {
			dst = append(dst, l.Class())
		}
	}
	return dst
}

// room returns what is left of a key, less what all regions but one hold (R7).
func (b *Books) room(but *region, k quota.Key, a *account) quota.Tokens {
	classes, shard := b.classesOf(make([]string, 0, 4), k, a), ShardOf(k)
	room := b.left(a)
	for _, r := range b.regions {
		if r != but {
			room = add(room, -r.pages[shard].held(k, classes))
		}
	}
	return room
}

func (b *Books) region(name string) *region {
	for _, r := range b.regions {
		if r.name == name {
			return r
		}
	}
	return nil
}

// account returns the account of a key, nil if there is none.
func (b *Books) account(k quota.Key) *account { return b.shards[ShardOf(k)].accounts[k] }

// peek returns a copy of the account of a key, or what a new one would be. Its slots and its customer must not be changed.
func (b *Books) peek(k quota.Key) account {
	if a := b.account(k); a != nil {
		return *a
	}
	return account{limit: b.limitOf(k), at: b.now}
}

// open returns the account of a key, and opens it if there is none.
func (b *Books) open(k quota.Key) *account {
	a := b.account(k)
	if a == nil {
		a = &account{limit: b.limitOf(k), at: b.now}
		b.shards[ShardOf(k)].accounts[k] = a
		b.sum += a.digest(k)
	}
	return a
}

// change keeps the hash right while f changes an account.
func (b *Books) change(k quota.Key, a *account, f func()) {
	b.sum -= a.digest(k)
	f()
	b.sum += a.digest(k)
}

func (a *account) digest(k quota.Key) uint64 {
	h := digest(k, int64(a.chosen), int64(a.used), int64(a.at))
	for _, s := range a.slots {
		h = mix(mix(h, int64(s.At)), int64(s.Tokens))
	}
	if a.customer != nil {
		h = a.customer.digest(h)
	}
	return h
}

// Hash returns a hash of the state. It costs no time in the number of accounts.
func (b *Books) Hash() uint64 {
	h := mix(b.sum, int64(b.now))
	for c, w := range b.windows {
		h += digest(c, int64(w.Start), int64(w.End))
	}
	for _, x := range b.absences {
		h += digest(x.Region, int64(x.At))
	}
	if q := b.queue; q.Gone+q.Delivered > 0 {
		h += digest("queue", int64(q.Gone), int64(q.Delivered), int64(q.Dropped))
	}
	for _, r := range b.regions {
		h = mix(h, int64(digest(r.name)))
		for i := range r.pages {
			p := &r.pages[i]
			if h = mix(mix(mix(mix(h, int64(p.last)), int64(p.at)), int64(p.defaults.sum)), int64(p.exceptions.sum)); p.stale {
				h = mix(h, 1)
			}
		}
	}
	return h
}
