package agentloop

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/lease"
)

// scanPause is the time between two pages of a scan, which leaves the store to decisions.
const scanPause = quota.Second / 1000

var (
	errTooManyKeys  = fmt.Errorf("more than %d keys of the edited limits are in use", quota.MaxScannedKeys)
	errStoreChanged = errors.New("its Redis has restarted or failed over during the scan")
)

// scan lists the keys that have a record in the store, for a census. The loop reads one page at a time between its
// other steps, so that a large store delays no renewal of the session.
type scan struct {
	id uint64
	// adoption and began, a time on the store's clock, are from before the first page.
	adoption *lease.Adoption
	began    quota.Micros
	nextPage bucket.RecordScan
	dueAt    quota.Micros
	used     map[quota.Fingerprint]struct{}
	// result is nil until the scan is over. It is kept while the leader repeats its order.
	result *quota.ScanResult
}

// followCensus takes what the answer to a sync says about censuses.
func (l *Loop) followCensus(answer *quota.SyncResponse) {
	if answer.Census != nil {
		l.cfg.Local.AddCensus(*answer.Census)
		l.census = answer.Census.ID
		l.outbox.due = true // there may be another one
	}
	switch order := answer.Scan; {
	case order.ID == 0:
		l.scan = nil
	case l.scan == nil || l.scan.id != order.ID:
		l.scan = l.beginScan(order)
	case l.scan.result != nil:
		l.reportScan()
	}
}

// beginScan returns nil if it is too early, and the leader repeats its order. The store's clock must have passed the
// last change of the shares, so that every later change has a later time.
func (l *Loop) beginScan(order quota.ScanOrder) *scan {
	a := l.cfg.Local.Settled()
	if a == nil || a.Version < order.Config || a.Incarnation != l.seen.Incarnation || l.seen.Now <= a.SharesSince() {
		return nil
	}
	return &scan{
		id: order.ID, adoption: a, began: l.seen.Now,
		nextPage: l.cfg.Store.ScanRecords(), used: map[quota.Fingerprint]struct{}{},
	}
}

// stepScan reads the next page if that is due, and returns when to call it again.
func (l *Loop) stepScan(ctx context.Context) (wait quota.Micros) {
	s := l.scan
	switch {
	case s == nil || s.result != nil:
		return never
	case l.cfg.Local.PollFailure() != nil:
		l.scan = nil
		return never
	case l.now() < s.dueAt:
		return s.dueAt - l.now()
	}
	var isDone bool
	err := l.timed(ctx, "scan", func(ctx context.Context) (err error) {
		isDone, err = s.readPage(ctx, l.cfg.Store)
		return err
	})
	switch {
	case err != nil:
		l.problem(err)
		s.result = &quota.ScanResult{ID: s.id, Problem: errors.Unwrap(err).Error()}
	case isDone:
		used := quota.NewKeyFilter(slices.Collect(maps.Keys(s.used)))
		s.result = &quota.ScanResult{ID: s.id, Used: used, Since: s.adoption.SharesSince()}
	default:
		s.dueAt = l.now() + scanPause
		return scanPause
	}
	l.outbox.due = true // the answer repeats the order, and the stream is open then
	return 0
}

// readPage adds the keys of one page. After the last, it checks that all pages were of the same data.
func (s *scan) readPage(ctx context.Context, store Store) (isDone bool, err error) {
	keys, isDone, err := s.nextPage(ctx)
	if err != nil {
		return false, err
	}
	for _, k := range keys {
		if s.adoption.MustName(k, s.began) {
			s.used[quota.FingerprintOf(k)] = struct{}{}
		}
	}
	if len(s.used) > quota.MaxScannedKeys {
		return false, errTooManyKeys
	}
	if !isDone {
		return false, nil
	}
	state, err := store.State(ctx)
	if err == nil && state.Incarnation != s.adoption.Incarnation {
		return false, errStoreChanged
	}
	return true, err
}

// reportScan sends the result. If it gets lost, the leader repeats its order.
func (l *Loop) reportScan() {
	req := quota.SyncRequest{Region: l.cfg.Keeper.Region, Agent: l.cfg.Keeper.Agent, Scan: l.scan.result}
	req.Incarnation.ID = l.scan.adoption.Incarnation
	if err := l.cfg.Link.Send(req); err != nil {
		l.problem(err)
	}
}
