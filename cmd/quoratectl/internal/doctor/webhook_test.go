package doctor

import (
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestDoctorWatchesTheOldestEvent(t *testing.T) {
	if have := checkWebhook([]health.Node{{}}); have != nil {
		t.Errorf("without a webhook: have %v", have)
	}
	for _, tt := range []struct {
		reason      string
		waiting     int64
		age, paused time.Duration
		problem     string
		ok          bool
		want        string
	}{
		{"all is delivered", 0, 0, 0, "", true, "no pending events"},
		{"the receiver restarts", 2, 5 * time.Second, 0, "refused", true, "2 events not delivered, the oldest for 5s"},
		{"it refuses an event", 1, time.Minute, 0, "404", false, "the oldest for 1m0s; 404"},
		{"it is gone", 1, time.Second, time.Hour, "410", false, "delivery is paused for 1h0m0s"},
		{"many periods have ended", 9000, time.Minute, 0, "", true, "9000 events"},
		{"it is too slow", 9000, time.Hour, 0, "", false, "the oldest for 1h0m0s"},
	} {
		have := checkWebhook([]health.Node{{}, {Webhook: &quoratev1.WebhookStatus{
			Waiting: tt.waiting, OldestAgeUs: tt.age.Microseconds(), PausedUs: tt.paused.Microseconds(),
			Problem: tt.problem,
		}}})
		if len(have) != 1 || have[0].OK != tt.ok || !strings.Contains(have[0].Found, tt.want) {
			t.Errorf("%s: have %+v", tt.reason, have)
		}
	}
}
