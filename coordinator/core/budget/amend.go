package budget

import "fmt"

// This file updates customers' records (custom limit, billing date, top-ups) in the books. An Amendment is atomic, so
// Check validates all its changes before amend applies any.

// Check returns the error with which the books would reject the changes now, or nil. It modifies nothing.
func (b *Books) Check(changes []Change) error {
	records := b.Records()
	seen := make(keys, len(changes))
	for i := range changes {
		c := &changes[i]
		if _, twice := seen[c.Key]; twice || c.invalid() {
			return ErrCommand
		}
		seen.add(c.Key)
		has := &nobody
		if a := b.account(c.Key); a != nil {
			has = a.customerOrZero()
		}
		if err := b.behaviour.check(c, has); err != nil {
			return err
		}
		if has.Record == nil {
			records++
		}
	}
	// A cluster that is already above the maximum may still change the records that it has.
	if records > MaxRecords && records > b.Records() {
		return fmt.Errorf("%w: the cluster has %d, and the maximum is %d", ErrRecords, b.Records(), MaxRecords)
	}
	return nil
}

// amend applies an amendment that has passed Check.
func (newestVersion) amend(b *Books, m *Amendment) {
	dates := b.planDateChanges(m.Changes)
	for _, c := range b.metersFirst(m.Changes) {
		b.amendOne(m, c, dates)
	}
	for _, d := range dates.inOrder {
		b.passOn(m, d)
	}
}

func (b *Books) amendOne(m *Amendment, c *Change, dates dateChanges) {
	a := b.open(c.Key)
	b.change(c.Key, a, a.restate) // the balance that revise reads must not change before it is stored
	plan := b.behaviour.planEntryOf(&b.accountContext, a, c)
	r := m.revise(dates.forRecord(c, b.limitOf(c.Key)), a.customerOrZero(), plan, a.sums)
	dates.share(c, a.customerOrZero().Record, &r)
	if !r.differs && !c.NamesPlan() {
		return
	}
	if c.Remove {
		b.behaviour.retire(b, c.Key)
	}
	r.plan = b.mapPlan(nil, c.entry()).PlanLimit()
	limit := b.anchoredLimit(c.Key, a.anchorWith(r.record))
	b.catchUpMeterOf(c.Key, a)
	b.apply(c.Key, a, func() []Event { return a.amend(&b.accountContext, c, r, limit) })
	b.behaviour.requireFit(b, a)
}
