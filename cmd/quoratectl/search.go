package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/status"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"

	"github.com/quorate/quorate/coordinator/transport/leaderconn"
)

// leaderSearch picks the endpoints to try for one request, and records why each one failed.
type leaderSearch struct {
	tool *tool
	// deadline is when --timeout expires, extended by the time spent on DNS lookups.
	deadline time.Time
	backoff  time.Duration // before the next round

	round leaderconn.Round
	// failures holds the errors of the current round, and previousFailures those of the round before.
	failures, previousFailures []error
	// leader is the latest hint from a follower. connectErrors holds the last dial error for each address.
	leader        *quoratev1.LeaderHint
	connectErrors map[string]error
}

func (t *tool) searchLeader() *leaderSearch {
	t.names.Prefetch(t.Endpoints...)
	return &leaderSearch{
		tool: t, deadline: time.Now().Add(t.Timeout), backoff: 50 * time.Millisecond,
		round: leaderconn.NewRound(t.Endpoints...), connectErrors: map[string]error{},
	}
}

// left returns the time until the deadline, or 0 if it has passed.
func (s *leaderSearch) left() time.Duration { return max(0, time.Until(s.deadline)) }

// next returns the next address to try, or the error that ends the search.
func (s *leaderSearch) next(ctx context.Context) (string, error) {
	target, ok := s.round.Next()
	if !ok && s.beginRound(ctx) {
		target, ok = s.round.Next()
	}
	if ok {
		s.deadline = s.deadline.Add(s.tool.awaitDNS(ctx, target))
		return target, nil
	}
	if err := s.connectErrors[s.leader.GetAddress()]; err != nil {
		return "", leaderUnreached(s.leader.GetNode(), err)
	}
	if s.left() == 0 && s.previousFailures != nil { // the last round was cut short
		return "", s.tool.unreachable(s.previousFailures...)
	}
	return "", s.tool.unreachable(s.failures...)
}

// beginRound backs off, and then queues all endpoints again. It returns false unless an election may be in progress.
func (s *leaderSearch) beginRound(ctx context.Context) bool {
	ctx, cancel := context.WithDeadline(ctx, s.deadline)
	defer cancel()
	all := errors.Join(s.failures...)
	mayBeElecting := errors.Is(all, errNoLeader) || errors.Is(all, errFollower)
	if !mayBeElecting || !sleep(ctx, s.backoff) {
		return false
	}
	s.backoff = min(2*s.backoff, time.Second)
	s.round = leaderconn.NewRound(s.tool.Endpoints...)
	s.previousFailures = s.failures
	s.failures = nil
	return true
}

func (s *leaderSearch) failed(target string, cause error) {
	s.failures = append(s.failures, fmt.Errorf("%s: %w", target, cause))
}

// dialed records the result of a dial. A dial interrupted by the deadline says nothing about the node.
func (s *leaderSearch) dialed(target string, err error) {
	if err == nil {
		delete(s.connectErrors, target)
		return
	}
	s.failed(target, err)
	if s.left() > 0 {
		s.connectErrors[target] = fmt.Errorf("%s: %w", target, err)
	}
}

// redirected handles a follower's redirect. The leader that it names is tried next.
func (s *leaderSearch) redirected(target string, redirect error) {
	for _, detail := range status.Convert(redirect).Details() {
		if hint, ok := detail.(*quoratev1.LeaderHint); ok {
			s.leader = hint
		}
	}
	address := s.leader.GetAddress()
	if address == "" {
		s.failed(target, errNoLeader)
		return
	}
	s.failed(target, fmt.Errorf("%w (redirected to %s)", errFollower, address))
	s.round.Redirect(address)
}
