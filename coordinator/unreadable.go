package coordinator

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/fsm"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/raftnode"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/coordinator/text/shell"
)

// watchLog fails when the state machine has met an entry that it cannot read.
func (n *Node) watchLog(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case err := <-n.unreadable:
		if errors.Is(err, fsm.ErrChecksum) {
			return n.adviseOnDamage(err)
		}
		return fmt.Errorf("%w\nThe node has stopped, and the entry is still in %s. If another release of quorate wrote "+
			"it, start that one again. Otherwise the data is damaged: %s", err, n.cfg.DataDir, n.howToReplace())
	}
}

// adviseOnDamage adds what to do to the error of a damaged log, and returns any other as it is.
func (n *Node) adviseOnDamage(err error) error {
	if !errors.Is(err, raftnode.ErrDamaged) && !errors.Is(err, fsm.ErrChecksum) {
		return err
	}
	return fmt.Errorf("%w\nThe node has stopped, and the entry is still in %s. Check that disk. Then %s",
		err, n.cfg.DataDir, n.howToReplace())
}

func (n *Node) howToReplace() string {
	return "start this node with an empty data directory and run `quoratectl cluster replace " +
		shell.Quote(n.cfg.Node) + "`, " +
		"or, if no other node is running, start all nodes with empty data directories and --restore"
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
