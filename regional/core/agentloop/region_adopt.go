package agentloop

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

// adopter is what a Region knows of the configuration in its store. Agents share buckets, so they must use the same
// rules: one writes a new version to the store, and each uses only what it reads back from there.
type adopter struct {
	// sem is a mutex whose wait can be cancelled. It is held while the configuration is read or changed, and guards the
	// other fields.
	sem chan struct{}
	// known is the store's state when the present adoption was read, and record is that adoption as stored.
	known  bucket.State
	record bucket.Adopted
	// prevRecord is the record before it. removed are the keys that both should lose, nil until they are looked for.
	prevRecord bucket.Adopted
	removed    lease.RemovedKeys
	// next is the configuration that the region is to adopt, until the store has it.
	next encoded
}

// encoded is a configuration as the store keeps it. It is valid only as the successor of one adoption.
type encoded struct {
	version uint64
	after   *lease.Adoption
	blob    []byte // nil for none
}

func (a *adopter) lock(ctx context.Context) error {
	select {
	case a.sem <- struct{}{}:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for the region's configuration: %w", ctx.Err())
	}
}

func (a *adopter) unlock() { <-a.sem }

// matches reports whether s would give the same adoption as the known state.
func (a *adopter) matches(s bucket.State) bool {
	k := &a.known
	return k.Incarnation == s.Incarnation && k.Config == s.Config && k.Prev == s.Prev &&
		k.First == s.First && k.Owns == s.Owns && k.Since == s.Since && k.ConfigSince == s.ConfigSince && k.PrevSince == s.PrevSince
}

// Adopt makes c the configuration of the region and of this agent.
func (r *Region) Adopt(ctx context.Context, incarnation string, c quota.Config) error {
	if err := r.rules.lock(ctx); err != nil {
		return err
	}
	defer r.rules.unlock()
	// The new record needs the previous adoption to say which shares grow.
	if err := r.read(ctx); err != nil && !errors.Is(err, lease.ErrNotAdopted) && !errors.Is(err, lease.ErrConfig) {
		return err
	}
	if err := r.encode(ctx, c); err != nil {
		return err
	}
	if err := r.cfg.Hooks.BeforeAdopt(ctx, r.cfg.Enforcer.Adoption(), c); err != nil {
		return err
	}
	// If another agent has adopted a newer one, that is fine, too.
	if err := r.cfg.Store.Adopt(ctx, incarnation, c.Version, r.rules.next.blob); err != nil && !errors.Is(err, bucket.ErrOldConfig) {
		return err
	}
	r.rules.next = encoded{}
	return r.read(ctx)
}

// encode serializes c into rules.next. Parsing many rules is slow, so the result is kept for the next Adopt in case
// this one times out. It then pauses for as long as it took, so that the other agents can parse the rules, too, before
// the store refuses the old version.
func (r *Region) encode(ctx context.Context, c quota.Config) error {
	old := r.cfg.Enforcer.Adoption()
	if next := r.rules.next; next.blob != nil && next.version == c.Version && next.after == old {
		return nil
	}
	began := r.cfg.Now()
	blob, err := lease.Encode(c, r.cfg.Name, old)
	if err != nil {
		return err
	}
	r.rules.next = encoded{c.Version, old, blob}
	if took := r.cfg.Now() - began; r.Agents() > 1 && took > time.Millisecond {
		r.cfg.Pause(ctx, took)
	}
	return nil
}

// Refresh reads the region's state again, and the configuration when it changed.
func (r *Region) Refresh(ctx context.Context) error { return r.refresh(ctx, r.cfg.Store.State) }

// stateReader is RegionStore.State, or a cheaper reading.
type stateReader func(context.Context) (bucket.State, error)

func (r *Region) refresh(ctx context.Context, state stateReader) error {
	if err := r.rules.lock(ctx); err != nil {
		return err
	}
	defer r.rules.unlock()
	return r.readWith(ctx, state)
}

// read is Refresh for a caller that holds the lock of r.rules.
func (r *Region) read(ctx context.Context) error { return r.readWith(ctx, r.cfg.Store.State) }

// readWith reads state and configuration. That takes two steps, so they are read again until they match.
func (r *Region) readWith(ctx context.Context, state stateReader) error {
	for range 3 {
		s, err := state(ctx)
		r.noteForeign(err)
		r.noteOwner(s, err)
		if r.cfg.Hooks.Read(s, err); err != nil {
			return err
		}
		r.updateView(s)
		r.heartbeat(ctx, s)
		first := r.cfg.Enforcer.Adoption() == nil
		if !first && r.rules.matches(s) {
			return nil
		}
		if lease.HasLostRules(s, r.rules.record.Version) {
			if err := r.restoreRules(ctx, s.Incarnation); err != nil {
				return err
			}
			continue
		}
		if first && s.Config > 0 {
			if err := r.cfg.Hooks.BeforeFirst(ctx); err != nil {
				return err
			}
		}
		current, prev, err := r.cfg.Store.Config(ctx)
		if err != nil {
			return err
		}
		if current.Version == s.Config && prev.Version == s.Prev {
			return r.enforce(s, current, prev)
		}
	}
	return fmt.Errorf("read configuration: %w: it changes faster than it can be read", enforce.ErrStale)
}

// restoreRules writes the rules in effect back to a store that has lost them. Otherwise a partitioned region would
// enforce older rules, or have none. It is no error if the store has newer rules or another incarnation by now, because
// the caller reads it again.
func (r *Region) restoreRules(ctx context.Context, incarnation string) error {
	err := r.cfg.Store.Adopt(ctx, incarnation, r.rules.record.Version, r.rules.record.Blob)
	if errors.Is(err, bucket.ErrOldConfig) || errors.Is(err, bucket.ErrIncarnation) {
		return nil
	}
	return err
}

// enforce makes decisions use what was read from the store.
func (r *Region) enforce(s bucket.State, current, prev bucket.Adopted) error {
	a, err := lease.Adopt(r.cfg.Name, s, current, prev)
	if err != nil {
		if !errors.Is(err, lease.ErrNotAdopted) {
			r.cfg.Hooks.Unusable(current.Version, err)
		}
		return err
	}
	old := r.cfg.Enforcer.Adoption()
	r.rules.known, r.rules.record = s, current
	r.rules.prevRecord = prev
	r.rules.removed = nil
	a = r.adoptWithCensuses(a)
	r.owner.foreignRules.Store(false)
	r.updateView(s) // the new adoption needs the store's clock
	r.cfg.Hooks.Adopted(old, a)
	return nil
}
