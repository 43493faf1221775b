package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// Books is the replicated state machine of budgets: each customer's usage, and each region's allowances. Raft gives
// every node the same calls of Follow (configuration) and Post (everything else), which lead to the same state. It is
// not safe for concurrent use.
//
// A region "holds" the larger of its current and previous allowance, until its next batch confirms the change. The
// books grant only headroom: what the customer has left, less what other regions hold.
type Books struct {
	accountContext
	shards  [usage.Shards]shard
	byKey   keyIndex
	regions []*region // sorted by name
	removed []*region // by force, and not yet given up; the oldest first
	sum     uint64    // of the digests of all accounts

	absences Absences
	events   eventLog

	// moves maps the old classes of renamed budgets to their current ones.
	moves rules.Moves
	// former has the recent limits of plans, which late entries may name.
	former formerLimits

	// handovers has the ids of recent handovers, oldest first, to deduplicate retries. The slice is immutable.
	handovers []uint64
	erasures  erasures
	// retired has the keys whose hints some line has yet to replace.
	retired retiredLogs

	// lag says which accounts the last edit of the rules has yet to reach.
	lag Lag
	// previousRules are the rules from before that edit, which still apply to those accounts. It is nil if there are none.
	previousRules *rules.Set
	previousPlans planIndex
	// edition is incremented when a lag begins, which marks all accounts as behind at once. Its value is local to a node.
	edition uint64

	// The remaining fields are derived from the accounts and the configuration.
	totals    totals
	cfg       Config
	behaviour behaviour
	classes   map[string]rules.Budget
	plans     planIndex
	meters    finalMeters
	shapes    keyShapes
	cells     cells
	renames   renames
	// hasKeyLimit has the keys for which an operator has set a limit. They always have accounts.
	hasKeyLimit map[quota.Key]bool
	// copies are the incremental snapshots in progress.
	copies []*Copy
	// changes tells the planner which keys the last commands have changed.
	changes changeFeed

	assertions assertions
}

type shard struct {
	accounts rows
	// directory indexes the rows of accounts by their descriptor values.
	directory directory
	// due is a time before which rollOver changes no account of the shard. Nodes may differ in how early it is.
	due quota.Micros
	// firstExpiry is the same for the expiry of holds.
	firstExpiry quota.Micros
}

type region struct {
	name     string
	lines    [usage.Shards]bookedLine
	deferred deferrals
	writeIDs writeIDRegister
	// keptUntil is when the books give up a removed region. It is 0 for a region of the cluster.
	keptUntil quota.Micros
}

// Config is what the books need of the cluster's configuration.
type Config struct {
	// Version grows with each change of the rules or the weights, also from one cluster to the next. RulesVersion grows
	// with each change of the documents.
	Version, RulesVersion uint64
	Rules                 *rules.Set
	Shares                quota.Shares
	// Older are earlier rule sets that some region may still enforce.
	Older []*rules.Set
	// UpToDate lists the regions in which no agent uses Older, sorted.
	UpToDate []string
	// Adopted has the version that each region has confirmed, if that is older than Version.
	Adopted map[string]uint64
	// Regions are all that may have something to book, sorted. This includes those that are being removed.
	Regions []string
	// Cluster is the cluster's version.
	Cluster quota.ClusterVersion
	// Sources are the documents of Rules.
	Sources []quota.Source
}

// NewBooks returns empty books.
func NewBooks() *Books {
	b := &Books{cells: newCells(), byKey: newKeyIndex(), assertions: defaultAssertions()}
	b.relatives = b
	b.chooseBehaviour()
	b.calendars.windows = map[rules.Calendar]Window{}
	for i := range b.shards {
		b.shards[i].due = never
		b.shards[i].firstExpiry = never
	}
	return b
}

// defaultHeadroom is headroom for the keys of a class that have no account, and so no usage. ok is false if the current
// rules lack the class.
func (b *Books) defaultHeadroom(but *region, shard int, class string) (headroom quota.Tokens, ok bool) {
	c, ok := b.classes[class]
	if !ok {
		return 0, false
	}
	headroom = c.Limit.Burst - b.reservedByOldDefaults(c.Limit)
	for _, r := range b.regions {
		if as := &r.lines[shard].defaults; r != but {
			headroom = usage.Add(headroom, -max(0, as.get(class, present), as.get(class, before)))
		}
	}
	if but != nil && b.lag.Shards != 0 { // an account that is behind may yet move to a key of the class
		headroom = min(headroom, max(0, but.lines[shard].defaults.get(class, present)))
	}
	return headroom, true
}

// index computes what follows from the rules.
func (b *Books) index() {
	b.classes = map[string]rules.Budget{}
	b.hasKeyLimit = map[quota.Key]bool{}
	for _, c := range b.cfg.Rules.Budgets() {
		b.classes[c.Limit.Class()] = c
	}
	for _, k := range b.cfg.Rules.SingleBudgets() {
		b.hasKeyLimit[k] = true
	}
	b.plans = b.behaviour.indexPlans(b.cfg.Rules)
	b.meters = b.behaviour.indexFinalMeters(b.cfg.Rules)
	b.shapes = indexShapes(b.cfg.Rules)
	for k := range b.plans.byKey {
		b.hasKeyLimit[k] = true
	}
}

// followRegions gives new regions their lines, and drops those of regions that are gone.
func (b *Books) followRegions() {
	if slices.EqualFunc(b.regions, b.cfg.Regions, func(r *region, name string) bool { return r.name == name }) {
		return
	}
	var all []*region
	for _, name := range b.cfg.Regions {
		r := b.region(name)
		if r == nil {
			r = b.admit(name)
		}
		all = append(all, r)
	}
	b.regions = all
	b.rescanAll()
}

// classesOf appends every class under which a region may count k, since regions can have different rules during a
// rollout. The first is the account's own, or "" if it has no rule.
func (b *Books) classesOf(dst []string, k quota.Key, a *account) []string {
	dst = append(dst, a.limit.Class())
	if b.isBehind(a) {
		dst = append(dst, b.limitOf(k).Class())
	}
	return b.appendOlderClasses(dst, k)
}

func (b *Books) appendOlderClasses(dst []string, k quota.Key) []string {
	for _, set := range b.cfg.Older {
		if _, l := set.BudgetOf(k); l != nil && !slices.Contains(dst, l.Class()) {
			dst = append(dst, l.Class())
		}
	}
	return dst
}

// headroom returns the most that the region but may be granted of k: what is left, less what the other regions hold,
// less what any region holds under the key's old names. If but is nil, all regions count, and a negative result means
// that they hold too much.
func (b *Books) headroom(but *region, k quota.Key, a *account) quota.Tokens {
	return b.headroomBeside(b.reservedByOldKeys(k, a), but, a, b.classesOf(make([]string, 0, 4), k, a))
}

// reservedByOldKeys returns what the regions hold of an account under its old names.
func (b *Books) reservedByOldKeys(k quota.Key, a *account) quota.Tokens {
	return b.oldKeysOf(k, a).reserved(b.heldOfOldKey)
}

// headroomBeside is headroom for a caller who knows reservedByOldKeys and classesOf.
func (b *Books) headroomBeside(reserved quota.Tokens, but *region, a *account, classes []string) quota.Tokens {
	held := b.heldByOthers(but, a.place, classes)
	held += reserved
	return usage.Add(a.grantableAt(&b.accountContext), -held)
}

// heldByOthers returns what all regions but one hold of a key. but may be nil.
func (b *Books) heldByOthers(but *region, k place, classes []string) (sum quota.Tokens) {
	for _, r := range b.regions {
		if r != but {
			sum += r.lines[k.shard].held(k, classes)
		}
	}
	return sum
}

func (b *Books) region(name string) *region { return findRegion(b.regions, name) }

func findRegion(all []*region, name string) *region {
	for _, r := range all {
		if r.name == name {
			return r
		}
	}
	return nil
}

// Hash returns a checksum of the state, to compare replicas and verify snapshots. Its sums are maintained
// incrementally, so it visits no account.
func (b *Books) Hash() uint64 {
	h := mix(b.sum+b.events.sum, int64(b.now)) + b.calendars.sum
	for _, x := range b.absences {
		h += mixUnlessZero(digest(x.Region, int64(x.At)), int64(x.Until))
		if x.Dropped {
			h++
		}
	}
	h = mixUnlessZero(h, int64(b.edited), int64(b.lost.Start), int64(b.lost.End))
	for _, g := range b.earlierGaps {
		h = mixUnlessZero(h, int64(g.Start), int64(g.End))
	}
	h = mixUnlessZero(h, int64(b.lag.Shards))
	for _, id := range b.handovers {
		h = mix(h, int64(id))
	}
	h = b.erasures.hash(h)
	h = b.retired.hash(h, b.regions)
	h = mixUnlessZero(h, int64(b.former.sum))
	for _, m := range b.moves {
		h += digest(m.From, int64(digest(m.To)))
	}
	if q := b.events.queue; q.Gone+q.Delivered > 0 {
		h += digest("queue", int64(q.Gone), int64(q.Delivered), int64(q.Dropped))
	}
	for _, r := range b.knownRegions() {
		h = mix(h, int64(digest(r.name)))
		h = mixUnlessZero(h, int64(r.keptUntil))
		h = mixUnlessZero(h, int64(r.deferred.sum))
		h = mixUnlessZero(h, int64(r.writeIDs.sum), int64(r.writeIDs.horizon))
		for i := range r.lines {
			booked := &r.lines[i]
			h = mixUnlessZero(h, int64(booked.erasure.Told), int64(booked.erasure.Confirmed))
			h = mixUnlessZero(h, int64(booked.owes))
			h = mixUnlessZero(h, int64(booked.number))
			if booked.hasForeignTable {
				h = digest("foreign", int64(h))
			}
			h = mix(h, int64(booked.last))
			h = mixUnlessZero(h, int64(booked.overgranted.sum))
			h = mix(h, int64(booked.at))
			h = mix(h, int64(booked.defaults.sum))
			h = mix(h, int64(booked.perKey.sum))
			if booked.stale {
				h = mix(h, 1)
			}
		}
	}
	return h
}
