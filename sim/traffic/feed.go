package traffic

import (
	"context"
	"errors"
	"io"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/sim/traffic/accesslog"
)

// After an interrupt the variants still play the batches that they have, so that they are compared on the same
// requests. These limits keep that to a fraction of a second. Virtual time counts too, because an idle cluster costs
// about a second of CPU for each day.
const (
	batchSize     = 256
	batchTime     = 30 * 60 * quota.Second
	queuedBatches = 1
)

// batch is what the variants are handed at once.
type batch struct {
	requests []played
	// until is the time to which the clusters advance after the requests, 0 for none. With skips, they start afresh then.
	until quota.Micros
	skips bool
}

// feed counts requests, and hands them to all variants.
type feed struct {
	*totals
	options *Options
	pending []played
	// clock is the time to which the variants were last advanced. No played request is more than batchTime after it.
	clock quota.Micros
}

// read feeds the variants until the logs or ctx end.
func (t *totals) read(ctx context.Context, o *Options) error {
	t.from = t.logs.first()
	t.to = t.from
	f := feed{totals: t, options: o, clock: t.from}
	var err error
	for err == nil && ctx.Err() == nil {
		err = f.next(ctx)
	}
	f.flush(batch{})
	switch {
	case errors.Is(err, io.EOF):
		return t.counted()
	case ctx.Err() == nil:
		return err
	case t.requests == 0:
		return ErrEnded
	}
	t.partial = true
	return nil
}

// next handles one request of the logs.
func (f *feed) next(ctx context.Context) error {
	r, region, err := f.logs.Next()
	if err != nil {
		return err
	}
	if r.At-f.to > longGap {
		f.crossGap(r.At)
	}
	req := f.shapes.request(r)
	if f.sieve != nil && !f.sieve.mayDeny(req) {
		req.Descriptors = nil
		f.quiet++
	}
	for len(req.Descriptors) > 0 && r.At-f.clock > batchTime {
		if err := ctx.Err(); err != nil {
			return err
		}
		f.clock += batchTime
		f.flush(batch{until: f.clock})
	}
	f.count(r, region)
	f.pending = append(f.pending, played{r.At, region, req})
	if len(f.pending) == batchSize {
		f.flush(batch{})
	}
	if f.requests == judgeFrom {
		return f.counted()
	}
	return nil
}

// crossGap handles a long time without requests, which ends at until.
func (f *feed) crossGap(until quota.Micros) {
	g := f.shapes.newGap(f.to, until)
	f.gaps = append(f.gaps, g)
	if g.outlastedBy == nil {
		f.clock = until
		f.flush(batch{until: until, skips: true})
	}
}

func (f *feed) count(r accesslog.Request, region int) {
	f.requests++
	f.to = r.At
	f.users[region].add(f.shapes.anonymous, r)
	if r.Status == tooMany {
		f.alreadyDenied++
	}
}

// flush hands on a batch with the pending requests.
func (f *feed) flush(b batch) {
	b.requests = f.pending
	for _, v := range f.variants {
		v.batches <- b
	}
	f.pending = make([]played, 0, len(b.requests))
	f.options.progress(Progress{f.requests, f.logs.part()})
}
