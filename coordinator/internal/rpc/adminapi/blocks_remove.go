package adminapi

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/coordinator/internal/bansearch"
	"github.com/quorate/quorate/coordinator/internal/rpc/agentapi"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// RemoveBlocks implements quoratev1.BlocksServer. Every ban of the given clients is either lifted or reported in a
// warning.
func (s blocksService) RemoveBlocks(
	ctx context.Context, req *quoratev1.RemoveBlocksRequest,
) (*quoratev1.BlocksChange, error) {
	if req.GetRule() == "" {
		return s.change(ctx, "unblock", req, func(e *blocksEdit, all [][]rules.Entry) error {
			return e.unblock(req.GetDomain(), all)
		})
	}
	return s.change(ctx, "lift the bans of "+req.GetRule(), req, func(e *blocksEdit, all [][]rules.Entry) error {
		if len(all) > 0 {
			return invalidField("rule", "lifts all bans of a rule; specify either keys or a rule")
		}
		return e.liftBansOfRule(req.GetDomain(), req.GetRule())
	})
}

// unblock removes the blocks and bans of the given clients.
func (e *blocksEdit) unblock(domain string, all [][]rules.Entry) error {
	if len(all) == 0 {
		return errNoBlockKeys
	}
	bans := searchableBans(e.set, domain, e.before, e.op.Now)
	found := map[quota.Key]bool{}
	var unresolved []rules.Entry // entries of the keys that no ban denies
	for i, entries := range all {
		keys, err := unblockKeys(e.set, domain, entries)
		if err != nil {
			return keyError(i, len(all), err)
		}
		matches := bans.Find(entries)
		for _, m := range matches {
			found[m.Ban] = true
		}
		if !slices.ContainsFunc(matches, bansearch.Match[quota.Key].Denies) {
			unresolved = append(unresolved, entries...)
		}
		keys = append(keys, bansToLift(matches)...)
		e.pardon(keys)
		keys = slices.DeleteFunc(keys, func(k quota.Key) bool { return !e.blocked(k) })
		shown, err := e.set.BlockKeys(domain, entries) // hashes the values that the current rules hash
		if err != nil && len(keys) == 0 {
			return keyError(i, len(all), err)
		}
		e.op.Remove = e.addKey(e.op.Remove, keys, append(shown, keys...)[0], len(keys) > 0)
	}
	slices.Sort(e.op.Remove)
	e.op.Remove = slices.Compact(e.op.Remove)
	err := e.warnIfStillBlocked(domain, all)
	e.warnOfBans("these bans remain; to lift one, specify its exact keys", found)
	hashed := hashedBans(bans, unresolved, found)
	e.warnOfBans("these bans remain because their addresses are hashed, although they may be in the network; "+
		"lift them by address, by digest or by rule", hashed)
	return err
}

// bansToLift returns the bans with exactly the requested keys. If a network is itself banned, only that ban is lifted:
// a client may have sent 0.0.0.0/0 as their name, and lifting their ban must not lift everyone's.
func bansToLift(matches []bansearch.Match[quota.Key]) []quota.Key {
	var same, inside []quota.Key
	for _, m := range matches {
		switch {
		case m.Scope != bansearch.SameKeys:
		case m.Inside:
			inside = append(inside, m.Ban)
		default:
			same = append(same, m.Ban)
		}
	}
	if len(same) > 0 {
		return same
	}
	return inside
}

// liftBansOfRule lifts all bans issued by a rule. The rule's ID may omit its domain.
func (e *blocksEdit) liftBansOfRule(domain, rule string) error {
	if domain == "" {
		return invalidField("rule", "needs a domain")
	}
	// The last is the form shown in listings.
	authors := []string{agentapi.BanAuthor(rule), agentapi.BanAuthor(domain + "/" + rule), rule}
	others := map[string]bool{}
	for b := range bansIn(domain, e.before, e.op.Now) {
		if slices.Contains(authors, b.Origin.Who) {
			e.op.Remove = e.addKey(e.op.Remove, []quota.Key{b.Key}, b.Key, true)
		} else {
			others[b.Origin.Who] = true
		}
	}
	e.pardon(e.op.Remove)
	if len(e.op.Remove) == 0 && len(others) > 0 {
		names := strings.Join(slices.Sorted(maps.Keys(others)), "; ")
		e.resp.Warnings = append(e.resp.Warnings, "the bans in this domain were issued by: "+names)
	}
	hasBan := func(l rules.Limit) bool { return l.Ban != nil }
	for _, r := range e.set.Rules() {
		if !r.Shadow && slices.ContainsFunc(r.Limits, hasBan) && slices.Contains(authors, agentapi.BanAuthor(r.ID)) {
			e.resp.Warnings = append(e.resp.Warnings, "the rule still has `ban`, so it can ban clients again")
			break
		}
	}
	return nil
}

// pardon marks the ban keys among keys as pardoned, and counts those that are currently banned.
func (e *blocksEdit) pardon(keys []quota.Key) {
	for _, k := range keys {
		if !rules.IsBan(k) || e.pardoned[k] {
			continue
		}
		e.pardoned[k] = true
		if e.blocked(k) {
			e.resp.LiftedBans++
		}
	}
}

// warnOfBans adds a warning for the bans that the edit does not lift.
func (e *blocksEdit) warnOfBans(warning string, bans map[quota.Key]bool) {
	var remaining []quota.Key
	for k := range bans {
		if !e.pardoned[k] {
			remaining = append(remaining, k)
		}
	}
	e.resp.RemainingBans += int32(len(remaining))
	e.warnOfKeys(warning, remaining)
}

// hashedBans returns the bans not in found that have a digest where one of the entries has a network.
func hashedBans(bans *bansearch.Index[quota.Key], entries []rules.Entry, found map[quota.Key]bool) map[quota.Key]bool {
	networkKeys := map[string]bool{}
	for _, e := range entries {
		if bansearch.IsNetwork(e.Value) {
			networkKeys[e.Key] = true
		}
	}
	hashed := map[quota.Key]bool{}
	for key := range networkKeys {
		for _, k := range bans.Hidden(key) {
			if !found[k] {
				hashed[k] = true
			}
		}
	}
	return hashed
}
