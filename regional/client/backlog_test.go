package client

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestUnansweredSettlementsAreRetriedInTheBackground(t *testing.T) {
	for reason, tt := range map[string]struct {
		outage, deadline time.Duration
		status, answers  int
		want             error
	}{
		"the agent returns":      {59 * time.Second, time.Hour, 200, 1, nil},
		"it returns too late":    {62 * time.Second, time.Hour, 200, 0, ErrNoAgent},
		"Close has less time":    {10 * time.Second, 5 * time.Second, 200, 0, ErrNoAgent},
		"a refusal ends retries": {10 * time.Second, time.Hour, 422, 1, ErrInvalid},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			answers := 0
			c, lines := failingOpen(t, func(r *http.Request) (int, string, error) {
				if body, _ := io.ReadAll(r.Body); string(body) != `{"actual":[7],"reservation":"r1"}` {
					t.Errorf("%s: sent %s", reason, body)
				}
				if time.Since(began) < tt.outage {
					return 0, "", syscall.ECONNREFUSED
				}
				answers++
				return tt.status, `{"outcome": "settled"}`, nil
			})
			costs := []uint64{7}
			if _, err := c.SettleEach(t.Context(), "r1", costs...); !errors.Is(err, ErrNoAgent) {
				t.Errorf("%s: Settle returns %v", reason, err)
			}
			costs[0] = 99 // the caller may reuse the slice
			ctx, cancel := context.WithTimeout(t.Context(), tt.deadline)
			defer cancel()
			err := c.Close(ctx)
			time.Sleep(time.Hour)
			logged := strings.Contains(lines.String(), "not settled")
			if !errors.Is(err, tt.want) || answers != tt.answers || logged != (err != nil) {
				t.Errorf("%s: have %v, %d answers and the log %q", reason, err, answers, lines)
			}
		})
	}
}

func TestTheBacklogIsBoundedAndOutlivesItsCallers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sent atomic.Int64
		recovered := make(chan struct{})
		c, lines := failingOpen(t, func(r *http.Request) (int, string, error) {
			if err := r.Context().Err(); err != nil {
				return 0, "", err
			}
			sent.Add(1)
			<-recovered
			return 200, `{"outcome": "settled"}`, nil
		})
		gone, cancel := context.WithCancel(t.Context())
		cancel()
		for range maxBacklog + 3 {
			if _, err := c.Settle(gone, "r1", 7); !errors.Is(err, context.Canceled) {
				t.Fatal(err)
			}
		}
		synctest.Wait()
		if sent.Load() != maxSenders {
			t.Errorf("%d are in flight", sent.Load())
		}
		close(recovered)
		err := c.Close(t.Context())
		if err != nil || sent.Load() != maxBacklog || strings.Count(lines.String(), "too many") != 3 {
			t.Errorf("have %v, %d settlements and the log %q", err, sent.Load(), lines)
		}
	})
}
