package budget

// Frozen: logs of cluster version 10 and older must keep their meaning.

// version10 is the behaviour of cluster version 10, as overrides of version11 (see version.go).
type version10 struct{ version11 }

// keepsIdlePeriod drops the period of a prepaid account with usage, so its next one bills that usage again.
func (version10) keepsIdlePeriod(a *account) bool { return a.inFixedWindows() }
