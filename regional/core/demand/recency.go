package demand

// recency orders entries by their last observation. The links are in the entries, because with many keys
// each further object that a request touches is a miss of the processor's cache.
type recency struct{ newest, oldest *entry }

// add makes e, which is not in the order, the newest entry.
func (r *recency) add(e *entry) {
	e.newer, e.older = nil, r.newest
	if r.newest != nil {
		r.newest.newer = e
	} else {
		r.oldest = e
	}
	r.newest = e
}

// remove takes e out of the order.
func (r *recency) remove(e *entry) {
	if e.newer != nil {
		e.newer.older = e.older
	} else {
		r.newest = e.older
	}
	if e.older != nil {
		e.older.newer = e.newer
	} else {
		r.oldest = e.newer
	}
	e.newer, e.older = nil, nil
}

// renew makes e, which is in the order, the newest entry.
func (r *recency) renew(e *entry) {
	if r.newest != e {
		r.remove(e)
		r.add(e)
	}
}
