package shed

import "time"

const (
	// drainWithin is how long a queue may stay non-empty before it sheds. That outlasts a Redis pause of 250 ms: at 50 %
	// load, its backlog is gone 500 ms after it began.
	drainWithin = time.Second
	// expireFor replaces drainWithin in a queue whose checks run out of time. It outlasts a stall of the agent, such as a
	// garbage collection, after which shedding would reject checks that could be decided.
	expireFor = 100 * time.Millisecond
	// longWait is the queueing delay from which a queue counts as long. A few hundred callers in a closed loop keep the
	// queue non-empty too, but stay below this delay, and are not shed.
	longWait = 250 * time.Millisecond
	// longestWait is how long a request stays in a queue that sheds. Gateways and clients give up after a second.
	longestWait = 500 * time.Millisecond
	// targetWait is how much work a shedding queue keeps, so that the agent is not idle between bursts. At 4,000
	// admissions a second, that is 400 requests.
	targetWait = 100 * time.Millisecond
	// minLength is the lower bound of that number of requests.
	minLength = 16
	// A queue stops shedding after a period in which it has admitted recoveryRatio requests for each one shed.
	period        = 500 * time.Millisecond
	recoveryRatio = 20
)

// fifo holds the waiting requests of one priority in an AdmissionQueue, and decides when to shed them. Like CoDel, it
// tolerates a burst, which drains, and sheds from a standing queue, which does not. The gate's lock guards it, and
// its times count from the start of the Gate.
type fifo struct {
	kind Kind
	// highWater is the most waiters that a shedding queue keeps. Half as many make it long, whatever their delay.
	highWater int
	minWait   time.Duration // QueueConfig.MinWait

	waiters []waiter // oldest first
	// maxWait is how long the newest waiter may queue. It is the estimate for requests that are not decoded yet.
	maxWait time.Duration
	// expected counts the requests of this round that have passed Refuses, but not reached Enter.
	expected int
	// standingSince is when the queue became non-empty. It is valid while standing is set. A queue that is empty only
	// because its waiters expired is still standing.
	standingSince time.Duration
	standing      bool
	// anyExpired says that expire has removed a waiter in this round.
	anyExpired bool
	shedding   bool

	periodBegan    time.Duration
	admitted, shed int     // in this period
	rate           float64 // admissions a second in the last period
}

// waiter is a request in a queue.
type waiter struct {
	answer  chan<- error
	arrived time.Duration
	// softDeadline is when it is shed if its queue is shedding. It is not after hardDeadline.
	softDeadline time.Duration
	// hardDeadline is when it must leave the queue, either shed or admitted without a permit.
	hardDeadline time.Duration
}

// stall is an interval in which a Redis reply was overdue. It points to an outage rather than to overload.
type stall struct{ from, until time.Duration }

// explains reports whether most of a wait was during the stall.
func (s stall) explains(w waiter, now time.Duration) bool {
	return s.until-max(s.from, w.arrived) >= (now-w.arrived)/2
}

// add queues a request. offered is how long its caller is willing to wait for tokens, and can extend its soft
// deadline.
func (q *fifo) add(now, maxWait, offered time.Duration) <-chan error {
	if !q.standing {
		q.standing = true
		q.standingSince = now
	}
	q.maxWait = maxWait
	answer := make(chan error, 1)
	stay := min(maxWait, max(longestWait, offered))
	if maxWait < shortMaxWait {
		stay = max(q.minWait, maxWait/2) // so that it can still be sent in time: see SendBy
	}
	w := waiter{answer: answer, arrived: now, softDeadline: now + stay, hardDeadline: now + maxWait}
	q.waiters = append(q.waiters, w)
	return answer
}

func (q *fifo) admitOldest() {
	q.waiters[0].answer <- nil
	q.waiters = q.waiters[1:]
	q.admitted++
}

// targetLength returns the length from which a queue that sheds refuses a request.
func (q *fifo) targetLength() int {
	wait := min(targetWait, q.maxWait/4)
	return min(max(minLength, int(q.rate*wait.Seconds())), q.highWater/4)
}

// expire removes the waiters that are past a deadline or above highWater, and returns those that are shed. Unless the
// queue is shedding, two kinds are admitted without a permit instead: costs and settlements, which must be billed,
// and checks that were delayed by a Redis stall, which their rule's on_store_failure should decide.
func (q *fifo) expire(now time.Duration, lastStall stall) (rejected []waiter) {
	excess := len(q.waiters) - q.highWater
	kept := q.waiters[:0]
	for i, w := range q.waiters {
		switch {
		case q.shedding && (now >= w.softDeadline || i < excess):
			rejected = append(rejected, w)
		case now < w.hardDeadline:
			kept = append(kept, w)
		case q.kind == Check && !lastStall.explains(w, now):
			if now-q.standingSince >= expireFor {
				q.beginShedding(now)
			}
			rejected = append(rejected, w)
		default:
			w.answer <- nil
		}
	}
	q.anyExpired = len(kept) < len(q.waiters)
	q.waiters = kept
	return rejected
}

// endRound begins to shed if the queue is long and has been standing for drainWithin. Settlements are exempt.
func (q *fifo) endRound(now time.Duration) {
	q.expected = 0 // some never come, because they are malformed or cancelled
	switch {
	case len(q.waiters) == 0 && !q.anyExpired:
		q.standing = false
	case q.shedding || q.kind == Settlement:
	case now-q.standingSince >= drainWithin && q.isLong(now):
		q.beginShedding(now)
	}
}

func (q *fifo) isLong(now time.Duration) bool {
	return q.anyExpired || len(q.waiters) >= q.highWater/2 || now-q.waiters[0].arrived >= longWait
}

func (q *fifo) beginShedding(now time.Duration) {
	q.shedding = true
	q.beginPeriod(now)
}

// rollPeriod starts a new measuring period if one is due. It updates the admission rate, and stops shedding if the
// overload is over.
func (q *fifo) rollPeriod(now time.Duration) {
	took := now - q.periodBegan
	if took < period {
		return
	}
	wasIdle := took > 2*period
	if wasIdle || q.shed*recoveryRatio <= q.admitted {
		q.shedding = false
	}
	q.rate = float64(q.admitted) / took.Seconds()
	q.beginPeriod(now)
}

func (q *fifo) beginPeriod(now time.Duration) {
	q.periodBegan = now
	q.admitted = 0
	q.shed = 0
}
