package budget

import (
	"cmp"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// A key is overgranted if the regions' allowances add up to more than it has left: after a lower limit, a reversed
// top-up, a downgrade, a late cost or a handover. A table changes only with its line's next batch, so the books list
// the key on each line that has an allowance for it, and that batch caps it, whatever the planner proposes.

// maxOvergranted bounds the keys that a line lists, and so the work of a batch. With more, it becomes stale instead.
const maxOvergranted = fewAccounts

// overgranted has the keys that a line's next batch must cap. It is empty on a stale line, which caps all. So it does
// not depend on the order in which a node visits accounts.
type overgranted struct {
	keys keys
	sum  uint64 // of their digests
}

func (o *overgranted) add(k quota.Key) {
	if _, has := o.keys[k]; !has {
		o.keys.add(k)
		o.sum += digest(k, 0)
	}
}

func (o *overgranted) erase(s Selector) {
	for k := range o.keys {
		if s.Includes(k) {
			delete(o.keys, k)
			o.sum -= digest(k, 0)
		}
	}
}

func (o *overgranted) sorted() []quota.Key { return slices.Sorted(maps.Keys(o.keys)) }

// markStale has a coming batch recheck the line's whole shard.
func (booked *bookedLine) markStale() {
	booked.stale = true
	booked.overgranted = overgranted{}
}

func (booked *bookedLine) listOvergranted(k quota.Key) {
	booked.overgranted.add(k)
	if booked.stale || len(booked.overgranted.keys) > maxOvergranted {
		booked.markStale()
	}
}

// owesCaps reports whether some allowance of the line may be too large.
func (booked *bookedLine) owesCaps() bool { return booked.stale || len(booked.overgranted.keys) > 0 }

// isOvergranted reports whether the present allowances of an account, under all its names, exceed what it has left. The
// previous ones do not count, because the next batches end them anyway. a may be nil.
func (b *Books) isOvergranted(a *account) bool {
	if a == nil || a.limit == nil {
		return false
	}
	granted := b.granted(a.place, b.classesOf(make([]string, 0, 4), a.key, a))
	granted += b.oldKeysOf(a.key, a).reserved(func(f oldKey) quota.Tokens {
		return b.granted(b.placeOf(f.key), f.classes)
	})
	return granted > max(0, a.grantableAt(&b.accountContext))
}

// granted returns the sum of the regions' present allowances of a key.
func (b *Books) granted(k place, classes []string) (sum quota.Tokens) {
	for _, r := range b.regions {
		sum += r.lines[k.shard].allowance(k, classes, present)
	}
	return sum
}

// requireFit lists an account's keys for the next batches, if it is overgranted. It must follow each change that can
// lower what is left. a may be nil.
func (newestVersion) requireFit(b *Books, a *account) {
	if !b.isOvergranted(a) {
		return
	}
	b.listWhereGranted(a.place, b.classesOf(nil, a.key, a))
	for _, f := range b.oldKeysOf(a.key, a).keys {
		b.listWhereGranted(b.placeOf(f.key), f.classes)
	}
}

// requireFitAfterEdit is requireFit for a lower limit or another class.
func (v newestVersion) requireFitAfterEdit(b *Books, a *account) { v.requireFit(b, a) }

// requireFitAfterHandover is requireFit for an account that the handover of a shard has charged.
func (v newestVersion) requireFitAfterHandover(b *Books, _ int, a *account) { v.requireFit(b, a) }

func (b *Books) listWhereGranted(k place, classes []string) {
	for _, r := range b.regions {
		if booked := &r.lines[k.shard]; booked.allowance(k, classes, present) > 0 {
			booked.listOvergranted(k.key)
		}
	}
}

// keysToCap returns the listed keys of a line that are still overgranted, sorted.
func (b *Books) keysToCap(booked *bookedLine) []quota.Key {
	return slices.DeleteFunc(booked.overgranted.sorted(), func(k quota.Key) bool {
		return !b.isOvergranted(b.account(cmp.Or(b.successorOf(k), k)))
	})
}

// capOvergranted caps the listed keys of a line whose batch is being booked.
func (b *Books) capOvergranted(r *region, booked *bookedLine) {
	if len(booked.overgranted.keys) == 0 {
		return
	}
	listed := b.keysToCap(booked)
	booked.overgranted = overgranted{}
	for _, k := range listed {
		a := b.open(k) // an old key may have no account
		b.allow(r, k, a, booked.perKey.get(a.place, present))
	}
}

// limitPostponing returns the bookings of a command without those StaysStale that the books do not accept. Only large
// shards may wait for their recheck, and not all in one command, so no planner can keep a line stale for ever.
func (newestVersion) limitPostponing(b *Books, r *region, all []Booking) []Booking {
	isStale := func(bk Booking) bool { return r.lines[bk.Shard].stale && bk.Prev == r.lines[bk.Shard].last }
	if !slices.ContainsFunc(all, isStale) {
		return all
	}
	all = slices.Clone(all)
	for i := range all {
		if b.shards[all[i].Shard].accounts.len() <= fewAccounts {
			all[i].StaysStale = false
		}
	}
	if !slices.ContainsFunc(all, func(bk Booking) bool { return isStale(bk) && !bk.StaysStale }) {
		all[slices.IndexFunc(all, isStale)].StaysStale = false
	}
	return all
}
