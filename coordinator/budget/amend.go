package budget

import "fmt"

// Check returns why the books would refuse changes now.
func (b *Books) Check(changes []Change) error {
	records := b.Records()
	seen := make(keys, len(changes))
	for i := range changes {
		c := &changes[i]
		if _, twice := seen[c.Key]; twice || c.invalid() {
			return ErrPosting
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
	if records > MaxRecords && records > b.Records() {
		return fmt.Errorf("%w: the cluster has %d, and may have %d", ErrRecords, b.Records(), MaxRecords)
	}
	return nil
}

// amend applies an amendment that Check has passed. No line becomes stale: with thousands of changes a second every
// batch would check its whole shard. The planner names the keys instead.
func (newestVersion) amend(b *Books, m *Amendment) {
	for i := range m.Changes {
		c := &m.Changes[i]
		a := b.open(c.Key)
		r := m.revise(c, a.customerOrZero())
		if !r.differs && c.Chosen == 0 {
			continue
		}
		limit := b.anchoredLimit(c.Key, anchorOf(r.record))
		b.apply(c.Key, a, func() []Event { return a.amend(&b.moment, c, r, limit) })
	}
}
