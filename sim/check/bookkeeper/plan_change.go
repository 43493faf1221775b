package bookkeeper

import (
	"slices"
	"time"
)

// staleFor is how long after a command requests cannot restore the previous plan.
const staleFor = time.Hour

// planChange is a customer's last change of plan.
type planChange struct {
	// number counts the changes, from 1.
	number int
	// previous is the zero Plan if there was none.
	previous Plan
	// position is how many calls of the running period came before the change.
	position int
	// isInFirstHour is also set if the change is older than the period.
	isInFirstHour bool
	// staleLeft is what remains of staleFor.
	staleLeft time.Duration
}

// Wait lets time pass.
func (c *Customer) Wait(d time.Duration) { c.change.staleLeft -= d }

// SetPlan records a command of the billing system. The plan that the customer had before counts until it was replaced,
// whether by this command or by a request.
func (c *Customer) SetPlan(plan Plan, isInFirstHour bool) {
	c.switchTo(plan, isInFirstHour)
	if c.change.previous != (Plan{}) && !c.change.isInFirstHour {
		c.insertBeforeChange()
	}
	c.change.staleLeft = staleFor
	c.calls = append(c.calls, &call{plan: plan, isInFirstHour: isInFirstHour})
}

// request records a request, and returns its call. A stale one counts as if it had come before the change of plan.
func (c *Customer) request(plan Plan, isInFirstHour bool) *call {
	if c.isStale(plan) {
		return c.insertBeforeChange()
	}
	c.switchTo(plan, isInFirstHour)
	made := &call{plan: plan, isInFirstHour: isInFirstHour}
	c.calls = append(c.calls, made)
	return made
}

func (c *Customer) isStale(plan Plan) bool {
	return c.change.staleLeft > 0 && plan == c.change.previous
}

func (c *Customer) switchTo(plan Plan, isInFirstHour bool) {
	if plan != c.plan {
		c.change = planChange{
			number: c.change.number + 1, previous: c.plan, position: len(c.calls), isInFirstHour: isInFirstHour,
		}
		c.plan = plan
	}
}

// insertBeforeChange adds a call under the previous plan, just before the customer left it.
func (c *Customer) insertBeforeChange() *call {
	made := &call{plan: c.change.previous, isInFirstHour: c.change.isInFirstHour}
	c.insert(c.change.position, made)
	return made
}

// insert adds a call that is older than the last change of plan.
func (c *Customer) insert(position int, made *call) {
	c.calls = slices.Insert(c.calls, position, made)
	c.change.position++
}
