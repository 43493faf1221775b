package envoyrls

import (
	"context"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/regional/enforce"
)

func TestACheckThatHasTimedOutIsLeftToTheFailureMode(t *testing.T) {
	s, _ := start(t, Config{Decide: func(_ context.Context, _ enforce.Request, d *enforce.Decision) error {
		*d = enforce.Decision{Over: true, Degraded: true, TimedOut: true}
		return nil
	}})
	if _, err := handle(s, t.Context(), func(any) error { return nil }, nil); status.Code(err) != codes.DeadlineExceeded {
		t.Errorf("have %v", err)
	}
}
