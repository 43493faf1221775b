package coordinator

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/rpc"
	"github.com/quorate/quorate/coordinator/quota/usage"
)

// A turn brings the accounts of a few shards up to date: it closes the periods that have ended, and lets accounts catch
// up with an edit of the rules. Each turn is an entry of its own, so that no entry visits all accounts.

// viewBooks calls read with the books, if there are any. It does not wait for the planner.
func (t *term) viewBooks(read func(*budget.Books)) {
	t.node.fsm.View(func(l *ledger.Ledger) {
		if l.Books() != nil {
			read(l.Books())
		}
	})
}

// turn commits the next turn among some shards, and returns its shards: none if all are up to date.
func (t *term) turn(ctx context.Context, among usage.Set) (turned usage.Set, err error) {
	t.viewBooks(func(b *budget.Books) { turned = b.NextTurn(among) })
	if turned == 0 {
		return 0, nil
	}
	return turned, t.post(ctx, budget.Command{Turn: turned})
}

// maxPasses bounds turnAll, because some shards can be due all the time.
const maxPasses = 3

// turner is what turnAll needs of a term.
type turner interface {
	turn(ctx context.Context, among usage.Set) (usage.Set, error)
	behind() usage.Set
}

// turnAll turns all shards that need it. An edit of the rules would otherwise do that in its own entry, and no session
// is renewed meanwhile. Periods can end during a pass of several turns, so another pass follows it.
func turnAll(ctx context.Context, t turner) error {
	for range maxPasses {
		if turns, err := turnEach(ctx, t); turns <= 1 || err != nil {
			return err
		}
	}
	return nil
}

// turnEach is one pass over the shards.
func turnEach(ctx context.Context, t turner) (turns int, _ error) {
	for left := usage.All; ; turns++ {
		turned, err := t.turn(ctx, left)
		if turned == 0 || err != nil {
			return turns, err
		}
		left = left&^turned | t.behind()
	}
}

func setsRules(op ledger.Op) bool {
	_, is := op.(ledger.SetRules)
	return is
}

// behind returns the shards whose accounts have not caught up with the last edit of the rules.
func (t *term) behind() (shards usage.Set) {
	t.viewBooks(func(b *budget.Books) { shards = b.Behind() })
	return shards
}

// turnBehind commits one turn of shards that are behind, if there are any. The commit wakes keepBooks for the next one.
func (t *term) turnBehind(ctx context.Context) {
	turned, _ := t.turn(ctx, t.behind()) // after an error, the next tick tries again
	if turned != 0 && t.behind() == 0 {
		t.scheduleNow() // the regions may get the rules now
	}
}

// edit is commit for what a person or a source of rules has asked for.
func (t *term) edit(ctx context.Context, ops []ledger.Op) (ledger.Result, error) {
	defer t.scheduleNow()
	if slices.ContainsFunc(ops, setsRules) {
		if err := t.whyRulesWait(); err != nil {
			return ledger.Result{}, err
		}
		if err := turnAll(ctx, t); err != nil {
			return ledger.Result{}, notApplied(err)
		}
	}
	res, err := t.commit(ctx, ops)
	if err == nil {
		t.turnBehind(ctx) // with few accounts, one turn is all that it takes
	}
	return res, err
}

// notApplied returns the error of operations that were not proposed, because a turn before them has failed.
func notApplied(err error) error {
	if errors.Is(err, rpc.ErrNotLeader) {
		return err
	}
	return fmt.Errorf("%w: budget accounts are still being updated; try again", rpc.ErrNotApplied)
}
