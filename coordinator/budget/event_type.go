package budget

// The types of events, as receivers see them.
const (
	ThresholdReached = "threshold.reached"
	PeriodEnded      = "period.ended"
)

// EventTypes returns all types of events.
func EventTypes() []string { return []string{ThresholdReached, PeriodEnded} }

// Type returns one of EventTypes.
func (e Event) Type() string {
	if e.Percent == 0 {
		return PeriodEnded
	}
	return ThresholdReached
}
