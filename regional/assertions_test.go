package regional

import "github.com/quorate/quorate/coordinator/core/budget"

func init() { budget.AssertInTests() }
