package budget

import (
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/coordinator/rules"
)

// The books learn a customer's plan from requests, and from the commands of the billing system. Requests are only a
// guess: a product may have none for weeks, and a gateway's cache may send an old plan. So a command outranks them:
//
//   - The plan that it replaces was had until then, even if nothing was used under it.
//   - For an hour, requests do not restore that plan.
//
// A company may switch its database first, so that a request changes the plan before the command does. The command
// then confirms that change, with the same two effects.

// staleFor is how long after a command a request with the previous plan is taken to come from a stale cache.
const staleFor = 3600 * quota.Second

// PlanChange is the last change of an account's plan. It is immutable.
type PlanChange struct {
	// Previous is the plan that the customer had until the Unix time At.
	Previous rules.PlanID
	At       quota.Micros
	// CommandedAt is when a command last named the new plan. It is 0 if only requests have.
	CommandedAt quota.Micros
}

// isUnconfirmed reports whether a request has made the change, and no command has repeated it. c may be nil.
func (c *PlanChange) isUnconfirmed() bool { return c != nil && c.CommandedAt == 0 }

// overrules reports whether a command outranks a request that has named a plan at some time. c may be nil.
func (c *PlanChange) overrules(plan rules.PlanID, at quota.Micros) bool {
	return c != nil && c.CommandedAt != 0 && plan == c.Previous && at < c.CommandedAt+staleFor
}

// lastHad returns until when an entry proves that the customer had its plan. c may be nil.
func (c *PlanChange) lastHad(e usage.Entry) quota.Micros {
	at := max(e.Made, e.Latest)
	if c.overrules(e.Plan, at) && at >= c.CommandedAt {
		return c.At - 1
	}
	return at
}

func (c *PlanChange) digest(h uint64) uint64 {
	if c == nil {
		return h
	}
	return digest("plan change", int64(h), int64(c.Previous), int64(c.At), int64(c.CommandedAt))
}

func (c *PlanChange) invalid() bool {
	return c != nil && (c.Previous == 0 || c.Previous > rules.MaxPlanID || c.At < 0 || c.CommandedAt < 0)
}

// notePlanChange is called before the account gets the plan next at some time.
func (newestVersion) notePlanChange(a *account, next rules.PlanID, at quota.Micros) {
	switch a.planID {
	case next:
	case 0:
		a.statement.Change = nil
	default:
		a.statement.Change = &PlanChange{Previous: a.planID, At: at}
	}
}

// noteCommand is called before a command gives the account the plan next, which it may have already.
func (a *account) noteCommand(t *accountContext, next rules.PlanID) {
	t.version.notePlanChange(a, next, t.now)
	change := a.statement.Change
	if change == nil {
		return
	}
	if change.isUnconfirmed() && change.At > a.period.Start+firstHour {
		t.version.notePlan(t, a, usage.Entry{Plan: change.Previous, Latest: change.At - 1}, 0)
	}
	a.statement.Change = &PlanChange{Previous: change.Previous, At: change.At, CommandedAt: t.now}
}

// takesPlanOf reports whether a change sets the account's plan. An import does not replace one that a request or a
// command has named.
func (a *account) takesPlanOf(c *Change) bool {
	isNamed := a.hasPlan() && !a.customerOrZero().PlanImported
	return c.NamesPlan() && !(c.ImportsPlan && isNamed)
}

// planEntry is what a change adds to a record's audit trail about the plan.
type planEntry struct {
	name string
	// isNews says that the plan alone needs a new version of the record.
	isNews bool
}

// planEntryOf returns the planEntry of a change that is about to be applied.
func (newestVersion) planEntryOf(t *accountContext, a *account, c *Change) planEntry {
	if c.Plan == 0 || !a.takesPlanOf(c) {
		return planEntry{}
	}
	return planEntry{
		name:   a.lookUpPlan(t, c.Plan, c.Chosen).Name,
		isNews: c.Plan != a.planID || a.statement.Change.isUnconfirmed(),
	}
}
