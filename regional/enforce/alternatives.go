package enforce

// Role is the part that a descriptor has among the alternatives of its request, which are its rules in quota_mode.
type Role uint8

// The roles.
const (
	// NoAlternative: no rule in quota_mode applies to the descriptor.
	NoAlternative Role = iota
	// HasRoom: it keeps the other alternatives from denying the request.
	HasRoom
	// UsedUp: it is over its limit, or another descriptor of its quota group is.
	UsedUp
	// Neutral: it neither denies nor lifts anything, like a shadow rule, a meter, or an unlimited member of a group.
	Neutral
)
