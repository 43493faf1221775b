package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A settlement counts once because of a mark in its region's store. While that store is unavailable, it waits at an
// agent. If the agent stops or the outage lasts, the books keep it, and the leader offers it to the region's agents:
//
//	agent ──Deferred──► books ──Deferred──► agent that reaches the store ──Settled──► books
//
// The books do not read it. It can be offered to several agents, because the marks let only one of them settle it.

// KeptDeferred is a queued settlement as a snapshot stores it.
type KeptDeferred struct {
	usage.Deferred
	Region string
	// At is when the books have got it.
	At quota.Micros
}

const (
	// maxDeferredBytes bounds the settlements that the books keep for a region.
	maxDeferredBytes = 64 << 20
	// offerEvery is the time between two offers to a region.
	offerEvery = quota.Second
)

// deferrals is the queue of settlements that the books keep for one region until its store recovers.
type deferrals struct {
	// all has the oldest first.
	all []usage.Deferred
	// at has when the books have got each, by id.
	at    map[uint64]quota.Micros
	bytes int
	sum   uint64 // of their digests
}

// keep adds a settlement, unless it is a duplicate or the queue is full.
func (ds *deferrals) keep(d usage.Deferred, now quota.Micros) {
	if ds.has(d) || ds.bytes >= maxDeferredBytes {
		return
	}
	if ds.at == nil {
		ds.at = map[uint64]quota.Micros{}
	}
	ds.all = append(ds.all, d)
	ds.at[d.ID] = now
	ds.bytes += d.Bytes()
	ds.sum += ds.digest(d)
}

func (ds *deferrals) has(d usage.Deferred) bool {
	_, has := ds.at[d.ID]
	return has
}

func (ds *deferrals) digest(d usage.Deferred) uint64 {
	return digest(string(d.Body), int64(d.ID), int64(ds.at[d.ID]))
}

// drop removes some settlements. Responses may still have the old list.
func (ds *deferrals) drop(gone func(usage.Deferred) bool) {
	ds.all = slices.DeleteFunc(slices.Clone(ds.all), func(d usage.Deferred) bool {
		if !gone(d) {
			return false
		}
		ds.bytes -= d.Bytes()
		ds.sum -= ds.digest(d)
		delete(ds.at, d.ID)
		return true
	})
}

// keepDeferred queues the new settlements of a command, and drops the completed and expired ones. r is nil for a
// command without a region.
func (b *Books) keepDeferred(r *region, p *Command) {
	for _, d := range p.Deferred {
		r.deferred.keep(d, b.now)
	}
	if len(p.Settled) > 0 {
		settled := slices.Sorted(slices.Values(p.Settled))
		r.deferred.drop(func(d usage.Deferred) bool {
			_, is := slices.BinarySearch(settled, d.ID)
			return is
		})
	}
	for _, each := range b.knownRegions() {
		ds := &each.deferred
		tooOld := func(d usage.Deferred) bool { return b.now-ds.at[d.ID] >= usage.KeepDeferred }
		if len(ds.all) > 0 && tooOld(ds.all[0]) {
			ds.drop(tooOld)
		}
	}
}

// DeferredSettlements returns how many settlements the books keep for the stores of all regions.
func (b *Books) DeferredSettlements() (n int) {
	for _, r := range b.regions {
		n += len(r.deferred.all)
	}
	return n
}

// answerDeferred acknowledges the settlements of a request, and offers queued ones to an agent whose batches show that
// it reaches the store.
func (pr *peer) answerDeferred(now quota.Micros, r *region, req *usage.Request, resp *usage.Response) {
	lacks := func(d usage.Deferred) bool { return !r.deferred.has(d) }
	resp.Kept = len(req.Deferred) > 0 && !slices.ContainsFunc(req.Deferred, lacks)
	if len(req.Batches) > 0 && !req.Leaving && pr.mayOffer(now, r) {
		resp.Deferred = usage.FirstDeferred(r.deferred.all)
		pr.nextOffer = now + offerEvery
	}
}

func (pr *peer) mayOffer(now quota.Micros, r *region) bool {
	return len(r.deferred.all) > 0 && now >= pr.nextOffer
}
