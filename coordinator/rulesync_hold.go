package coordinator

import (
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/internal/billing"
	"github.com/quorate/quorate/coordinator/quota"
)

// After an edit that strands accounts, their requests are served but not billed. Nobody confirms an edit from a
// directory or xDS, so the leader holds it until an operator runs `quoratectl rules accept`, or the source changes.

// recheckHold is how often the leader looks whether a held edit still strands accounts, which means reading them all.
const recheckHold = 30 * time.Second

// ruleHold is the last check that found an edit to strand accounts.
type ruleHold struct {
	edit      difference
	checkedAt time.Time
	why       error
}

// checkStranding returns why the documents must wait for an operator, or why that is unknown. Only the leader calls it.
func (r *ruleSync) checkStranding(ctx context.Context, old ledger.Config) error {
	edit := difference{r.digest, old.RulesVersion}
	if edit == r.hold.edit && time.Since(r.hold.checkedAt) < recheckHold {
		return r.hold.why
	}
	err := r.node.rpc.Admin.CheckStranding(ctx, r.set)
	if errors.Is(err, billing.ErrStrands) {
		r.hold = ruleHold{edit: edit, checkedAt: time.Now(), why: err}
	}
	return err
}

// Documents implements adminapi.SourcedRules.
func (r *ruleSync) Documents() (all []quota.Source, ok bool) {
	if !r.isValid.Load() {
		return nil, false
	}
	return *r.loaded.Load(), true
}

// Accepted implements adminapi.SourcedRules.
func (r *ruleSync) Accepted() { r.node.checkRules() }
