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

func TestCloseWaitsForAFirstTry(t *testing.T) {
	for deadline, want := range map[time.Duration]error{time.Second: nil, time.Millisecond: ErrNoAgent} {
		synctest.Test(t, func(t *testing.T) {
			var arrived atomic.Bool
			c, _ := failingOpen(t, func(*http.Request) (int, string, error) {
				time.Sleep(100 * time.Millisecond)
				arrived.Store(true)
				return 200, `{"outcome": "settled"}`, nil
			})
			go c.Settle(t.Context(), "r1", 7)
			synctest.Wait()
			ctx, cancel := context.WithTimeout(t.Context(), deadline)
			defer cancel()
			if err := c.Close(ctx); !errors.Is(err, want) || arrived.Load() != (want == nil) {
				t.Errorf("within %v: have %v, and arrived is %t", deadline, err, arrived.Load())
			}
			time.Sleep(time.Second)
		})
	}
}

func TestALastTryFollowsAFreeze(t *testing.T) {
	for freeze, want := range map[time.Duration]error{65 * time.Second: nil, 10 * time.Minute: errTooOld} {
		synctest.Test(t, func(t *testing.T) {
			tries := 0
			c, _ := failingOpen(t, func(*http.Request) (int, string, error) {
				tries++
				switch tries {
				case 1, 2, 3:
					return http.StatusTooManyRequests, "slow down", nil
				case 4:
					time.Sleep(freeze)
					return http.StatusRequestTimeout, "", nil
				case 5:
					return 0, "", syscall.ECONNRESET
				}
				return 200, `{"outcome": "settled"}`, nil
			})
			if _, err := c.Settle(t.Context(), "r1", 7); !errors.Is(err, ErrNoAgent) {
				t.Errorf("Settle returns %v", err)
			}
			if err := c.Close(t.Context()); !errors.Is(err, want) {
				t.Errorf("after %v: have %v, want %v", freeze, err, want)
			}
		})
	}
}
