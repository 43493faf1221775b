package ledger

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/quorate/quorate/coordinator/quota"
)

// anyOp draws an operation, sensible or not, against the present state.
func anyOp(t *rapid.T, l *Ledger, keys []quota.Key) Op {
	region := rapid.SampledFrom([]string{"ap", "eu", "us", "sa"}).Draw(t, "region")
	key := rapid.SampledFrom(keys).Draw(t, "key")
	var session quota.SessionID
	if r := l.Region(region); r != nil && r.Session != nil {
		session = r.Session.ID
	}
	version := l.Current().Version
	var epoch quota.Epoch
	if a := l.Account(key); a != nil {
		if h, ok := a.Holding(region); ok {
			epoch = h.Epoch
		}
	}
	tokens := func(name string) quota.Tokens { return quota.Tokens(rapid.Int64Range(0, 250_000_000).Draw(t, name)) }
	// Half of all leases are about as large as a standing share.
	lease := func(name string) quota.Tokens {
		return min(tokens(name), rapid.SampledFrom([]quota.Tokens{0, 40_000_000, 250_000_000, 250_000_000}).Draw(t, name+" at most"))
	}
	switch rapid.IntRange(0, 24).Draw(t, "kind") {
	case 23, 24:
		return Spend{Region: region, Session: session, Key: key, Tokens: tokens("cost")}
	case 21, 22:
		return anyLimits(t, l)
	case 0:
		return OpenSession{Region: region, Incarnation: rapid.SampledFrom([]string{"i1", "i2"}).Draw(t, "incarnation")}
	case 1:
		return EndSession{Region: region, Session: session}
	case 2:
		return MarkSilent{Region: region, Session: session, Silent: rapid.Bool().Draw(t, "silent")}
	case 3:
		return SetRules{Sources: rapid.SampledFrom(append(documents[:len(documents):len(documents)], slidings...)).Draw(t, "document")}
	case 4:
		return AddRegion{Region: region, Weight: rapid.Int64Range(0, 5).Draw(t, "weight")}
	case 5:
		return DrainRegion{Region: region}
	case 6:
		return RemoveRegion{Region: region, Force: rapid.Bool().Draw(t, "force")}
	case 7, 8:
		return Offer{Region: region, Version: version}
	case 9, 10:
		return Adopted{Region: region, Version: version}
	case 11:
		return Drop{Key: key}
	case 12, 13, 14:
		return Confirm{Region: region, Session: session, Key: key, Epoch: epoch, Surrendered: tokens("surrendered"), InUse: tokens("in use")}
	}
	per := quota.Second
	a := l.Account(key)
	if a == nil {
		a = l.Opening(key)
	}
	if a != nil {
		per = a.Limit().Rate.Per
	}
	if a != nil && a.Limit().Window > 0 {
		return anySlots(t, a, Assign{Region: region, Session: session, Key: key, Prev: epoch})
	}
	return Assign{
		Region: region, Session: session, Key: key, Prev: epoch, Release: rapid.Bool().Draw(t, "release"),
		Lease:  quota.Capacity{Rate: quota.Rate{Tokens: lease("rate"), Per: per}, Burst: lease("burst")},
		Credit: tokens("credit"),
	}
}

// anyLimits gives one key another limit, or takes it back.
func anyLimits(t *rapid.T, l *Ledger) SetLimits {
	limits := []KeyLimit{{KeyLimit: quota.KeyLimit{
		Key:      rapid.SampledFrom([]quota.Key{"api|user=ann", "api|user=bob", "api|user=any", "api|nothing=x"}).Draw(t, "limited key"),
		Per:      rapid.SampledFrom([]quota.Micros{quota.Second, 60 * quota.Second}).Draw(t, "period"),
		Requests: rapid.SampledFrom([]int64{0, 29, 31, 250}).Draw(t, "requests"),
		Reset:    rapid.SampledFrom([]uint64{0, 0, 0, 7}).Draw(t, "reset"),
	}}}
	if rapid.IntRange(0, 2).Draw(t, "over") == 0 {
		return SetLimits{Config: l.Current().Version, Remove: limits}
	}
	return SetLimits{Config: l.Current().Version, Set: limits}
}

func anyBatch(t *rapid.T, l *Ledger, keys []quota.Key, term *uint64, at *quota.Micros) Batch {
	if rapid.IntRange(0, 9).Draw(t, "election") == 0 {
		*term++
		*at = 0
	}
	*at += quota.Micros(rapid.Int64Range(-1000, 500_000).Draw(t, "elapsed"))
	b := Batch{Term: *term, At: max(*at, 0), Stood: quota.Micros(rapid.Int64Range(0, 100_000).Draw(t, "stood"))}
	for range rapid.IntRange(0, 4).Draw(t, "ops") {
		b.Ops = append(b.Ops, anyOp(t, l, keys))
	}
	return b
}

// usage is what each region may be using of each key, told by the operations alone. Without
// an entry that is its standing share.
type usage map[quota.Key]map[string]*holder

type holder struct {
	share  bool
	leases []quota.Capacity
}

func (u usage) of(k quota.Key, region string) *holder {
	if u[k] == nil {
		u[k] = map[string]*holder{}
	}
	h := u[k][region]
	if h == nil {
		h = &holder{share: true}
		u[k][region] = h
	}
	return h
}

// note takes an operation that the ledger has applied.
func (u usage) note(l *Ledger, op Op) {
	over := func(region string) {
		for _, regions := range u {
			delete(regions, region)
		}
	}
	switch op := op.(type) {
	case EndSession:
		over(op.Region)
	case RemoveRegion:
		if l.Region(op.Region) == nil { // else it has a session and leaves
			over(op.Region)
		}
	case Assign:
		h := u.of(op.Key, op.Region)
		if op.Release {
			h.share = true
			h.leases = append(h.leases, quota.Capacity{})
		} else {
			h.leases = append(h.leases, op.Lease)
		}
	case Confirm:
		h := u.of(op.Key, op.Region)
		last := h.leases[len(h.leases)-1]
		*h = holder{share: last == quota.Capacity{}, leases: []quota.Capacity{last}}
	}
}

// uncounted says what a region may be using that its account does not count, and whether the
// account adds up (I1).
func (u usage) uncounted(l *Ledger, a *Account) string {
	sum := a.Pool()
	for _, r := range l.Regions() {
		counted, h := a.Reserved(r.Name), u.of(a.Key, r.Name)
		sum = sum.Add(counted)
		if share := a.Share(r.Name); (h.share || !a.Sleeps()) && !counted.Covers(share) {
			return fmt.Sprintf("%s may be using its share of %v and is counted with %v", r.Name, share, counted)
		}
		for _, lease := range h.leases {
			if !counted.Covers(lease.In(a.Limit().Rate.Per)) {
				return fmt.Sprintf("%s may be using %v and is counted with %v", r.Name, lease, counted)
			}
		}
	}
	if sum != a.Limit().Capacity {
		return fmt.Sprintf("the pool and the regions have %v of %v", sum, a.Limit().Capacity)
	}
	return ""
}

// Any sequence of operations keeps I1–I3, and the state depends on nothing but
// the entries: replayed, restored from a snapshot, and with every operation
// given twice, the hash is the same (I8).
func TestAnyHistoryKeepsTheInvariants(t *testing.T) { anyHistory(t, quota.NewestVersion) }

// removedWindows has the sliding windows that an edit has removed at some time, by the names of their unseen keys.
type removedWindows map[string]bool

// note takes a batch that the ledger has applied. before is the result of unseenSplits until then.
func (removed removedWindows) note(l *Ledger, before map[string]*split, b Batch) {
	edits := 0
	for _, op := range b.Ops {
		if _, isEdit := op.(SetRules); isEdit {
			edits++
		}
	}
	for id, u := range l.accounts.unseen {
		// With two edits, it can have gone and come back within the batch.
		if u.Limit().Window > 0 && (u.Orphaned() || edits > 1 && (before[id] != nil || edits > 2)) {
			removed[id] = true
		}
	}
}

// mayOwe returns how many slots the account of a limit's unseen keys may owe by the fault of older clusters: those that
// its regions have. That of a single key begins as a copy of its rule's.
func (removed removedWindows) mayOwe(l *Ledger, id string, u *Account) quota.Tokens {
	wasRemoved := removed[id] || removed[u.split.idOf("api/user")]
	if l.hasGenerations() || !wasRemoved || u.over(l.Clock()) {
		return 0
	}
	return u.split.Sum.Burst
}

// withGenerations returns the keys, and those under which the rules in force count the same requests.
func withGenerations(l *Ledger, keys []quota.Key) []quota.Key {
	all := slices.Clone(keys)
	for _, k := range keys {
		if now := l.Current().Rules().InGeneration(k); !slices.Contains(all, now) {
			all = append(all, now)
		}
	}
	return all
}

func anyHistory(t *testing.T, cluster quota.ClusterVersion) { //nolint:gocognit // one check for each invariant
	firstKeys := []quota.Key{
		userKey(t, "ann"), userKey(t, "bob"), userKey(t, "{}|=#%"), "api|nothing=x", "api|user=ann##0+60", "api|user=ann##log+1", "api|user=bob##log+1",
		"api|user=ann##override+1+100", "api|user=ann#*7", "api|user=ann#*7#log+1", "api|nothing=x##override+1+3",
	}
	rapid.Check(t, func(t *rapid.T) {
		most := rapid.SampledFrom([]int{MaxAccounts, 3}).Draw(t, "most accounts")
		l, replay, twice := NewSmall(most), NewSmall(most), NewSmall(most)
		start := Batch{Term: 1, Ops: []Op{
			Found{Cluster: "c", Shares: quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 2}}, Version: cluster},
			SetRules{Sources: documents[0]},
		}}
		if rapid.Bool().Draw(t, "large shares") {
			start.Ops[1] = SetRules{Sources: documents[8]}
			for _, r := range []string{"eu", "us"} {
				start.Ops = append(start.Ops, OpenSession{Region: r, Incarnation: "i1"}, Offer{Region: r, Version: 2}, Adopted{Region: r, Version: 2})
			}
		}
		for _, l := range []*Ledger{l, replay, twice} {
			l.Apply(1, start)
		}
		term, at, using := uint64(1), quota.Micros(0), usage{}
		returns := removedWindows{}
		for range rapid.IntRange(1, 60).Draw(t, "entries") {
			keys := withGenerations(l, firstKeys)
			for _, k := range slices.Sorted(maps.Keys(l.accounts.byKey)) {
				if !slices.Contains(keys, k) {
					keys = append(keys, k)
				}
			}
			b := anyBatch(t, l, keys, &term, &at)
			version, was, unseen := l.Current().Version, pools(l, keys), unseenSplits(l)
			index := l.Index() + 1
			session, overdrawn := map[string]quota.SessionID{}, 0
			for _, r := range l.Regions() {
				if r.Session != nil {
					session[r.Name] = r.Session.ID
				}
			}
			for i, err := range l.Apply(index, b).Errs {
				if err == nil {
					using.note(l, b.Ops[i])
				}
			}
			returns.note(l, unseen, b)
			for _, r := range l.Regions() {
				if r.Session != nil && r.Session.ID == session[r.Name] {
					delete(session, r.Name)
				}
			}
			replay.Apply(index, b)
			var doubled []Op
			for _, op := range b.Ops {
				doubled = append(doubled, op)
				if _, isSpend := op.(Spend); !isSpend { // two equal ones pay for two requests
					doubled = append(doubled, op)
				}
			}
			twice.Apply(index, Batch{Term: b.Term, At: b.At, Stood: b.Stood, Ops: doubled})

			for k, a := range l.accounts.byKey {
				pool := a.Pool()
				least := was[k].pool.Min(a.Share(""))
				for r := range session { // it has ended, and its share has woken
					least = least.Sub(a.Share(r))
				}
				if !pool.Covers(least) && l.Current().Version == version && a.Limit().Capacity == was[k].limit {
					t.Fatalf("I1: pool of %s went to %v without an edit, want %v at least", k, pool, least)
				}
				if problem := using.uncounted(l, a); problem != "" {
					t.Fatalf("I1: %s: %s", k, problem)
				}
				if a.Overdrawn() {
					overdrawn++
				}
				if level := a.Level(l.Clock()); level < min(0, pool.Burst-a.Limit().Burst) || level > max(pool.Burst, 0) {
					t.Fatalf("I3: pool of %s has level %v of %v", k, level, pool)
				}
				if problem := miscounted(a); problem != "" {
					t.Fatalf("I3: %s: %s", k, problem)
				}
				for _, h := range a.held {
					if r := l.Region(h.Region); r == nil || r.Session == nil && !a.InFixedWindow() { // what a region has of a window stays its own
						t.Fatalf("I5: %s holds %s without a session", h.Region, k)
					}
				}
			}
			beyond := New()
			for _, a := range l.accounts.byKey {
				beyond.accounts.countBy(a, 1)
			}
			for _, r := range l.regions {
				if have, want := l.Beyond(r.Name), beyond.Beyond(r.Name); have != want {
					t.Fatalf("%s has more than its share of %d keys, and the ledger counts %d", r.Name, want, have)
				}
			}
			if l.Len() > most {
				t.Fatalf("%d accounts, want at most %d", l.Len(), most)
			}
			if l.Overdrawn() != overdrawn {
				t.Fatalf("%d accounts are overdrawn, and the ledger counts %d", overdrawn, l.Overdrawn())
			}
			for id, u := range l.accounts.unseen {
				if level := u.Level(l.Clock()); level < -returns.mayOwe(l, id, u) || level > max(u.Pool().Burst, 0) {
					t.Fatalf("I3: pool of the unseen keys of %s has level %v of %v", id, level, u.Pool())
				}
			}
			for k, now := range unseenSplits(l) {
				left, before := now.Limit.Capacity.Sub(now.Sum), unseen[k]
				if l.Current().Version == version && before.Limit.Capacity == now.Limit.Capacity && left.Burst < min(before.Limit.Burst-before.Sum.Burst, 0) {
					t.Fatalf("I1: the regions own %v of the limit %v of an unseen key", now.Sum, now.Limit.Capacity)
				}
			}
			if replay.Hash() != l.Hash() {
				t.Fatalf("I8: a replay has another hash at %d", index)
			}
			if twice.Hash() != l.Hash() {
				t.Fatalf("I8: every operation twice is not once at %d: %#v", index, b.Ops)
			}
			if rapid.IntRange(0, 7).Draw(t, "snapshot") == 0 {
				restored, err := Restore(l.Snapshot())
				if err != nil {
					t.Fatal(err)
				}
				replay, restored.accounts.maxAccounts = restored, most
			}
		}
	})
}

// unseenSplits returns the splits of the unseen keys of every limit in force.
func unseenSplits(l *Ledger) map[string]*split {
	of := map[string]*split{}
	for id, u := range l.accounts.unseen {
		if !u.Orphaned() {
			of[id] = u.split
		}
	}
	for rule, i := range l.Current().allLimits {
		k := rule.Sample(i)
		if a := l.Opening(k); a != nil && hasJournal(l.Version()) {
			of[string(k)] = a.split
		}
	}
	return of
}

// pools returns the pools of all accounts, and of the keys those that they would open with.
func pools(l *Ledger, keys []quota.Key) map[quota.Key]struct{ limit, pool quota.Capacity } {
	of := map[quota.Key]struct{ limit, pool quota.Capacity }{}
	add := func(a *Account) { of[a.Key] = struct{ limit, pool quota.Capacity }{a.Limit().Capacity, a.Pool()} }
	for _, k := range keys {
		if a := l.Opening(k); a != nil {
			add(a)
		}
	}
	for _, a := range l.accounts.byKey {
		add(a)
	}
	return of
}
