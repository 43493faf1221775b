package adminapi

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/rules/lint"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// maxBlockReason is the maximum length of a reason, in characters. It is stored with every block.
	maxBlockReason = 200
	// maxBlockSeconds is the longest duration of a timed block, about 292 years.
	maxBlockSeconds = int64(math.MaxInt64 / time.Second)
	// shownBlocks is how many keys of a change appear in the response.
	shownBlocks = 100
)

var errNoBlockKeys = invalidField("keys", "is missing or empty; specify at least one key, like %s",
	`"keys": [{"entries": [{"key": "user", "value": "ann"}]}]`)

type blocksService struct {
	quoratev1.UnimplementedBlocksServer
	*Service
}

// blocksEdit is a change to the blocks under construction, with a snapshot of the leader's state.
type blocksEdit struct {
	set     *rules.Set
	before  ledger.Blocks
	regions []string
	op      ledger.SetBlocks
	resp    *quoratev1.BlocksChange
	seen    map[quota.Key]bool // the keys of op
	// pardoned holds the keys whose strikes are reset, whether or not they are banned.
	pardoned map[quota.Key]bool
}

// blocksRequest is the common part of AddBlocksRequest and RemoveBlocksRequest.
type blocksRequest interface {
	GetDomain() string
	GetKeys() []*quoratev1.BlockKey
	GetReason() string
	GetDryRun() bool
}

// AddBlocks implements quoratev1.BlocksServer.
func (s blocksService) AddBlocks(ctx context.Context, req *quoratev1.AddBlocksRequest) (*quoratev1.BlocksChange, error) {
	verb := "block"
	if req.GetForS() != 0 {
		verb += " for " + (time.Duration(req.GetForS()) * time.Second).String()
	} else if req.GetUntil() != nil {
		verb += " until " + wallText(req.GetUntil())
	}
	return s.change(ctx, verb, req, func(e *blocksEdit, all [][]rules.Entry) error {
		if len(all) == 0 {
			return errNoBlockKeys
		}
		until, err := s.expiry(ctx, req, e.op.Now)
		if err != nil {
			return err
		}
		e.op.Until = until
		e.resp.Until = billing.Timestamp(quota.Micros(until) * quota.Second)
		for i, entries := range all {
			keys, err := e.set.BlockKeys(req.GetDomain(), entries)
			if err != nil {
				return keyError(i, len(all), err)
			}
			isNew := slices.ContainsFunc(keys, func(k quota.Key) bool { return !e.blocked(k) })
			e.op.Add = e.addKey(e.op.Add, keys, keys[0], isNew)
		}
		e.resp.Warnings = lint.BlockDoubts(e.set, req.GetDomain(), all)
		e.resp.ShadowAgentRegions = s.shadowAgentRegions()
		if req.GetExtendOnly() {
			e.extendOnly()
		}
		return nil
	})
}

// expiry returns when the requested blocks end, rounded up to a second of Unix time, or 0 for never. now is the
// confirmed time.
func (s blocksService) expiry(ctx context.Context, req *quoratev1.AddBlocksRequest, now quota.Micros) (int64, error) {
	if req.GetForS() != 0 {
		return s.expiryAfter(ctx, req.GetForS())
	}
	until := req.GetUntil()
	if until == nil {
		return 0, nil
	}
	end := until.GetSeconds() + int64(min(until.GetNanos(), 1))
	if !until.IsValid() || end <= int64(now/quota.Second) {
		return 0, fmt.Errorf("%w: the expiry is not after the leader's time, %s; specify a later one, or none",
			rules.ErrBlock, rpc.WallClock())
	}
	return end, nil
}

// expiryAfter is expiry for a duration in seconds, where 0 is for ever.
func (s blocksService) expiryAfter(ctx context.Context, seconds int64) (int64, error) {
	if seconds == 0 {
		return 0, nil
	}
	if seconds < 0 || seconds > maxBlockSeconds {
		return 0, invalidField("for_s", "must be from 1 to %d; omit it for no end", maxBlockSeconds)
	}
	start, err := s.cfg.Clock.Start(ctx)
	return int64((start+quota.Second-1)/quota.Second) + seconds, err
}

// unblockKeys returns every key under which a block of these entries may be stored, including one from before
// ignore_case was set.
func unblockKeys(set *rules.Set, domain string, entries []rules.Entry) ([]quota.Key, error) {
	keys, err := rules.UnblockKeys(domain, entries)
	if folded := set.Folded(domain, entries); !slices.Equal(folded, entries) {
		more, _ := rules.UnblockKeys(domain, folded) // empty if a value is only white space
		keys = append(more, keys...)
	}
	return keys, err
}

func keyError(i, total int, err error) error {
	if total == 1 {
		return fmt.Errorf("the key %w", err)
	}
	return fmt.Errorf("nothing was changed, because key %d %w", i+1, err)
}

func (e *blocksEdit) blocked(k quota.Key) bool { return e.before.Has(k, e.op.Now) }

// addKey counts one requested key in the response, and appends the corresponding stored keys to list.
func (e *blocksEdit) addKey(list, stored []quota.Key, shown quota.Key, changes bool) []quota.Key {
	if changes && !e.seen[shown] {
		e.resp.Changed++
	} else {
		e.resp.Unchanged++
	}
	e.seen[shown] = true
	if len(e.resp.GetDescriptors()) < shownBlocks {
		e.resp.Descriptors = append(e.resp.Descriptors, billing.OneLine(rpc.NameOf(shown).GetDescriptor_()))
	}
	return append(list, stored...)
}

// warnIfStillBlocked warns if a key remains blocked by a broader block: one with fewer entries, or a CIDR range.
func (e *blocksEdit) warnIfStillBlocked(domain string, all [][]rules.Entry) error {
	after, err := e.before.With(e.op)
	index := indexOf(domain, after, e.op.Now)
	for i := 0; i < len(all) && len(e.resp.GetWarnings()) == 0; i++ {
		index.EachUnder(e.set, domain, all[i], func(b quota.Block) bool {
			if rules.IsBan(b.Key) { // reported by warnOfBans
				return true
			}
			name := billing.OneLine(rpc.NameOf(b.Key).GetDescriptor_())
			e.resp.Warnings = []string{"requests are still denied by the block of " + name}
			return false
		})
	}
	return err
}

// change commits a change to the blocks, logs it, and waits for the regions to confirm it. The error is a gRPC status.
func (s blocksService) change(ctx context.Context, verb string, req blocksRequest, fill func(*blocksEdit, [][]rules.Entry) error) (*quoratev1.BlocksChange, error) {
	e := &blocksEdit{resp: &quoratev1.BlocksChange{}, seen: map[quota.Key]bool{}, pardoned: map[quota.Key]bool{}}
	err := s.prepare(ctx, req.GetReason(), e)
	if keys := len(req.GetKeys()); err == nil && keys > ledger.MaxBlocks {
		err = fmt.Errorf("%w: the request has %d keys, but at most %d can be blocked", ledger.ErrBlocks, keys,
			ledger.MaxBlocks)
	}
	if err == nil {
		var all [][]rules.Entry
		for _, k := range req.GetKeys() {
			all = append(all, entriesOf(&quoratev1.KeyName{Entries: k.GetEntries()}))
		}
		err = fill(e, all)
	}
	if err == nil {
		_, err = e.before.With(e.op) // keep an invalid operation out of the Raft log
	}
	if req.GetDryRun() {
		return e.resp, rpc.ToStatus(s.node, err)
	}
	var index uint64
	if err == nil {
		if len(e.pardoned) > 0 {
			s.offenders.Pardon(func(k quota.Key) bool { return e.pardoned[k] })
		}
		err = s.node.Edit(ctx, e.op, func(_ rpc.View, res ledger.Result) { index = res.Index })
		s.feed.Announce() // even after an error, because the edit may have been committed
	}
	err = rpc.ToStatus(s.node, err)
	s.LogCall(ctx, billing.OneLine(req.GetDomain()+": "+billing.Because(verb+e.logSummary(), req.GetReason())),
		fmt.Sprintf("%d changed", e.resp.GetChanged()), err)
	if err != nil {
		return nil, err
	}
	e.resp.PendingRegions = s.feed.Await(ctx, e.regions, index)
	return e.resp, nil
}

// prepare fills in everything in e except its keys.
func (s blocksService) prepare(ctx context.Context, reason string, e *blocksEdit) (err error) {
	if err := s.node.Read(ctx, func(v rpc.View) {
		e.set = v.Ledger.Current().Rules()
		e.before = v.Ledger.Blocks()
		for _, r := range v.Ledger.Regions() {
			if !v.Ledger.Leaves(r) {
				e.regions = append(e.regions, r.Name)
			}
		}
	}); err != nil {
		return err
	}
	if n := utf8.RuneCountInString(reason); n > maxBlockReason {
		return invalidField("reason", "has %d characters; the maximum is %d", n, maxBlockReason)
	}
	e.op.Now, err = s.cfg.Clock.Now(ctx)
	if err != nil {
		return err
	}
	e.op.Origin, err = s.origin(ctx, "", reason)
	return err
}

// logSummary returns the first keys of the edit, for the audit log.
func (e *blocksEdit) logSummary() (text string) {
	shown := e.resp.GetDescriptors()
	shown = shown[:min(len(shown), rpc.LoggedKeys)]
	if len(shown) > 0 {
		text = ": " + strings.Join(shown, "; ")
	}
	if more := int(e.resp.GetChanged()+e.resp.GetUnchanged()) - len(shown); more > 0 {
		text += fmt.Sprintf("; and %d more", more)
	}
	return text
}

// extendOnly prevents an edit from shortening blocks or replacing their reasons, and warns about blocks that keep a
// different expiry.
func (e *blocksEdit) extendOnly() {
	e.op.ExtendOnly = true
	var add, later []quota.Key
	for _, k := range e.op.Add {
		existing, isBlocked := e.before.Get(k, e.op.Now)
		if isBlocked && existing.Outlasts(e.op.Until) {
			later = append(later, k)
		} else {
			add = append(add, k)
		}
	}
	e.op.Add = add
	e.warnOfKeys("these keys are already blocked for longer, and are unchanged", later)
}

// warnOfKeys adds a warning that lists the first few keys, if there are any.
func (e *blocksEdit) warnOfKeys(warning string, keys []quota.Key) {
	if len(keys) == 0 {
		return
	}
	slices.Sort(keys)
	e.resp.Warnings = append(e.resp.Warnings, warning+": "+rpc.FirstKeys(slices.Compact(keys)))
}

// invalidField returns the error for an invalid field of a request to the admin API.
func invalidField(field, format string, args ...any) error {
	return fmt.Errorf("%w: `%s` %s", billing.ErrRequest, field, fmt.Sprintf(format, args...))
}
