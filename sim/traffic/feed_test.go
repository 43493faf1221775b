package traffic

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
)

// The idle months of this log would take minutes. After the interrupt, no more of them are handed to the players.
func TestAnInterruptEndsThePlayOfASparseLog(t *testing.T) {
	seconds := []int{0, 0, 0}
	for month := range 12 {
		seconds = append(seconds, (month+1)*30*secondsOfDay)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	batches := 0
	r, err := Play(ctx, Options{
		Rules:  document("- {key: user, rate_limit: {unit: hour, requests_per_unit: 2}}"),
		Inputs: []Input{{"eu", "-"}}, Stdin: strings.NewReader(lines("ann", seconds...)),
		Progress: func(Progress) {
			batches++
			cancel()
		},
	})
	must(t, err)
	if !r.Partial || r.Requests != 3 || r.Denied != 1 || batches > 2 {
		t.Errorf("have %d of %d denied after %d batches, partial %t", r.Denied, r.Requests, batches, r.Partial)
	}
}

// stalled is a pipe whose writer has nothing more to say. It calls onRead, and blocks until ended is closed.
type stalled struct {
	onRead func()
	ended  <-chan struct{}
}

func (s stalled) Read([]byte) (int, error) {
	s.onRead()
	<-s.ended
	return 0, io.EOF
}

func TestAnInterruptEndsTheWaitForInput(t *testing.T) {
	for _, requests := range []int{0, 5000} {
		var seconds []int
		for i := range requests {
			seconds = append(seconds, i/10)
		}
		ctx, cancel := context.WithCancel(t.Context())
		r, err := Play(ctx, Options{
			Rules: document("- {key: user, rate_limit: {unit: hour, requests_per_unit: 2}}"), Inputs: []Input{{"eu", "-"}},
			Stdin: io.MultiReader(strings.NewReader(lines("ann", seconds...)), stalled{cancel, t.Context().Done()}),
		})
		if requests == 0 && !errors.Is(err, ErrEnded) {
			t.Errorf("before the first request: have %v, want %v", err, ErrEnded)
		}
		if requests > 0 && (err != nil || !r.Partial || r.Denied != r.Requests-2) {
			t.Errorf("after %d requests: have %+v, %v", requests, r, err)
		}
	}
}
