package budget

// Frozen: logs of cluster version 11 and older must keep their meaning.

// staysBehind lets a later rename move the periods of a merged account to its successor, if that has become idle.
func (version11) staysBehind(*account) bool { return false }

// takeWaitingRefunds leaves them in the old account, which their charges never reach.
func (version11) takeWaitingRefunds(*account) []Pending { return nil }

// undateCharge keeps the date, so an older refund can stay unplaced.
func (version11) undateCharge(*account, Entry) {}
