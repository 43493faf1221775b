package main

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/transport/dns"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// Each DNS lookup takes the whole timeout, and the leader's port drops packets.
func TestSearchOutlastsSlowDNSAndNamesTheSilentLeader(t *testing.T) {
	hint := &quoratev1.LeaderHint{Node: "n1", Address: "c1:1"}
	redirect, err := status.New(codes.FailedPrecondition, "").WithDetails(hint)
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		ctl := &tool{Endpoints: []string{"c2:1", "c3:1"}, Timeout: 5 * time.Second}
		ctl.names = dns.New(func(context.Context, string) ([]string, error) {
			time.Sleep(ctl.Timeout)
			return []string{"127.0.0.1"}, nil
		})
		start := time.Now()
		search := ctl.searchLeader()
		target, err := search.next(t.Context())
		for ; err == nil; target, err = search.next(t.Context()) {
			if target != "c1:1" && search.left() > 0 {
				search.redirected(target, redirect.Err())
				continue
			}
			time.Sleep(min(2*time.Second, search.left()))
			search.dialed(target, errors.New("no connection"))
		}
		if !strings.Contains(err.Error(), "this machine cannot reach n1") {
			t.Errorf("have %v", err)
		}
		if have := time.Since(start); have != 3*ctl.Timeout {
			t.Errorf("have searched for %s, want the timeout and two lookups", have)
		}
	})
}
