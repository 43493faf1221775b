package budget

// mergeBehaviour is the part of behaviour that concerns the old account of a merge and its successor.
type mergeBehaviour interface {
	staysBehind(a *account) bool
	takeWaitingRefunds(a *account) []Pending
	undateCharge(successor *account, e Entry)
}
