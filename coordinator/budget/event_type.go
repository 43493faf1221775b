package budget

// The types of events, as receivers see them.
const (
	ThresholdReached = "threshold.reached"
	CustomerRefused  = "customer.refused"
	PeriodEnded      = "period.ended"
)

// EventTypes returns all types of events.
func EventTypes() []string { return []string{ThresholdReached, CustomerRefused, PeriodEnded} }

// Type returns one of EventTypes.
func (e Event) Type() string {
	switch {
	case e.Percent > 0:
		return ThresholdReached
	case e.Needed > 0:
		return CustomerRefused
	}
	return PeriodEnded
}
