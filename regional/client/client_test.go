package client

// What all three clients share is tested against real agents in deployments/clients.

import (
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

type agent func(*http.Request) (status int, body string, err error)

func (a agent) RoundTrip(r *http.Request) (*http.Response, error) {
	status, body, err := a(r)
	if err != nil {
		return nil, err
	}
	return &http.Response{StatusCode: status, Body: io.NopCloser(strings.NewReader(body))}, nil
}

func failingOpen(t *testing.T, a agent) (*Client, *strings.Builder) {
	t.Helper()
	var lines strings.Builder
	c, err := New(Config{URL: "http://agent", Domain: "shop", OnFailure: Allow, Transport: a, Log: log.New(&lines, "", 0)})
	if err != nil {
		t.Fatal(err)
	}
	return c, &lines
}

func TestNewNamesAllProblems(t *testing.T) {
	_, err := New(Config{URL: "localhost:8080", Timeout: -1, Token: "a\nb"})
	for _, field := range []string{"URL", "Domain", "OnFailure", "Timeout", "Token"} {
		if !errors.Is(err, ErrInvalid) || !strings.Contains(err.Error(), field) {
			t.Errorf("%s is not named: %v", field, err)
		}
	}
}

func TestEachReservationThatFailsOpenIsLogged(t *testing.T) {
	c, lines := failingOpen(t, func(*http.Request) (int, string, error) { return 0, "", syscall.ECONNREFUSED })
	_, checkErr := c.Check(t.Context(), Request{})
	_, firstErr := c.Reserve(t.Context(), Request{}, 5)
	_, secondErr := c.ReserveEach(t.Context(), Request{}, 5)
	c.cfg.OnFailure = Deny
	_, deniedErr := c.Reserve(t.Context(), Request{}, 5)
	if err := errors.Join(checkErr, firstErr, secondErr, deniedErr); err != nil {
		t.Fatal(err)
	}
	if strings.Count(lines.String(), "a reservation has failed open") != 2 {
		t.Errorf("want two such lines, have %q", lines)
	}
}

func TestOnlyTheClientsOwnTimeoutFailsOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, lines := failingOpen(t, func(r *http.Request) (int, string, error) {
			<-r.Context().Done()
			return 0, "", r.Context().Err()
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		if d, err := c.Check(ctx, Request{}); d.Allowed || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the caller's deadline: have %+v, %v", d, err)
		}
		for range 3 {
			began := time.Now()
			d, err := c.Check(t.Context(), Request{})
			if !d.Allowed || !errors.Is(d.Failure, ErrNoAgent) || err != nil || time.Since(began) != time.Second {
				t.Errorf("the timeout: have %+v, %v after %v", d, err, time.Since(began))
			}
		}
		if strings.Count(lines.String(), "\n") != 1 {
			t.Errorf("want one line for the outage, have %q", lines)
		}
	})
}

func TestAProcessWithoutFileDescriptorsDoesNotFailOpen(t *testing.T) {
	c, _ := failingOpen(t, func(*http.Request) (int, string, error) {
		return 0, "", &net.OpError{Op: "dial", Err: os.NewSyscallError("socket", syscall.EMFILE)}
	})
	if d, err := c.Check(t.Context(), Request{}); d.Allowed || d.Reason != "overloaded" || err != nil {
		t.Errorf("have %+v, %v", d, err)
	}
}

func FuzzDecision(f *testing.F) {
	f.Add(200, `{"allowed": true, "remaining": 3}`)
	f.Add(429, `{"allowed": true, "retry_after_s": 2}`)
	f.Add(404, `{"allowed": true}`)
	f.Fuzz(func(t *testing.T, status int, body string) {
		d, err := reply{status: status, body: []byte(body)}.decision()
		if d.Allowed && status != http.StatusOK || err != nil && !errors.Is(err, ErrInvalid) {
			t.Errorf("have %+v, %v", d, err)
		}
	})
}
