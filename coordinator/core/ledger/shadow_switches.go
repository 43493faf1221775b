package ledger

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// shadowShard holds all shadow switches, so that listing them needs no pass over the blocks.
const shadowShard = 0

// ShadowSwitch is a switch that is on, with its end, and who has turned it on.
type ShadowSwitch struct {
	rules.ShadowSwitch
	Block
}

// ShadowSwitches returns the switches that are on at a Unix time, in the order of their keys.
func (b Blocks) ShadowSwitches(now quota.Micros) (all []ShadowSwitch) {
	shard := &b.shards[shadowShard]
	first, _ := shard.find(rules.ShadowSwitchPrefix)
	for _, block := range shard.sorted[first:] {
		s, isSwitch := rules.ShadowSwitchOf(block.Key)
		if !isSwitch {
			break
		}
		if !block.Over(now) {
			all = append(all, ShadowSwitch{s, *block})
		}
	}
	return all
}
