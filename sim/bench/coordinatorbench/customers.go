package coordinatorbench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// CustomerConfig says what to measure of customers' records.
type CustomerConfig struct {
	// Records is the number of customers, at most budget.MaxRecords. Active is how many of them spend something each second. Both
	// are at least 3.
	Records, Active int
}

// CustomerResult is what was measured of customers' records.
type CustomerResult struct {
	Records int `json:"records"`
	// Bytes of the live heap for each record with its account, under load: after the import, and with three closed
	// periods and an event.
	LeaderBytes         float64 `json:"leader_bytes_per_record"`
	FollowerBytes       float64 `json:"follower_bytes_per_record"`
	LeaderBytesClosed   float64 `json:"leader_bytes_per_record_with_period"`
	FollowerBytesClosed float64 `json:"follower_bytes_per_record_with_period"`
	// Imported is the last tenth of the records, and ImportSeconds the time for their dry run and their import.
	Imported      int     `json:"imported"`
	ImportSeconds float64 `json:"import_s"`
	// Changes is how many single changes a second concurrent callers make.
	Changes float64 `json:"changes_per_s"`
	// The seconds from sending a change until the last region has it.
	ReachMedian  float64 `json:"reach_median_s"`
	ReachLongest float64 `json:"reach_longest_s"`
	// ExportSeconds is the time for the closed periods of all, and ExportBytes how much the leader's live heap has grown halfway.
	ExportSeconds float64 `json:"export_s"`
	ExportBytes   float64 `json:"export_heap_growth_bytes"`
	// Refusal is the answer to one record more than budget.MaxRecords. It is empty if Records is more than a tenth below that.
	Refusal string        `json:"refusal,omitempty"`
	Phases  []BudgetPhase `json:"phases"`
}

const (
	// customerRules is budgetRules with a name, a number, a time zone, and the time of day at which periods begin.
	// Only in rate_limits is the name a part of the keys, so that a rename moves the accounts.
	customerRules = `
domain: bench
descriptors:
- key: user
  rate_limits:
  - name: %s
    unit: month
    requests_per_unit: %d
    quota: {algorithm: fixed_window, align: calendar, time_zone: %s, starts: "%s", notify_at: [80%%, 100%%]}
`
	// firstName is the name of the budget until it is renamed.
	firstName = "plan"
	// callers is how many single changes are under way at a time.
	callers = 64
)

// customerBench is a running benchmark of customers.
type customerBench struct {
	budgetBench
	CustomerConfig
	billing *billing
	empty   heaps
	// name and requests are those of the budget.
	name     string
	requests int
	// end is when all periods end. It is about noon in its time zone, so its date is the anchor all the time.
	end     time.Time
	figures CustomerResult
}

func runCustomers(ctx context.Context, cfg Config) (result *CustomerResult, err error) {
	customers, err := newCustomers()
	if err != nil {
		return nil, err
	}
	noon, err := time.LoadLocation(fmt.Sprintf("Etc/GMT%+d", time.Now().UTC().Hour()-12))
	if err != nil {
		return nil, err
	}
	b := &customerBench{budgetBench: budgetBench{bench: bench{Config: cfg}}, CustomerConfig: *cfg.Customers, end: time.Now().In(noon).Add(2 * time.Hour)}
	b.name = firstName
	b.requests = 100_000
	if err := customers.decideBy(b.document()); err != nil {
		return nil, err
	}
	if b.world, err = startWorld(ctx, b.document()); err != nil {
		return nil, err
	}
	defer func() {
		// A node that is writing a large snapshot cannot stop in time, and that error would discard the results.
		for _, node := range b.world.Coordinators() {
			node.Kill()
		}
		err = errors.Join(err, b.world.Close())
	}()
	if b.leader, err = b.world.AwaitLeader(ctx); err != nil {
		return nil, err
	}
	b.billing, err = connectBilling(b.world, b.leader)
	defer func() { err = errors.Join(err, b.billing.close()) }()
	if err != nil {
		return nil, err
	}
	if b.empty, err = b.heaps(ctx); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	for i := range names {
		s := newSpender(i, b.Records, customers)
		s.perSecond.Store(int64((b.Active + i) / len(names)))
		s.until, b.spenders = time.Now(), append(b.spenders, s)
		running.Go(func() { s.run(ctx, b.world) })
	}
	steps := []func(context.Context) error{
		b.importAll, b.reach, b.changeMany, b.endEarlyPeriods, b.moveEnd, b.endPeriods, b.export,
		b.raise, b.lower, b.rename, b.overfill,
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	b.figures.Records, b.figures.Phases = b.Records, b.result.Phases
	return &b.figures, nil
}

func (b *customerBench) document() string {
	return fmt.Sprintf(customerRules, b.name, b.requests, b.end.Location(), b.end.Format(time.TimeOnly))
}

func (b *customerBench) anchor() string { return b.end.Format(time.DateOnly) }

// during is a phase that lasts as long as some work. It returns the seconds of the work.
func (b *customerBench) during(ctx context.Context, name string, work func(context.Context) error) (seconds float64, err error) {
	working, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	err = b.phase(ctx, name, func(began time.Time) (bool, error) {
		err := work(working)
		seconds = time.Since(began).Seconds()
		return true, err
	})
	return seconds, err
}

// weighRecords returns the bytes of a record at the leader and at a follower.
func (b *customerBench) weighRecords(ctx context.Context) (leader, follower float64, err error) {
	full, err := b.heaps(ctx)
	return (full.leader - b.empty.leader) / float64(b.Records), (full.follower - b.empty.follower) / float64(b.Records), err
}

// importAll makes all records, and times the last tenth. Like quoratectl, it tries all its rows before it imports the first.
func (b *customerBench) importAll(ctx context.Context) (err error) {
	b.figures.Imported = max(1, b.Records/10)
	most := b.Records - b.figures.Imported
	if _, err := b.during(ctx, "nine tenths are imported", func(ctx context.Context) error {
		return b.billing.importRecords(ctx, 0, most, b.anchor(), false)
	}); err != nil {
		return err
	}
	if b.figures.ImportSeconds, err = b.during(ctx, "the last tenth is imported", func(ctx context.Context) error {
		if err := b.billing.importRecords(ctx, most, b.Records, b.anchor(), true); err != nil {
			return err
		}
		return b.billing.importRecords(ctx, most, b.Records, b.anchor(), false)
	}); err != nil {
		return err
	}
	if _, err := b.during(ctx, "no record changes", func(ctx context.Context) error { sleep(ctx, b.Time/3, nil); return nil }); err != nil {
		return err
	}
	b.figures.LeaderBytes, b.figures.FollowerBytes, err = b.weighRecords(ctx)
	return err
}

// awaitedChange is a new limit of a customer. Each region sends the time at which a hint has it.
type awaitedChange struct {
	key     []byte
	limit   quota.Tokens
	arrived chan time.Time
}

func (c *awaitedChange) isIn(h *quoratev1.UsageHint) bool {
	return h.GetTerms().GetLimitMicrotokens() == int64(c.limit) && bytes.Equal(h.GetKey(), c.key)
}

// reach changes one record after the other, and waits until all regions have it.
func (b *customerBench) reach(ctx context.Context) error {
	const limit = 77_777
	var times []float64
	_, err := b.during(ctx, "changes reach the regions", func(ctx context.Context) error {
		for n, began := 0, time.Now(); n < b.Records && (n == 0 || time.Since(began) < b.Time/2); n++ {
			c := &awaitedChange{key: b.spenders[0].key(n), limit: quota.Whole(limit), arrived: make(chan time.Time, len(b.spenders))}
			for _, s := range b.spenders {
				s.awaited.Store(c)
			}
			sent := time.Now()
			if err := b.billing.setLimit(ctx, n, limit); err != nil {
				return fmt.Errorf("change a customer: %w", err)
			}
			var last time.Time
			for range b.spenders {
				select {
				case last = <-c.arrived:
				case <-ctx.Done():
					return fmt.Errorf("a change has not reached all regions: %w", ctx.Err())
				}
			}
			times = append(times, last.Sub(sent).Seconds())
		}
		return nil
	})
	if slices.Sort(times); err == nil {
		b.figures.ReachMedian, b.figures.ReachLongest = times[len(times)/2], times[len(times)-1]
	}
	return err
}

// changeMany has concurrent callers give one customer after the other a limit that is new.
func (b *customerBench) changeMany(ctx context.Context) error {
	var changes atomic.Int64
	seconds, err := b.during(ctx, "single changes", func(ctx context.Context) error {
		until, problems := time.Now().Add(b.Time), make([]error, callers)
		var running sync.WaitGroup
		for i := range problems {
			running.Go(func() {
				for problems[i] == nil && time.Now().Before(until) {
					n := int(changes.Add(1))
					problems[i] = b.billing.setLimit(ctx, n%b.Records, planOf(n%b.Records)+uint32(1+n/b.Records))
				}
			})
		}
		running.Wait()
		return errors.Join(problems...)
	})
	b.figures.Changes = float64(changes.Load()) / seconds
	return err
}

// export reads the closed period of each customer.
func (b *customerBench) export(ctx context.Context) error {
	before, err := b.heap(ctx, b.leader)
	if err != nil {
		return err
	}
	weigh := sync.OnceValues(func() (float64, error) { return b.heap(ctx, b.leader) })
	rows, req := 0, &quoratev1.ExportUsageRequest{Domain: "bench", Period: "previous", PageSize: 10_000}
	if b.figures.ExportSeconds, err = b.during(ctx, "all are exported", func(ctx context.Context) error {
		for more := true; more; more = req.GetPage() != "" {
			page, err := ask(ctx, b.billing, quoratev1.CustomersClient.ExportUsage, req)
			if err != nil {
				return fmt.Errorf("export usage: %w", err)
			}
			if rows, req.Page = rows+len(page.GetRows()), page.GetNextPage(); rows > b.Records/2 {
				_, _ = weigh() // its result is read below
			}
		}
		return nil
	}); err != nil {
		return err
	}
	if rows != b.Records {
		return fmt.Errorf("the export has %d closed periods of %d customers", rows, b.Records)
	}
	halfway, err := weigh()
	b.figures.ExportBytes = halfway - before
	return err
}

// overfill makes as many records as a cluster may have, and one more.
func (b *customerBench) overfill(ctx context.Context) error {
	if b.Records < budget.MaxRecords-budget.MaxRecords/10 {
		return nil
	}
	if err := b.billing.importRecords(ctx, b.Records, budget.MaxRecords, b.anchor(), false); err != nil {
		return err
	}
	err := b.billing.setLimit(ctx, budget.MaxRecords, 1)
	var refusal interface{ GRPCStatus() *status.Status }
	if !errors.As(err, &refusal) || refusal.GRPCStatus().Code() != codes.FailedPrecondition {
		return errors.Join(fmt.Errorf("record %d exceeds the maximum but was not rejected", budget.MaxRecords+1), err)
	}
	b.figures.Refusal = refusal.GRPCStatus().Message()
	return nil
}
