package rpc

import (
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// WebhookStatus describes the leader's backlog of webhook events.
type WebhookStatus struct {
	// Waiting counts the undelivered events. OldestAge is 0 if there are none.
	Waiting   int
	OldestAge time.Duration
	// Problem is the last delivery error. It is cleared when the backlog is empty.
	Problem string
	// Paused is the time until delivery resumes.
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
