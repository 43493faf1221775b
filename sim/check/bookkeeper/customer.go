package bookkeeper

// Line is the statement of a period.
type Line struct {
	Plan                                    string
	Charged, Included, FromBalance, Overage int64
	// OveragePlan is the plan whose price applies to Overage, if that is not Plan.
	OveragePlan string
	// Balance is the credit that remains.
	Balance int64
}

// Customer keeps the books of one customer. The zero value is a new one.
type Customer struct {
	Terms
	Temporary TemporaryLimits
	// Missing is the part of the chargebacks that the credit has lacked.
	Missing int64

	// account is restated whenever it is read.
	account Account
	// plan is that of the last call or command, and change says how they got it. Both outlast the period.
	plan   Plan
	change planChange
	calls  calls
	seats  Seats
	// closed are the earlier periods, and outlasting is what the running one has of their jobs.
	closed     []closedPeriod
	outlasting outlasting
}

// Call records a call with its final cost, which is 0 if it has crashed.
func (c *Customer) Call(plan Plan, cost int64, isInFirstHour bool) {
	c.Finish(c.Start(plan, isInFirstHour), cost)
}

// charge bills a cost that was served under a plan which the running period knows.
func (c *Customer) charge(plan Plan, cost int64) {
	c.account.Charge(cost, c.limitOf(plan))
	c.seats.Serve(cost, c.limitOf(plan))
}

func (c *Customer) limitOf(plan Plan) int64 { return c.CustomOr(c.Temporary.LimitOf(plan)) }

// Refund takes back a cost of the running period.
func (c *Customer) Refund(amount int64) { c.account.Refund(amount) }

// Import records usage that another system has billed.
func (c *Customer) Import(used int64) { c.seats.Imported += used }

// TopUp adds credit.
func (c *Customer) TopUp(amount int64) { c.account.TopUp(amount) }

// Chargeback takes back credit, as far as it is unspent.
func (c *Customer) Chargeback(amount int64) {
	c.account.Restate(c.Line().Included)
	c.Missing += c.account.TopUp(-amount)
}

// Reset starts the limit again. What was included stays so.
func (c *Customer) Reset() { c.seats = Seats{Forgiven: c.Line().Included - c.outlasting.covered} }

// Line returns the statement of the running period.
func (c *Customer) Line() Line {
	plan := c.calls.planOfPeriod(c.plan, c.account.Charged)
	a := c.account
	excess, outlasted := c.outlasting.excessUnder(plan)
	included := min(a.Charged-excess, c.seats.Entitlement(c.limitOf(plan))+c.outlasting.covered)
	a.Restate(included)
	l := Line{
		Plan: plan.Name, Charged: a.Charged, Included: included, FromBalance: a.Paid,
		Overage: a.Charged - included - a.Paid, Balance: a.Balance,
	}
	if ownExcess := a.Charged - included - excess; l.Overage > 0 && excess > ownExcess {
		l.OveragePlan = outlasted
	}
	return l
}

// Close ends the running period, and returns its statement.
func (c *Customer) Close() Line {
	l := c.Line()
	c.account.Restate(l.Included)
	plan := c.calls.planOfPeriod(c.plan, c.account.Charged)
	c.closed = append(c.closed, closedPeriod{
		limit: c.seats.highestLimit(c.limitOf(plan)), included: l.Included - c.outlasting.covered,
	})
	c.account.Close()
	c.outlasting = outlasting{}
	c.change.position = 0
	c.change.isInFirstHour = true
	c.calls = nil
	c.seats = Seats{}
	return l
}
