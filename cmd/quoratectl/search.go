package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/status"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// leaderSearch chooses the endpoints for one request, and remembers why they have failed.
type leaderSearch struct {
	tool *tool
	// deadline is the end of --timeout. The time that DNS takes is added to it.
	deadline time.Time
	pause    time.Duration // before the next round

	queue, tried []string // of this round
	// failures are those of this round, and earlier those of the one before.
	failures, earlier []error
	// leader is what a follower has said last. connectErrors says for each address why the last connection failed.
	leader        *quoratev1.LeaderHint
	connectErrors map[string]error
}

func (t *tool) searchLeader() *leaderSearch {
	t.names.Prefetch(t.Endpoints...)
	return &leaderSearch{
		tool: t, deadline: time.Now().Add(t.Timeout), pause: 50 * time.Millisecond,
		queue: t.Endpoints, connectErrors: map[string]error{},
	}
}

// left returns the time until the deadline, 0 after it.
func (s *leaderSearch) left() time.Duration { return max(0, time.Until(s.deadline)) }

// next returns the address to ask now, or the error with which the search ends.
func (s *leaderSearch) next(ctx context.Context) (string, error) {
	for len(s.queue) > 0 || s.beginRound(ctx) {
		target := s.queue[0]
		s.queue = s.queue[1:]
		if slices.Contains(s.tried, target) {
			continue
		}
		s.tried = append(s.tried, target)
		s.deadline = s.deadline.Add(s.tool.awaitDNS(ctx, target))
		return target, nil
	}
	if err := s.connectErrors[s.leader.GetAddress()]; err != nil {
		return "", leaderUnreached(s.leader.GetNode(), err)
	}
	if s.left() == 0 && s.earlier != nil { // the last round was cut short
		return "", s.tool.unreachable(s.earlier...)
	}
	return "", s.tool.unreachable(s.failures...)
}

// beginRound waits before all endpoints are asked again. It returns false unless there may be an election.
func (s *leaderSearch) beginRound(ctx context.Context) bool {
	ctx, cancel := context.WithDeadline(ctx, s.deadline)
	defer cancel()
	all := errors.Join(s.failures...)
	if !errors.Is(all, errNoLeader) && !errors.Is(all, errFollower) || !sleep(ctx, s.pause) {
		return false
	}
	s.pause = min(2*s.pause, time.Second)
	s.queue, s.tried = s.tool.Endpoints, nil
	s.earlier, s.failures = s.failures, nil
	return true
}

func (s *leaderSearch) failed(target string, why error) {
	s.failures = append(s.failures, fmt.Errorf("%s: %w", target, why))
}

// dialed notes the outcome of an attempt to connect. One that the deadline has cut short says nothing about the node.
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

// redirected takes the answer of a follower. The leader that it names is asked next.
func (s *leaderSearch) redirected(target string, answer error) {
	for _, detail := range status.Convert(answer).Details() {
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
	s.queue = append([]string{address}, s.queue...)
}
