package agentloop

import (
	"context"
	"errors"

	"github.com/quorate/quorate/regional/bucket"
)

// Rewriter is the part of a region's store that ForgetRemovedKeys needs.
type Rewriter interface {
	// Rewrite replaces the blobs of the adopted configuration and of the one before it. It changes nothing if the store
	// has another incarnation or other versions by now.
	Rewrite(ctx context.Context, incarnation string, current, prev bucket.Adopted) error
}

// ForgetRemovedKeys deletes the lease.RemovedKeys that are due from the stored configurations. Call it every few
// seconds, on every agent: one that remembered such a key would write it into the next configuration.
func (r *Region) ForgetRemovedKeys(ctx context.Context, store Rewriter) error {
	if err := r.rules.lock(ctx); err != nil {
		return err
	}
	defer r.rules.unlock()
	a := r.cfg.Enforcer.Adoption()
	if a == nil || a.Version != r.rules.record.Version {
		return nil
	}
	if r.rules.removed == nil {
		r.rules.removed = a.RemovedKeys(r.rules.record, r.rules.prevRecord)
	}
	if len(r.rules.removed) == 0 {
		return nil
	}
	s, err := r.cfg.Store.State(ctx)
	if err != nil {
		return err
	}
	due := r.rules.removed.Due(s.Now)
	if len(due) == 0 || !r.rules.matches(s) {
		return nil
	}
	current, currentErr := due.DeleteFrom(r.rules.record)
	prev, prevErr := due.DeleteFrom(r.rules.prevRecord)
	if err := errors.Join(currentErr, prevErr); err != nil {
		return err
	}
	if err := store.Rewrite(ctx, s.Incarnation, current, prev); err != nil {
		return err
	}
	r.rules.known = bucket.State{} // so that the records are read again
	return r.read(ctx)
}
