package enforce

// Frozen: this file serves the cluster versions up to 4.

// version4 has no late refunds, and does not bill what shadow mode lets pass.
type version4 struct{ version6 }

func (version4) dateAccount(*task, *item) {}

func (version4) billsShadow(*task, *item) bool { return false }
