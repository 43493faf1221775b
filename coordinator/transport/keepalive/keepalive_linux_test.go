package keepalive_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/sim/live/netproxy"
)

// recovery is how long after a drop a connection must work again.
const recovery = 30 * time.Second

// request uses a connection once. It fails if that costs the user anything.
type request func(context.Context) error

// connections lists what servers and the Go client keep open. Each function connects through a link of the scene.
// Raft has its own tests in raftnode, and the clients for Python and Node have theirs in e2e/clients.
var connections = map[string]func(*scene) request{
	"coordinator to xDS server": (*scene).xds,
	"agent to coordinator":      (*scene).agent,
	"follower to leader":        (*scene).follower,
	"console to leader":         (*scene).console,
	"webhook":                   func(s *scene) request { return s.webhook(s.httpServer(false)) },
	"webhook over HTTP2":        func(s *scene) request { return s.webhook(s.httpServer(true)) },
	"Go client":                 func(s *scene) request { return s.client(s.httpServer(false)) },
	"Go client over HTTP2":      func(s *scene) request { return s.client(s.httpServer(true)) },
	"Redis":                     (*scene).redis,
	"Redis with TLS":            (*scene).redisWithTLS,
	"Redis Cluster":             (*scene).redisCluster,
	"Sentinel":                  (*scene).sentinel,
}

// faults happen to all open connections of a link. Their names are also those of regions.
var faults = map[string]func(*testing.T, *netproxy.Link, request){
	"closed": func(t *testing.T, link *netproxy.Link, send request) {
		link.HangUp()
		stayIdle(time.Second)
		must(t, within(time.Minute, send))
	},
	"dropped-while-idle": func(t *testing.T, link *netproxy.Link, send request) {
		must(t, link.DropPackets())
		stayIdle(recovery - 5*time.Second)
		must(t, within(time.Minute, send))
	},
	"dropped-in-use": func(t *testing.T, link *netproxy.Link, send request) {
		must(t, link.DropPackets())
		began := time.Now()
		stayIdle(time.Second)
		must(t, within(recovery-time.Second, repeated(send)))
		t.Logf("it works again after %s", time.Since(began).Round(time.Second))
	},
}

// All cases run at once, whatever -parallel says, because they only wait for the kernel's timers.
func TestEveryConnectionSurvivesACloseAndADrop(t *testing.T) {
	leader := startCoordinator(t)
	var cases sync.WaitGroup
	for connection, open := range connections {
		for name, fault := range faults {
			cases.Go(func() {
				t.Run(connection+"/"+name, func(t *testing.T) {
					s := &scene{t: t, leader: leader, region: name}
					send := open(s)
					must(t, within(time.Minute, repeated(send)))
					if s.link.Connections() == 0 {
						t.Fatal("no connection is kept open")
					}
					fault(t, s.link, send)
				})
			})
		}
	}
	cases.Wait()
}

// stayIdle is a pause in the traffic, and a part of the scenario.
func stayIdle(d time.Duration) { time.Sleep(d) }

func within(limit time.Duration, send request) error {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	return send(ctx)
}

// repeated returns a request that is sent until it succeeds.
func repeated(send request) request {
	return func(ctx context.Context) error {
		for {
			err := send(ctx)
			if err == nil {
				return nil
			}
			select {
			case <-ctx.Done():
				return fmt.Errorf("out of time: %w", err)
			case <-time.After(250 * time.Millisecond):
			}
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
