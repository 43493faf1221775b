package webhook

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	standard "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/quorate/quorate/coordinator/budget"
)

// office is the books and a receiver.
type office struct {
	mu       sync.Mutex
	queue    budget.Queue
	refuses  func(budget.Event) bool
	got      map[uint64]int
	outcomes map[Outcome]int
}

func newOffice(events int) *office {
	o := &office{got: map[uint64]int{}, outcomes: map[Outcome]int{}}
	for i := range events {
		o.queue.Events = append(o.queue.Events, budget.Event{ID: uint64(time.Now().UnixMicro()) + uint64(i), Percent: uint32(i)})
	}
	return o
}

// lead runs a sender for a time.
func (o *office) lead(d time.Duration) {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	defer cancel()
	s := Sender{
		Queue: func() budget.Queue { return o.queue },
		Mark:  func(_ context.Context, id uint64) error { o.queue.Delivered = id; return nil },
		Tried: func(outcome Outcome, _ error) { o.outcomes[outcome]++ },
		Post: func(_ context.Context, e budget.Event) error {
			o.mu.Lock()
			defer o.mu.Unlock()
			if o.refuses != nil && o.refuses(e) {
				return errors.New("refused")
			}
			o.got[e.ID]++
			return nil
		},
	}
	s.Run(ctx)
}

func TestEventsWaitForAReceiverThatIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(maxOpen + 100)
		o.refuses = func(budget.Event) bool { return true }
		o.lead(70 * time.Second)
		if tries := o.outcomes[Failed]; tries != 7*maxOpen || o.queue.Delivered >= o.queue.Events[0].ID {
			t.Errorf("have %d tries, and the mark %d", tries, o.queue.Delivered)
		}
		o.refuses = nil
		o.lead(3 * time.Second)
		o.lead(3 * time.Second)
		if len(o.got) != len(o.queue.Events) || o.outcomes[Delivered] != len(o.got) || o.queue.Delivered != o.queue.Last() {
			t.Errorf("%d of %d events have arrived, with %v", len(o.got), len(o.queue.Events), o.outcomes)
		}
	})
}

func TestARefusedEventHoldsUpNoOtherAndIsDropped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOffice(maxOpen + 100)
		o.refuses = func(e budget.Event) bool { return e.Percent == 5 }
		o.lead(3 * time.Second)
		if len(o.got) != len(o.queue.Events)-1 || o.queue.Delivered != o.queue.Events[4].ID {
			t.Errorf("%d events have arrived, and the mark is %d", len(o.got), o.queue.Delivered)
		}
		time.Sleep(GiveUpAfter)
		o.lead(3 * time.Second)
		if o.outcomes[Dropped] != 1 || o.queue.Delivered != o.queue.Last() {
			t.Errorf("have %v, and the mark %d", o.outcomes, o.queue.Delivered)
		}
	})
}

const oldSecret, newSecret = "whsec_b2xkIG9sZCBvbGQgb2xkIG9sZCBvbGQg", "whsec_bmV3IG5ldyBuZXcgbmV3IG5ldyBuZXcg"

func TestTheLibraryVerifiesAnEventWithEitherSecret(t *testing.T) {
	for secret, want := range map[string]string{oldSecret: "", newSecret: "", "whsec_b3RoZXI=": "401"} {
		receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if verifier, _ := standard.NewWebhook(secret); verifier.Verify(body, r.Header) != nil || r.Header.Get("Webhook-Id") != "evt_1" {
				w.WriteHeader(http.StatusUnauthorized)
			}
		}))
		e, err := NewEndpoint(receiver.URL+"?token=hush", oldSecret+"\n"+newSecret)
		if err != nil {
			t.Fatal(err)
		}
		if err := e.Post(t.Context(), "evt_1", []byte("{}")); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: have %v, want %q", secret, err, want)
		}
		receiver.Close()
		if err := e.Post(t.Context(), "evt_1", nil); err == nil || strings.Contains(err.Error(), "hush") {
			t.Errorf("without a receiver: %v", err)
		}
	}
}

func TestWrongSettingsOfAnEndpoint(t *testing.T) {
	for _, c := range [][3]string{
		{"billing.example.com/hook", oldSecret, "webhook-url"}, {"https://billing.example.com", " ", "missing"},
		{"https://billing.example.com", "hunter2", "base64"}, {"https://billing.example.com", "whsec_b3RoZXI=", "24 bytes"},
	} {
		if _, err := NewEndpoint(c[0], c[1]); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%v: have %v", c, err)
		}
	}
}
