package bookkeeper

import "testing"

// The examples of docs/reference/billing.md#statements, in thousands.
func TestInvoicesEqualTheManualsExamples(t *testing.T) {
	free := Plan{Name: "free", Limit: 10}
	pro := Plan{Name: "pro", Limit: 100, ServesOverage: true}
	for name, tc := range map[string]struct {
		play func(c *Customer)
		want Line
	}{
		"upgrade": {func(c *Customer) {
			c.TopUp(5)
			c.Call(pro, 120, false)
			c.Call(Plan{Name: "max", Limit: 500, ServesOverage: true}, 10, false)
		}, Line{Plan: "max", Charged: 130, Included: 130, Balance: 5}},
		"downgrade": {func(c *Customer) {
			c.Call(pro, 150, false)
			c.Call(free, 0, false)
		}, Line{Plan: "pro", Charged: 150, Included: 100, Overage: 50}},
		"a temporary limit ends": {func(c *Customer) {
			c.Temporary = TemporaryLimits{"pro": 150}
			c.Call(pro, 140, false)
			c.Temporary = nil
			c.Call(pro, 20, false)
		}, Line{Plan: "pro", Charged: 160, Included: 150, Overage: 10}},
		"top-up": {func(c *Customer) {
			c.Call(pro, 105, false)
			c.TopUp(3)
		}, Line{Plan: "pro", Charged: 105, Included: 100, FromBalance: 3, Overage: 2}},
		"chargeback": {func(c *Customer) {
			c.TopUp(5)
			c.Call(pro, 101, false)
			c.Chargeback(5)
			c.Call(pro, 2, false)
		}, Line{Plan: "pro", Charged: 103, Included: 100, FromBalance: 1, Overage: 2}},
		"refund": {func(c *Customer) {
			c.TopUp(3)
			c.Call(pro, 105, false)
			c.Refund(4)
		}, Line{Plan: "pro", Charged: 101, Included: 100, FromBalance: 1, Balance: 2}},
		"reset": {func(c *Customer) {
			c.Call(pro, 60, false)
			c.Reset()
			c.Call(pro, 110, false)
		}, Line{Plan: "pro", Charged: 170, Included: 160, Overage: 10}},
	} {
		var c Customer
		tc.play(&c)
		if have := c.Close(); have != tc.want {
			t.Errorf("%s: have %+v, want %+v", name, have, tc.want)
		}
		if have := c.Line().Balance; have != tc.want.Balance {
			t.Errorf("%s: the next period has a balance of %d, want %d", name, have, tc.want.Balance)
		}
	}
}

// The customer has used 90 of 100, and has a balance of 20.
func TestWhatIsLeftOfALimitAndABalance(t *testing.T) {
	for name, tc := range map[string]struct {
		play          func(a *Account)
		balance, left int64
	}{
		"the limit pays first":        {func(a *Account) { a.Charge(15, 100) }, 15, 15},
		"overage takes no balance":    {func(a *Account) { a.Used = 150 }, 20, 20},
		"a hold lowers it":            {func(a *Account) { a.Held = 25 }, 20, 5},
		"a chargeback takes no quota": {func(a *Account) { a.TopUp(-50) }, 0, 10},
		"a correction frees no quota": {func(a *Account) { a.Correct(8, 3) }, 23, 33},
		"a prepaid balance overdraws": {func(a *Account) { a.Prepay(35) }, -15, 0},
		"the balance is refunded first": {func(a *Account) {
			a.Charge(15, 100)
			a.Refund(7)
		}, 20, 22},
		"a hold outlasts its period": {func(a *Account) {
			a.Held = 5
			a.Close()
		}, 20, 115},
	} {
		a := Account{Charged: 90, Used: 90, Balance: 20}
		tc.play(&a)
		if a.Balance != tc.balance || a.Left(100) != tc.left {
			t.Errorf("%s: %d are left of %+v, want %d with a balance of %d", name, a.Left(100), a, tc.left, tc.balance)
		}
	}
}
