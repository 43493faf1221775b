package coordinatorbench

import (
	"context"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/coordinator/core/budget"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// These are the phases that concern all customers at once.

const (
	// editPerRecord is more than an edit of the rule takes for each record.
	editPerRecord = 15 * time.Microsecond
	// closePerRecord is more than the leader takes to close each period, because it closes a shard with each tick.
	closePerRecord = 70 * time.Microsecond
)

// applyRule is World.ApplyRules without its time-out: the leader looks at each account before it takes an edit.
func (b *customerBench) applyRule(ctx context.Context) error {
	type request = quoratev1.ApplyRulesRequest
	apply := func(
		_ quoratev1.CustomersClient, ctx context.Context, req *request, _ ...grpc.CallOption,
	) (*quoratev1.ApplyRulesResponse, error) {
		return b.billing.leader.Load().Admin().ApplyRules(ctx, req)
	}
	req := &request{Sources: []*quoratev1.Source{{Name: "rules.yaml", Text: b.document()}}}
	answer, err := ask(ctx, b.billing, apply, req)
	if err != nil {
		return fmt.Errorf("edit the rule: %w", err)
	}
	if err := b.world.AwaitAdopted(ctx, answer.GetConfigVersion()); err != nil {
		return err
	}
	return b.spenders[0].decideBy(b.document())
}

// endSoon edits the rule, so that all periods end at b.end. An edit that comes too late has closed nothing, and is made
// again.
func (b *customerBench) endSoon(ctx context.Context) error {
	for lead := 3*time.Second + time.Duration(b.Records)*editPerRecord; ; lead *= 2 {
		b.end = time.Now().In(b.end.Location()).Add(lead).Truncate(time.Second)
		if err := b.applyRule(ctx); err != nil {
			return err
		}
		answer, err := b.billing.get(ctx, 0)
		if err != nil || answer.GetCustomer().GetPeriod().GetEnd().AsTime().Equal(b.end) {
			return err
		}
	}
}

// untilClosed returns how long until the leader has closed the periods that end at b.end.
func (b *customerBench) untilClosed() time.Duration {
	return time.Until(b.end) + 2*budget.TickEvery.Duration() + time.Duration(b.Records)*closePerRecord
}

// endEarlyPeriods gives each customer all closed periods that are kept, but the last.
func (b *customerBench) endEarlyPeriods(ctx context.Context) error {
	_, err := b.during(ctx, "two periods end early", func(ctx context.Context) error {
		for range budget.KeptPeriods - 1 {
			if err := b.endSoon(ctx); err != nil {
				return err
			}
			sleep(ctx, b.untilClosed(), nil)
		}
		return nil
	})
	return err
}

func (b *customerBench) moveEnd(ctx context.Context) error {
	_, err := b.during(ctx, "the end of periods is moved", b.endSoon)
	return err
}

func (b *customerBench) endPeriods(ctx context.Context) (err error) {
	if _, err := b.during(ctx, "all periods end", func(ctx context.Context) error {
		sleep(ctx, b.untilClosed(), nil)
		answer, err := b.billing.get(ctx, b.Records-1)
		if n := len(answer.GetClosedPeriods()); err == nil && n != budget.KeptPeriods {
			return fmt.Errorf("the last customer has %d closed periods, not %d", n, budget.KeptPeriods)
		}
		return err
	}); err != nil {
		return err
	}
	b.figures.LeaderBytesClosed, b.figures.FollowerBytesClosed, err = b.weighRecords(ctx)
	return err
}

func (b *customerBench) raise(ctx context.Context) error {
	b.requests *= 2
	return b.edit(ctx, "the limit is raised")
}

func (b *customerBench) lower(ctx context.Context) error {
	b.requests /= 2
	return b.edit(ctx, "the limit is lowered")
}

func (b *customerBench) rename(ctx context.Context) error {
	before, err := b.billing.get(ctx, b.Records-1)
	if err != nil {
		return err
	}
	b.name = "monthly"
	if err := b.edit(ctx, "the budget is renamed"); err != nil {
		return err
	}
	after, err := b.billing.get(ctx, b.Records-1)
	was, now := before.GetCustomer(), after.GetCustomer()
	if err == nil && (now.GetId() == was.GetId() || now.GetLimit() != was.GetLimit()) {
		return fmt.Errorf("the rename has not moved the record of %s", was.GetId())
	}
	return err
}

// edit has a phase until an edit is applied, and one in which accounts and allowances follow.
func (b *customerBench) edit(ctx context.Context, name string) error {
	if _, err := b.during(ctx, name, b.applyRule); err != nil {
		return err
	}
	_, err := b.during(ctx, "and allowances follow", func(ctx context.Context) error {
		for before := int64(-1); (before != b.allowances() || b.isRenaming()) && ctx.Err() == nil; {
			before = b.allowances()
			sleep(ctx, b.Time, nil)
		}
		return ctx.Err()
	})
	return err
}

// isRenaming reports whether a region still has per-key allowances under the budget's old name.
func (b *customerBench) isRenaming() bool {
	hasOld := func(s *spender) bool { return s.underFirstName.Load() > 0 }
	return b.name != firstName && slices.ContainsFunc(b.spenders, hasOld)
}

// allowances returns the number of per-key allowances in all regions.
func (b *customerBench) allowances() (n int64) {
	for _, s := range b.spenders {
		n += s.exceptions.Load()
	}
	return n
}
