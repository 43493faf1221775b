package agentbench

import (
	"context"
	"errors"
	"sync"

	"github.com/quorate/quorate/sim/bench/agentbench/internal/load"
)

// system is a server with all that it needs.
type system struct {
	name   string
	layout layout
	api    api
	// An agent of a deployment has a region, and the addresses of the coordinators with commas between them.
	region, coordinators string
	// floodedOn is the core of a server that gets floods, nil for any other.
	floodedOn *reservedCore
	// shared is the Redis of a server that has none of its own.
	shared *sharedRedis

	server *process
	redis  nodes
	client load.Client
}

// systems are those of a run.
type systems []*system

// start starts all at the same time, because a cluster takes seconds. After an error, stop ends what runs.
func (all systems) start(ctx context.Context, p programs) error {
	errs := make([]error, len(all))
	var wg sync.WaitGroup
	for i, s := range all {
		wg.Go(func() { errs[i] = s.start(ctx, p) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

func (all systems) stop() (err error) {
	for _, s := range all {
		err = errors.Join(err, s.stop())
	}
	return err
}

func (s *system) start(ctx context.Context, p programs) (err error) {
	role := role{system: s.name, region: s.region, coordinator: s.coordinators}
	if s.shared != nil {
		role.redis = s.shared.url
	} else {
		if s.redis, role.redis, err = startRedis(s.layout); err != nil {
			return err
		}
	}
	if s.floodedOn != nil {
		role.flooded = true
		err = s.floodedOn.run(func() error { return s.startServer(ctx, p, role) })
	} else {
		err = s.startServer(ctx, p, role)
	}
	if err != nil {
		return err
	}
	s.client, err = s.api.connect(s.server.ports)
	return err
}

func (s *system) startServer(ctx context.Context, p programs, role role) (err error) {
	switch {
	case s.name == Peer && s.shared != nil:
		s.server, err = startPeer(p.peer, s.shared.nodes)
	case s.name == Peer:
		s.server, err = startPeer(p.peer, s.redis)
	case p.binaries != "":
		s.server, err = startBinary(ctx, p.binaries, role)
	default:
		s.server, err = start(role)
	}
	return err
}

func (s *system) stop() (err error) {
	if s.client != nil {
		err = s.client.Close()
	}
	if s.server != nil {
		err = errors.Join(err, s.server.stop())
	}
	return errors.Join(err, s.redis.stop())
}
