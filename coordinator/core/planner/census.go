package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

// After an edit has moved standing shares, the ledger needs a scan of each region's store for a census. The order to
// scan and the finished census both travel in answers to syncs, which repeat them until they have arrived. A push only
// asks an agent to sync at once.

// rescanAge is how long after a failed scan a region tries again.
const rescanAge = 30 * quota.Second

// scanner is the progress of one region's scan, within a session.
type scanner struct {
	// order is the attempt under way, and zero if there is none. agent has got it.
	order quota.ScanOrder
	agent string
	// result is not nil from its arrival until the ledger has decided on it. isProposed says that it is in the log.
	result     *ledger.Scanned
	isProposed bool
	// problem says why the last attempt has failed. The next one waits until retryAt.
	problem string
	retryAt quota.Micros
}

// orderScan starts or ends an attempt, as the ledger needs it, and reports whether it has started one. It waits while
// agents may have admitted requests without the store, because these have no record yet.
func (t *Term) orderScan(now quota.Micros, l *ledger.Ledger, lr *ledger.Region) (isNew bool) {
	r := t.regions[lr.Name]
	s := &r.scanner
	config, isDue := l.ScanDue(lr)
	switch {
	case !isDue:
		*s = scanner{}
		return false
	case s.result != nil, s.order.Config == config && r.agent(s.agent) != nil:
		return false
	case now < s.retryAt, now-r.storeAwayAt < storeAwayAge, !r.reachable(now):
		return false
	}
	t.receipt++
	s.order = quota.ScanOrder{ID: t.receipt, Config: config}
	s.agent = r.receiver(now, nil)
	return true
}

// pushCensus appends a push for each agent that should fetch an order to scan, or a new census.
func (t *Term) pushCensus(all []Push, now quota.Micros, l *ledger.Ledger, lr *ledger.Region) []Push {
	r := t.regions[lr.Name]
	isNewOrder := t.orderScan(now, l, lr)
	latest := l.LatestCensus()
	isNewCensus := latest != 0 && latest != r.pushedCensus
	r.pushedCensus = latest
	for _, a := range r.agents {
		if isNewOrder && a.name == r.scanner.agent || isNewCensus && a.census != latest {
			all = append(all, Push{r.name, a.name, quota.SyncResponse{Cluster: l.Cluster(), SyncNow: true}})
		}
	}
	return all
}

// answerCensus adds what an agent lacks to the answer to its sync.
func (r *region) answerCensus(l *ledger.Ledger, req quota.SyncRequest, resp *quota.SyncResponse) {
	if a := r.agent(req.Agent); a != nil {
		a.census = req.Census
	}
	resp.Census = l.CensusAfter(req.Census, r.name)
	if r.scanner.agent == req.Agent {
		resp.Scan = r.scanner.order
	}
}

// takeScan takes the result of the attempt under way, and ignores any other.
func (r *region) takeScan(now quota.Micros, result *quota.ScanResult) {
	order := r.scanner.order
	switch {
	case order.ID == 0 || order.ID != result.ID:
	case result.Problem != "":
		r.scanner = scanner{problem: result.Problem, retryAt: now + rescanAge}
	default:
		r.scanner = scanner{result: &ledger.Scanned{
			Region: r.name, Session: r.session, Config: order.Config, Used: result.Used, Since: result.Since,
		}}
	}
}

// appendScan appends the result of one region's scan, if any waits. Results are large, so each gets its own log entry.
func (t *Term) appendScan(ops []ledger.Op, l *ledger.Ledger) (_ []ledger.Op, hasAppended bool) {
	for _, lr := range l.Regions() {
		if s := &t.regions[lr.Name].scanner; s.result != nil && !s.isProposed {
			s.isProposed = true
			return append(ops, *s.result), true
		}
	}
	return ops, false
}

// Caution says whether the edits so far are in effect for keys without recent usage.
type Caution struct {
	// Shortfalls say, by rule ID, for how long such keys can be denied too much.
	Shortfalls map[string]quota.Micros
	// Reason says why no census ends that, in words for an operator. It is empty while one is under way.
	Reason string
	// Awaited are the regions that have yet to adopt an edit, to scan, or to fetch the census, and are expected to.
	Awaited []string
}

// Caution returns the state of the census, for operators.
func (t *Term) Caution(now quota.Micros, l *ledger.Ledger) Caution {
	c := Caution{Shortfalls: l.Shortfalls()}
	if len(c.Shortfalls) == 0 {
		c.Awaited = t.lackCensus(l)
		return c
	}
	lostIn, isLost := l.LostRecords()
	for _, lr := range l.Unscanned() {
		obstacle, mayEndSoon := t.regions[lr.Name].scanObstacle(now)
		c.Reason = cmp.Or(obstacle, c.Reason)
		if _, isDue := l.ScanDue(lr); (obstacle == "" || mayEndSoon) && (isDue || !isLost) {
			c.Awaited = append(c.Awaited, lr.Name)
		}
	}
	switch {
	case isLost && lostIn == "":
		c.Reason = "the coordinators were upgraded or recovered only recently"
	case isLost:
		c.Reason = fmt.Sprintf("the counters of region %s were lost", lostIn)
	case l.CensusIsFull():
		c.Reason = "too many keys were in use during the recent edits"
	}
	return c
}

// lackCensus returns the regions in which a connected agent does not have the latest census.
func (t *Term) lackCensus(l *ledger.Ledger) (names []string) {
	latest := l.LatestCensus()
	lacks := func(a agent) bool { return latest != 0 && a.census != latest }
	for _, lr := range l.Regions() {
		r := t.regions[lr.Name]
		if r != nil && lr.Session != nil && !l.Leaves(lr) && slices.ContainsFunc(r.agents, lacks) {
			names = append(names, r.name)
		}
	}
	return names
}

// scanObstacle says why a region cannot scan its store, or returns "". r may be nil. mayEndSoon is set if the store is
// unavailable, which one slow answer can cause.
func (r *region) scanObstacle(now quota.Micros) (obstacle string, mayEndSoon bool) {
	switch {
	case r == nil:
		return "", false
	case now-r.storeAwayAt < storeAwayAge:
		return fmt.Sprintf("the Redis of region %s is unavailable", r.name), true
	case !r.reachable(now):
		return fmt.Sprintf("region %s is not connected", r.name), false
	case r.scanner.problem != "":
		return fmt.Sprintf("region %s cannot list its keys: %s", r.name, r.scanner.problem), false
	}
	return "", false
}
