package budget

import (
	"slices"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A store keeps a customer's terms until it gets the key's next hint, and the planner finds hints only by scanning
// accounts. So a region that misses the end of an account would keep its name and its balance for years.
//
// Therefore a key is "retired" when it loses its account in a rename, its record, or its budget. Each shard keeps a log
// of such keys. Each answer brings a line the current hints of the next ones, which are usually empty, and the line's
// next batch confirms them. Accounts do not wait for that.
//
// The log is bounded. A line that has missed a part of it is resynchronized: one answer replaces its table and all its
// hints, and keeps its usage. An upgrade does that to every line, because older cluster versions kept no log.

const (
	// maxRetired bounds the log of a shard. It holds a rename of two budgets with MaxAccounts each.
	maxRetired = 2 * MaxAccounts / usage.Shards
	// retiredPerAnswer bounds the retired keys in one answer.
	retiredPerAnswer = 500
	// firstRetired is the position at which a log begins.
	firstRetired = 1
)

// Retired is the part of a shard's log that some line has yet to confirm. It is for quorate's own use.
type Retired struct {
	// First is the position of Keys[0] in the whole log.
	First uint64
	// Keys is shared with snapshots, so its elements never change.
	Keys []quota.Key
}

func (log Retired) end() uint64 { return log.First + uint64(len(log.Keys)) }

// between returns the keys from one position up to another, as far as they are kept.
func (log Retired) between(from, to uint64) []quota.Key {
	index := func(position uint64) uint64 { return min(max(position, log.First), log.end()) - log.First }
	return log.Keys[index(min(from, to)):index(to)]
}

// RetiredProgress says how far a line has come in the log of its shard. It is for quorate's own use.
type RetiredProgress struct {
	// The answer to the line's last batch has the keys from Confirmed up to Told.
	Confirmed, Told uint64
	// Resync says that this answer replaces all hints.
	Resync bool
}

// retiredLog is a Retired with its part of the state hash.
type retiredLog struct {
	Retired
	sum uint64
}

func (log *retiredLog) add(k quota.Key) {
	log.Keys = append(log.Keys, k)
	log.sum += digest(k)
	if len(log.Keys) > maxRetired {
		log.dropBefore(log.First + 1)
	}
}

func (log *retiredLog) dropBefore(position uint64) {
	dropped := log.between(log.First, position)
	for _, k := range dropped {
		log.sum -= digest(k)
	}
	log.First += uint64(len(dropped))
	log.Keys = log.Keys[len(dropped):]
	if len(log.Keys) == 0 {
		log.Keys = nil
	}
}

// awaits reports whether a line has retired keys to confirm. One that was never booked has no hints.
func (log *retiredLog) awaits(booked *bookedLine) bool {
	return booked.at > 0 && booked.retired.Confirmed < log.end()
}

// confirm advances a line by one booked batch. isEmpty says that the line keeps no hint from before that batch. A line
// that needsOldHints is told no further keys.
func (log *retiredLog) confirm(booked *bookedLine, isEmpty, needsOldHints bool) {
	progress := &booked.retired
	hasMissed := progress.Confirmed < log.First
	progress.Resync = hasMissed && !isEmpty && !needsOldHints
	switch {
	case !hasMissed:
		progress.Confirmed = progress.Told
	case isEmpty || progress.Resync:
		progress.Confirmed = log.First
	}
	progress.Told = progress.Confirmed
	if !needsOldHints {
		progress.Told = min(log.end(), progress.Confirmed+retiredPerAnswer)
	}
}

// keysFor returns the retired keys for the answer to a line's last batch. Read only.
func (log *retiredLog) keysFor(booked *bookedLine) []quota.Key {
	return log.between(booked.retired.Confirmed, booked.retired.Told)
}

// retiredLogs has the log of each shard.
type retiredLogs [usage.Shards]retiredLog

// begin starts the logs behind a key that no line has confirmed, so that all lines are resynchronized.
func (logs *retiredLogs) begin() {
	for shard := range logs {
		logs[shard].First = firstRetired
	}
}

// tidy drops the keys that all lines of the cluster's regions have confirmed. A removed region loses all its hints when
// it returns.
func (logs *retiredLogs) tidy(regions []*region) {
	for shard := range logs {
		log := &logs[shard]
		if len(log.Keys) == 0 {
			continue
		}
		confirmed := log.end()
		for _, r := range regions {
			if booked := &r.lines[shard]; booked.at > 0 {
				confirmed = min(confirmed, booked.retired.Confirmed)
			}
		}
		log.dropBefore(confirmed)
	}
}

// hash adds the logs and the progress of the regions' lines to a hash. Without logs it stays as it is.
func (logs *retiredLogs) hash(h uint64, regions []*region) uint64 {
	for shard := range logs {
		log := &logs[shard]
		h = mixUnlessZero(h, int64(log.First), int64(log.sum))
		for _, r := range regions {
			progress := r.lines[shard].retired
			h = mixUnlessZero(h, int64(progress.Confirmed), int64(progress.Told))
			if progress.Resync {
				h = mix(h, 1)
			}
		}
	}
	return h
}

// stored returns the logs as a snapshot has them.
func (logs *retiredLogs) stored() (all [usage.Shards]Retired) {
	for shard := range logs {
		log := &logs[shard]
		all[shard] = Retired{First: log.First, Keys: slices.Clip(log.Keys)}
	}
	return all
}

// restore fills empty logs from a snapshot.
func (logs *retiredLogs) restore(all [usage.Shards]Retired) {
	for shard, stored := range all {
		log := &logs[shard]
		log.First = stored.First
		for _, k := range stored.Keys {
			log.add(k)
		}
	}
}

// retire has every line replace its hint of a key.
func (newestVersion) retire(b *Books, k quota.Key) { b.retired[usage.ShardOf(k)].add(k) }

// needsOldHints reports whether agents of a region may still decide by the hints of a renamed budget's old keys.
func (b *Books) needsOldHints(r *region) bool { return b.renames.inUse && hasOlderRules(b, r) }
