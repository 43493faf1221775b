package coordinator

import (
	"context"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/rules"
)

// watchLog fails when the state machine has met an entry that it cannot read.
func (n *Node) watchLog(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case err := <-n.unreadable:
		return fmt.Errorf("%w\nThe node has stopped, and the entry is still in %s. If another release of quorate wrote it, start that one again. "+
			"Otherwise the data is damaged: start this node with an empty data directory and run `quoratectl cluster replace %s`, "+
			"or, if no other node runs, start all with empty data directories and --restore", err, n.cfg.DataDir, n.cfg.Node)
	}
}

// vouched returns ops without the origins of rules that cannot be read. With an origin they would stop every node;
// without one the ledger refuses them.
func vouched(ops []ledger.Op) []ledger.Op {
	for i, op := range ops {
		set, ok := op.(ledger.SetRules)
		if !ok || set.Origin == (ledger.Origin{}) {
			continue
		}
		if _, err := rules.Accepted(set.Sources); err != nil {
			set.Origin = ledger.Origin{}
			ops = slices.Clone(ops)
			ops[i] = set
		}
	}
	return ops
}
