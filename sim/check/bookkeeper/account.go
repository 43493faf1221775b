package bookkeeper

// Account is a customer's credit, and the totals of their running period. The zero value is a new customer's.
type Account struct {
	// Charged is what the period has cost, and Paid is the part of it that the balance has paid.
	Charged, Paid int64
	// Used counts against the limit. It excludes Paid.
	Used int64
	// Balance is negative only after Prepay.
	Balance int64
	// Held cannot be spent, although it is not used.
	Held int64
}

// Left returns what the customer can still spend. Usage above the limit takes nothing of the balance.
func (a Account) Left(limit int64) int64 { return max(0, a.leftOf(limit)+a.Balance-a.Held) }

func (a Account) leftOf(limit int64) int64 { return max(0, limit-a.Used) }

// credit returns what the balance can pay, which is nothing while it is overdrawn.
func (a Account) credit() int64 { return max(0, a.Balance) }

// Charge draws on the limit first, and then on the balance. The rest is overage. It returns what the balance has paid.
func (a *Account) Charge(cost, limit int64) (paid int64) {
	paid = min(a.credit(), max(0, cost-a.leftOf(limit)))
	a.Charged += cost
	a.Used += cost
	a.pay(paid)
	return paid
}

// Prepay has the balance pay all of a cost, even if that overdraws it.
func (a *Account) Prepay(cost int64) {
	a.Charged += cost
	a.Used += cost
	a.pay(cost)
}

// pay moves an amount from the limit to the balance, or back if it is negative.
func (a *Account) pay(amount int64) {
	a.Paid += amount
	a.Balance -= amount
	a.Used = max(0, a.Used-amount)
}

// Restate has the balance pay, as far as it lasts, exactly what the period does not include. Credit that is no longer
// needed returns.
func (a *Account) Restate(included int64) {
	excess := max(0, a.Charged-included)
	a.pay(min(excess-a.Paid, a.credit()))
}

// Refund takes back a cost of the running period. The balance gets its part first, and Refund returns that.
func (a *Account) Refund(amount int64) (toBalance int64) {
	toBalance = min(amount, a.Paid)
	a.pay(-toBalance)
	a.Charged -= amount
	a.Used = max(0, a.Used-amount)
	return toBalance
}

// Correct takes back a cost of a closed period, and returns how much of it becomes credit. That period's invoice
// stands, so the refund frees no quota. excess is what the period did not include, less what earlier corrections have
// credited.
func (a *Account) Correct(amount, excess int64) (toBalance int64) {
	toBalance = max(0, min(amount, excess))
	a.Balance += toBalance
	return toBalance
}

// TopUp adds credit. A negative amount is a chargeback, which takes at most the balance. It returns what was missing.
func (a *Account) TopUp(amount int64) (missing int64) {
	missing = max(0, -amount-a.credit())
	a.Balance += amount + missing
	return missing
}

// Close begins the next period. The balance and the holds carry over.
func (a *Account) Close() { *a = Account{Balance: a.Balance, Held: a.Held} }
