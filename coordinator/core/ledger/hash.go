package ledger

import (
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
)

// Snapshots have the state hash, and nodes of different releases compare it. So the bytes that this file appends for
// a state never change. A new field goes through appendLater.

func appendLedger(b []byte, l *Ledger) []byte {
	for _, c := range l.configs {
		b = append(b, c.hash[:]...)
	}
	b = appendInts(appendUints(b, l.index, l.term), int64(l.at), int64(l.clock), int64(l.stood), int64(l.idle))
	b = appendText(appendText(appendText(b, l.cluster), l.leader.Node), l.leader.Address)
	b = appendUints(b, uint64(l.sessions), l.limits)
	b = appendList(appendList(b, l.regions, appendRegion), l.configs, appendConfig)
	// Two empty lists and an empty hash stand in the place of State.Accounts, State.Edits and State.Hash.
	b = append(appendUints(b, 0, 0, sha256.Size), make([]byte, sha256.Size)...)
	b = append(binary.BigEndian.AppendUint64(b, l.accounts.sum), l.edits.hash[:]...)
	b = appendLater(b, "version", int64(l.version))
	if l.books != nil {
		b = appendLater(b, "books", int64(l.books.Hash()))
	}
	b = appendLater(b, "journal", l.accounts.journal.hash())
	b = appendLater(b, "census", l.accounts.census.hash())
	return appendLater(b, "blocks", l.blocks.hash())
}

// appendLater appends a field that cluster version 1 does not have. It counts only when it is set, so a state that
// does not use it keeps its hash. Call it after the other fields of the struct, with a name that no other field has.
func appendLater(b []byte, name string, value int64) []byte {
	if value == 0 {
		return b
	}
	// No varint is written with these two bytes, so they cannot be taken for the start of the next field.
	return appendInts(appendText(append(b, 0x80, 0), name), value)
}

func appendRegion(b []byte, r *Region) []byte {
	b = appendBool(appendText(b, r.Name), r.Session != nil)
	if s := r.Session; s != nil {
		b = appendBool(appendText(appendUints(b, uint64(s.ID)), s.Incarnation), s.Silent)
		b = appendUints(appendInts(b, int64(s.SilentSince)), uint64(s.Epochs))
		if s.Lineage != "" {
			b = appendText(appendLater(b, "lineage", 1), s.Lineage)
		}
	}
	b = appendUints(appendBool(appendText(b, r.First), r.Late), r.Confirmed, r.Offered)
	b = appendList(b, r.Earlier, binary.AppendUvarint)
	if r.Lingers {
		b = appendLater(b, "lingers", 1)
	}
	return appendLater(b, "weight before drain", r.WeightBeforeDrain)
}

// appendConfig appends empty lists in the place of the documents and limits, which are in c.hash.
func appendConfig(b []byte, c *Config) []byte {
	b = appendList(appendUints(b, c.Version, c.RulesVersion, 0), c.Shares, appendShare)
	return appendUints(b, 0)
}

func appendShare(b []byte, s quota.Share) []byte {
	return appendInts(appendText(b, s.Region), s.Weight)
}

func appendSource(b []byte, s quota.Source) []byte { return appendText(appendText(b, s.Name), s.Text) }

func appendKeyLimit(b []byte, k KeyLimit) []byte {
	b = appendUints(appendInts(appendText(b, string(k.Key)), k.Requests, int64(k.Per)), k.Reset)
	b = appendOrigin(appendInts(b, k.Until), k.Origin)
	b = appendLater(b, "basis", int64(k.Basis))
	return appendExpiry(b, k.Expiry)
}

// appendExpiry appends nothing for a stored limit, because only Config.KeyLimits sets the field.
func appendExpiry(b []byte, e quota.Expiry) []byte {
	if e.HasCustomRate {
		b = appendLater(b, "has custom rate", 1)
	}
	b = appendLater(b, "custom requests", int64(e.CustomRequests))
	return appendLater(b, "expires at", e.At)
}

func appendGenerations(b []byte, all quota.Generations) []byte {
	b = appendLater(b, "unused generation", int64(all.Unused))
	for _, g := range all.Rates {
		b = appendLater(b, "generation", int64(g.Number))
		b = appendText(appendText(appendText(b, g.Rule), g.Limit), g.Keys)
	}
	return b
}

func appendOrigin(b []byte, o Origin) []byte {
	b = appendBool(appendText(appendText(b, o.Time), o.Who), o.Proven)
	return appendText(appendText(b, o.Message), o.Change)
}

func appendEdit(b []byte, e Edit) []byte {
	b = appendOrigin(appendUints(b, e.Rules, e.Config), e.Origin)
	b = appendBool(appendList(b, e.Sources, appendSource), e.Forgotten)
	b = appendLater(b, "from version", int64(e.Raised.From))
	return appendLater(b, "to version", int64(e.Raised.To))
}

func appendLimit(b []byte, l quota.Limit) []byte {
	b = appendInts(appendCapacity(b, l.Capacity), l.Standing, l.Alone)
	b = appendList(b, slices.Sorted(maps.Keys(l.Weights)), func(b []byte, region string) []byte {
		return appendInts(appendText(b, region), l.Weights[region])
	})
	b = appendInts(b, int64(l.Window))
	if l.Whole {
		b = appendLater(b, "whole", 1)
	}
	return b
}

// digestOf returns an account's part in the state hash. It includes the sum of the standing shares,
// to check that a restored ledger computes the same ones.
func digestOf(a *Account) uint64 {
	b := appendText(make([]byte, 0, 512), string(a.Key))
	b = append(b, a.split.limit...)
	b = appendInts(b, int64(a.level), int64(a.at))
	b = binary.AppendUvarint(b, uint64(len(a.held)))
	for i := range a.held {
		h := &a.held[i]
		b = binary.AppendUvarint(appendText(b, h.Region), uint64(h.Epoch))
		b = appendBool(appendCapacity(b, h.Lease), h.Leased)
		if b = appendBool(b, h.Flight != nil); h.Flight != nil {
			b = appendInts(appendCapacity(b, h.Flight.Lease), int64(h.Flight.Credit))
			b = appendBool(b, h.Flight.Release)
		}
		b = appendInts(b, int64(h.Began))
	}
	b = binary.AppendUvarint(b, uint64(len(a.returns)))
	for _, r := range a.returns {
		b = appendText(appendInts(b, int64(r.At), int64(r.Tokens)), r.From)
	}
	b = appendText(appendText(appendInts(b, int64(a.aftermath.base), int64(a.aftermath.oldFill)), a.unseen), a.owner)
	b = binary.AppendUvarint(b, uint64(len(a.Most)))
	for _, m := range a.Most {
		b = appendInts(b, int64(m.Limit), int64(m.Shares))
	}
	b = appendInts(b, int64(a.Whole), int64(a.Least), int64(a.Window))
	o := a.aftermath.overflow
	b = binary.AppendUvarint(appendInts(b, int64(o.Tokens), int64(o.At)), o.Term)
	b = appendCapacity(appendInts(b, int64(a.aftermath.doubtUntil)), a.split.Sum)
	d := sha256.Sum256(b)
	return binary.LittleEndian.Uint64(d[:])
}

func appendText(b []byte, s string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(s))), s...)
}

func appendInts(b []byte, all ...int64) []byte {
	for _, n := range all {
		b = binary.AppendVarint(b, n)
	}
	return b
}

func appendCapacity(b []byte, c quota.Capacity) []byte {
	return appendInts(b, int64(c.Rate.Tokens), int64(c.Rate.Per), int64(c.Burst))
}

func appendBool(b []byte, v bool) []byte {
	if v {
		return append(b, 1)
	}
	return append(b, 0)
}

func appendUints(b []byte, all ...uint64) []byte {
	for _, n := range all {
		b = binary.AppendUvarint(b, n)
	}
	return b
}

func appendList[T any](b []byte, all []T, one func([]byte, T) []byte) []byte {
	b = binary.AppendUvarint(b, uint64(len(all)))
	for _, v := range all {
		b = one(b, v)
	}
	return b
}
