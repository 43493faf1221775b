package backup

import (
	"fmt"
	"iter"
	"slices"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// Blocks are keys that were blocked together.
type Blocks struct {
	Keys   []quota.Key `json:"keys"`
	Until  int64       `json:"until,omitempty"` // in seconds of Unix time
	Time   string      `json:"time"`
	Who    string      `json:"who"`
	Proven bool        `json:"proven"`
	Reason string      `json:"reason"`
}

// Grouped returns blocks as a backup has them.
func Grouped(blocks iter.Seq[ledger.Block]) (all []Blocks) {
	groups := map[ledger.Block]int{} // by a block without its key
	for b := range blocks {
		key, o := b.Key, b.Origin
		b.Key = ""
		if _, seen := groups[b]; !seen {
			groups[b], all = len(all), append(all, Blocks{Until: b.Until, Time: o.Time, Who: o.Who, Proven: o.Proven, Reason: o.Message})
		}
		all[groups[b]].Keys = append(all[groups[b]].Keys, key)
	}
	return all
}

// keysOfEntry is how many blocks one log entry restores. They fit even if each has the longest key and its own reason.
const keysOfEntry = 1000

// Blockings returns the operations that restore the blocks, in parts that each fit a log entry. A part may be applied
// more than once.
func (b *Backup) Blockings() (parts [][]ledger.Op) {
	room := 0
	for _, g := range b.Blocks {
		origin := ledger.Origin{Time: g.Time, Who: g.Who, Proven: g.Proven, Message: g.Reason}
		for keys := range slices.Chunk(g.Keys, keysOfEntry) {
			if room < len(keys) {
				parts, room = append(parts, nil), keysOfEntry
			}
			last := &parts[len(parts)-1]
			*last, room = append(*last, ledger.SetBlocks{Add: keys, Until: g.Until, Origin: origin}), room-len(keys)
		}
	}
	return parts
}

// checkBlocks returns why a new cluster would not get all blocks.
func (b *Backup) checkBlocks() error {
	if len(b.Blocks) > 0 && !hasBlocks(b.Version) {
		return fmt.Errorf(`its blocks need cluster version %d. Correct "cluster_version", or use another copy`, quota.CustomerVersion)
	}
	var blocks ledger.Blocks
	for i, g := range b.Blocks {
		var err error
		blocks, err = blocks.With(ledger.SetBlocks{Add: g.Keys, Until: g.Until})
		for j := 0; j < len(g.Keys) && err == nil; j++ {
			err = b.checkBlockKey(g.Keys[j])
		}
		if err != nil {
			return fmt.Errorf(`item %d of "blocks": %w. Correct it, or use another copy`, i+1, err)
		}
	}
	return nil
}

// checkBlockKey returns an error unless a key is that of a block, a ban or a shadow switch.
func (b *Backup) checkBlockKey(k quota.Key) error {
	if _, isSwitch := rules.ShadowSwitchOf(k); isSwitch && b.Version >= quota.CommandsVersion {
		return nil
	}
	_, _, err := rules.BlockedBy(k)
	return err
}
