package coordinatorbench

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/sim/bench/agentbench"
	"github.com/quorate/quorate/sim/live"
)

// BudgetConfig says what to measure of budgets.
type BudgetConfig struct {
	// Accounts is the number of customers, and Active how many of them spend something each second. Both are at least 3.
	Accounts, Active int
	// Snapshot adds a snapshot, for which each node writes 256 MiB of log.
	Snapshot bool
}

// BudgetResult is what was measured of budgets.
type BudgetResult struct {
	// Accounts are those of the leader, and Exceptions those in the tables of all regions.
	Accounts   int `json:"accounts"`
	Exceptions int `json:"exceptions"`
	KeyBytes   int `json:"key_bytes"`
	// Bytes of the live heap for each account, under load. The leader's include its planner.
	LeaderBytes   float64       `json:"leader_bytes_per_account"`
	FollowerBytes float64       `json:"follower_bytes_per_account"`
	Phases        []BudgetPhase `json:"phases"`
}

// BudgetPhase is what was measured in one phase.
type BudgetPhase struct {
	Name    string  `json:"name"`
	Seconds float64 `json:"seconds"`
	// Booked is how many keys a second are booked, and Hints how many the regions are told of.
	Booked float64 `json:"keys_booked_per_s"`
	Hints  float64 `json:"hints_per_s"`
	// LeaderCores is the CPU time for each second, of the node that leads at the end.
	LeaderCores float64 `json:"leader_cores"`
	// LogBytes is what a follower receives each second, after compression.
	LogBytes float64 `json:"log_bytes_per_s"`
	// The longest times for which a region had no batch booked, and its session not renewed. It tries both every 0.1 s.
	BookingPause  float64 `json:"booking_pause_s"`
	RenewalPause  float64 `json:"renewal_pause_s"`
	SessionsEnded int     `json:"sessions_ended"`
	// Elections is how many Raft terms have begun.
	Elections int `json:"elections"`
}

const (
	// ballastBytes is the length of the keys that fill the log.
	ballastBytes = 16 << 10
	// afterSnapshot is for deleting the old log.
	afterSnapshot = 2 * time.Second
	// patience bounds a phase that waits for something.
	patience = 30 * time.Minute
)

// budgetBench is a running benchmark of budgets.
type budgetBench struct {
	bench
	spenders []*spender
	result   BudgetResult
}

func runBudgets(ctx context.Context, cfg Config) (result *BudgetResult, err error) {
	customers, err := newCustomers()
	if err != nil {
		return nil, err
	}
	b := &budgetBench{bench: bench{Config: cfg}, result: BudgetResult{KeyBytes: len(customers.key(0))}}
	if b.world, err = startWorld(ctx, budgetRules); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, b.world.Close()) }()
	if b.leader, err = b.world.AwaitLeader(ctx); err != nil {
		return nil, err
	}
	empty, err := b.heaps(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	for i := range names {
		s := newSpender(i, cfg.Budgets.Accounts, customers)
		b.spenders = append(b.spenders, s)
		running.Go(func() { s.run(ctx, b.world) })
	}
	for _, step := range []func(context.Context) error{
		b.open, b.steady, func(ctx context.Context) error { return b.weigh(ctx, empty) }, b.snapshot, b.changeLeader,
	} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	return &b.result, nil
}

// open has one token of each customer booked.
func (b *budgetBench) open(ctx context.Context) error {
	return b.phase(ctx, "accounts are opened", func(time.Time) (bool, error) {
		return !slices.ContainsFunc(b.spenders, func(s *spender) bool { return s.booked.Load() < int64(s.count) }), nil
	})
}

// steady begins the load that lasts until the end.
func (b *budgetBench) steady(ctx context.Context) error {
	for i, s := range b.spenders {
		s.perSecond.Store(int64((b.Budgets.Active + i) / len(names)))
	}
	sleep(ctx, b.Time/10, nil) // the last hints of the new accounts go out
	return b.phase(ctx, "keys are active", func(began time.Time) (bool, error) { return time.Since(began) > b.Time, nil })
}

// weigh counts the accounts, their exceptions and their bytes.
func (b *budgetBench) weigh(ctx context.Context, empty heaps) error {
	text, err := b.get(ctx, b.leader, "/metrics")
	if err != nil {
		return err
	}
	accounts, err := number(text, `\nquorate_budget_accounts (\S+)`)
	if err != nil {
		return err
	}
	full, err := b.heaps(ctx)
	b.result.Accounts = int(accounts)
	b.result.LeaderBytes, b.result.FollowerBytes = (full.leader-empty.leader)/accounts, (full.follower-empty.follower)/accounts
	for _, s := range b.spenders {
		b.result.Exceptions += int(s.exceptions.Load())
	}
	return err
}

// snapshot has all nodes take one. Nothing but the size of the log causes that, so the regions add long keys to their batches until
// the first node begins its snapshot.
func (b *budgetBench) snapshot(ctx context.Context) error {
	if !b.Budgets.Snapshot {
		return nil
	}
	old := b.snapshots()
	b.setBallast(ballastBytes)
	err := b.phase(ctx, "long keys fill the log", func(time.Time) (bool, error) {
		if !b.isWritingSnapshot() && maps.Equal(b.snapshots(), old) {
			return false, nil
		}
		b.setBallast(0)
		return true, nil
	})
	if err != nil {
		return err
	}
	var lacked time.Time // when a node last had no new one
	return b.phase(ctx, "all nodes take a snapshot", func(began time.Time) (bool, error) {
		for c, name := range b.snapshots() {
			if name == old[c] {
				lacked = time.Now()
			}
		}
		return time.Since(lacked) > afterSnapshot && time.Since(began) > afterSnapshot, nil
	})
}

func (b *budgetBench) setBallast(bytes int64) {
	for _, s := range b.spenders {
		s.ballast.Store(bytes)
	}
}

// isWritingSnapshot reports whether any node has an incomplete snapshot.
func (b *budgetBench) isWritingSnapshot() bool {
	incomplete, _ := fs.Glob(os.DirFS(b.world.Dir()), "*/snapshots/*.tmp") // the pattern is valid
	return len(incomplete) > 0
}

// snapshots returns the names of the complete snapshots of each node, joined.
func (b *budgetBench) snapshots() map[*live.Coordinator]string {
	all := map[*live.Coordinator]string{}
	for _, c := range b.world.Coordinators() {
		files, _ := os.ReadDir(filepath.Join(b.world.Dir(), c.Name, "snapshots"))
		all[c] = ""
		for _, f := range files {
			if !strings.HasSuffix(f.Name(), ".tmp") {
				all[c] += f.Name()
			}
		}
	}
	return all
}

// changeLeader kills the leader.
func (b *budgetBench) changeLeader(ctx context.Context) error {
	var killed time.Time
	return b.phase(ctx, "the leader is killed", func(time.Time) (bool, error) {
		if killed.IsZero() {
			b.leader.Kill()
			killed = time.Now()
		}
		return time.Since(killed) > b.Time, nil
	})
}

// phase measures until done reports true. Then it waits until each region has a booking and a renewal, so that no pause is missed.
func (b *budgetBench) phase(ctx context.Context, name string, done func(began time.Time) (bool, error)) error {
	b.progress(name)
	ctx, cancel := context.WithTimeoutCause(ctx, patience, fmt.Errorf("the phase %q has not ended after %s", name, patience))
	defer cancel()
	from, err := b.sums(ctx)
	if err != nil {
		return err
	}
	for _, s := range b.spenders {
		s.bookings.take()
		s.session.renewals.take()
	}
	var ended time.Time
	err = b.await(ctx, func() (bool, error) {
		if ended.IsZero() {
			if ok, err := done(from.at); !ok || err != nil {
				return false, errors.Join(err, b.world.Died())
			}
			ended = time.Now()
		}
		return !slices.ContainsFunc(b.spenders, func(s *spender) bool { return !s.heardAfter(ended) }), b.world.Died()
	})
	if err != nil {
		return err
	}
	if b.leader, err = b.world.AwaitLeader(ctx); err != nil {
		return err
	}
	to, err := b.sums(ctx)
	b.result.Phases = append(b.result.Phases, b.between(name, from, to))
	return err
}

// heardAfter reports whether the leader has answered the region after a time, in all that it has to say.
func (s *spender) heardAfter(t time.Time) bool {
	return s.session.renewals.endedAfter(t) && (s.perSecond.Load() == 0 || s.bookings.endedAfter(t))
}

// sums has sums since the start.
type sums struct {
	at                          time.Time
	booked, hints, lostSessions int64
	term                        uint64
	// Of the nodes that run: their CPU time, and the bytes that they have read. A follower reads hardly anything but the log.
	cpu  map[*live.Coordinator]time.Duration
	read map[*live.Coordinator]float64
}

func (b *budgetBench) sums(ctx context.Context) (t sums, err error) {
	t = sums{at: time.Now(), cpu: map[*live.Coordinator]time.Duration{}, read: map[*live.Coordinator]float64{}}
	for _, s := range b.spenders {
		t.booked, t.hints, t.lostSessions = t.booked+s.booked.Load(), t.hints+s.hints.Load(), t.lostSessions+s.lostSessions.Load()
	}
	status, err := b.leader.Status(ctx)
	if err != nil {
		return t, err
	}
	t.term = status.GetTerm()
	for _, c := range b.world.Coordinators() {
		if !c.Running() {
			continue
		}
		if t.cpu[c], err = agentbench.CPUTime(c.PID()); err != nil {
			return t, err
		}
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", c.PID()))
		if err != nil {
			return t, fmt.Errorf("count the bytes of the log: %w", err)
		}
		if t.read[c], err = number(string(text), `rchar: (\d+)`); err != nil {
			return t, err
		}
	}
	return t, nil
}

// logBytes returns the most that a follower has received.
func (b *budgetBench) logBytes(from, to sums) (most float64) {
	for c, read := range to.read {
		if c != b.leader {
			most = max(most, read-from.read[c])
		}
	}
	return most
}

func (b *budgetBench) between(name string, from, to sums) BudgetPhase {
	seconds := to.at.Sub(from.at).Seconds()
	p := BudgetPhase{
		Name: name, Seconds: seconds, Booked: float64(to.booked-from.booked) / seconds, Hints: float64(to.hints-from.hints) / seconds,
		LeaderCores: (to.cpu[b.leader] - from.cpu[b.leader]).Seconds() / seconds, LogBytes: b.logBytes(from, to) / seconds,
		SessionsEnded: int(to.lostSessions - from.lostSessions), Elections: int(to.term - from.term),
	}
	for _, s := range b.spenders {
		p.BookingPause, p.RenewalPause = max(p.BookingPause, s.bookings.take().Seconds()), max(p.RenewalPause, s.session.renewals.take().Seconds())
	}
	return p
}
