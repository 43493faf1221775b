package rpc

import (
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// WebhookStatus says how far a leader is with sending events.
type WebhookStatus struct {
	// Waiting counts the events that are not delivered yet. OldestAge is 0 without any.
	Waiting   int
	OldestAge time.Duration
	// Problem is the last failure, and empty once no event waits.
	Problem string
	// Paused is how much longer nothing is sent.
	Paused time.Duration
}

func (s *WebhookStatus) message() *quoratev1.WebhookStatus {
	if s == nil {
		return nil
	}
	return &quoratev1.WebhookStatus{
		Waiting:     int64(s.Waiting),
		OldestAgeUs: s.OldestAge.Microseconds(),
		Problem:     s.Problem,
		PausedUs:    s.Paused.Microseconds(),
	}
}
