package planner

import (
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// A few requests empty a small standing share, and most such clients never return. If the next request could be charged
// remotely, a lease ahead of it is not worth its log entries. The leader only remembers the empty share, so that it
// sends no charge there, and notices a client who returns.

// maxVisitBytes bounds each of the two generations of visits. visitBytes is the size of one without its key.
const (
	maxVisitBytes = 4 << 20
	visitBytes    = 128
)

// visit is an emptied share of a key without an entry.
type visit struct {
	region string
	bucket quota.BucketState
	at     quota.Micros // when the bucket had that level, at the earliest
}

// isRepeatedBy reports whether a report shows the same reading of the bucket, so that its client has not returned.
// Concurrent requests are observed in any order, and a sync between them reports the last one's level twice.
func (v visit) isRepeatedBy(region string, u quota.Usage) bool {
	return u.At != 0 && region == v.region && u.At == v.bucket.At && u.Level == v.bucket.Level
}

// visits has the most recent visits.
type visits struct {
	young, old map[quota.Key]visit
	bytes      int // of young
}

// isVisit reports whether a few patient requests have fitted into the standing share.
func isVisit(u quota.Usage) bool {
	fitted := u.Denied <= 0 && u.Refused <= 0 && u.Level >= 0 && u.Largest <= u.Burst
	return u.Patient && fitted && max(u.Admitted, u.Burst-u.Level) <= fewRequests*quota.Token
}

// leasesToVisitors reports whether a limit is so slow, like 5 logins an hour, that an empty share would deny its client
// throughout a partition. A visit then gets the lease of a key at rest.
func leasesToVisitors(limit quota.Limit) bool {
	const tenMinutes = 600
	return scaleOf(limit).fillTime > tenMinutes
}

// absorb remembers a report if it is the first visit of its key, and returns whether it is.
func (v *visits) absorb(now quota.Micros, region string, u quota.Usage, limit quota.Limit) bool {
	if !isVisit(u) || leasesToVisitors(limit) {
		return false
	}
	s := scaleOf(limit)
	if last, ok := v.find(u.Key); ok && seconds(now-last.at) < max(seconds(s.idleAfter), s.fillTime) {
		return last.isRepeatedBy(region, u)
	}
	if v.young == nil || v.bytes >= maxVisitBytes {
		*v = visits{young: map[quota.Key]visit{}, old: v.young}
	}
	v.bytes += visitBytes + len(u.Key)
	v.young[u.Key] = visit{
		region: region, bucket: quota.BucketState{Level: u.Level, Burst: u.Burst, At: u.At},
		at: max(1, now-quota.MicrosOf(u.Window)),
	}
	return true
}

func (v *visits) find(k quota.Key) (visit, bool) {
	if found, ok := v.young[k]; ok {
		return found, true
	}
	found, ok := v.old[k]
	return found, ok
}

// moveTo hands a key's visit to its new entry.
func (v *visits) moveTo(e *entry, l *ledger.Ledger) {
	if found, ok := v.find(e.key); ok {
		e.observeBucket(found.at, l, found.region, found.bucket)
		delete(v.young, e.key)
		delete(v.old, e.key)
	}
}
