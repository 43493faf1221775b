package uplink

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/core/agentloop"
)

// leader is the loop's way to whichever coordinator leads: an agentloop.Link. It keeps one link at a time, adds to each
// request what the loop does not know, and shares the link with the rounds and the follower.
type leader struct {
	u         *Uplink
	endpoints endpoints
	link      *link // nil when there is none
	served    bool  // the link has brought a message
	spares    spares
	began     time.Time // when the agent has started
	// cluster is the agent's own, empty until one has accepted it.
	cluster string
	// incarnation is the store that the last report spoke for, and activity what it said of decisions.
	incarnation string
	activity    *quota.Activity
	// protocol is the newest cluster version that the coordinator knew when it last answered.
	protocol quota.ClusterVersion
}

func (l *leader) Open(ctx context.Context) (err error) {
	if l.link != nil {
		return nil
	}
	endpoint := l.endpoints.next()
	conn, ok := l.spares.take(endpoint, l.u.cfg.Timing.TTL)
	if !ok {
		conn, err = l.u.dial(endpoint)
		if err != nil {
			return err
		}
	}
	l.served = false
	l.link, err = l.u.connect(ctx, endpoint, conn)
	return err
}

// Send blocks while the other side does not read. Then only the end of the stream stops it.
func (l *leader) Send(req quota.SyncRequest) error {
	cfg := &l.u.cfg
	if req.Seq != 0 && !req.StoreAway {
		if cfg.Activity != nil {
			req.Activity = cfg.Activity.Collect()
		}
		l.incarnation, l.activity = req.Incarnation.ID, req.Activity
	}
	req.Age = time.Since(l.began)
	req.ShadowMode = cfg.ShadowMode
	if cfg.ShadowDomains != nil {
		req.ShadowDomains = cfg.ShadowDomains()
	}
	if cfg.UndeclaredCosts != nil {
		req.UndeclaredCosts = cfg.UndeclaredCosts()
	}
	if cfg.Obstacle != nil {
		req.Obstacle = cfg.Obstacle()
	}
	if cfg.Eviction != nil {
		req.Eviction = cfg.Eviction()
	}
	if cfg.Overload != nil {
		req.Overload = cfg.Overload()
	}
	if cfg.Owned != nil {
		req.Store = cfg.Owned.Report()
	}
	req.Store.Fenced = cfg.Fence != nil && cfg.Fence.Err() != nil
	if cfg.Blocks != nil && req.Newcomer && req.Config == 0 {
		req.BlockSums = cfg.Blocks.Sums()
	}
	guard := time.AfterFunc(cfg.Timing.Answer, l.link.cancel)
	err := l.link.send(req)
	if !guard.Stop() && err == nil {
		err = fmt.Errorf("send to %s: %w", l.link.endpoint, context.DeadlineExceeded)
	}
	return err
}

// delivered says that the coordinator has got the last report.
func (l *leader) delivered() {
	if l.activity != nil {
		l.u.cfg.Activity.Delivered()
	}
}

func (l *leader) Take() (*agentloop.Message, bool, error) {
	if l.link == nil {
		return nil, false, nil
	}
	m, lost, err := l.link.take()
	if m == nil {
		return nil, lost, err
	}
	l.served = true
	l.spares.closeAll()
	l.protocol = m.protocol
	l.tellStore(&m.resp)
	if l.cluster != "" || m.resp.Cluster != "" { // otherwise the store may be that of another cluster
		l.u.rounds.answered(l.link, &m.resp, l.incarnation)
	}
	l.u.follower.answered(l.link, m)
	return &agentloop.Message{SyncResponse: m.resp, At: m.at}, lost, nil
}

func (l *leader) Answered() bool { return l.link.answered() }

func (l *leader) Close(why error) (moved bool) {
	_, follows := quoratev1.Leader(why)
	elected := says(why, "just been elected") // it serves in a moment
	if l.link != nil {
		l.dropLink(follows || elected)
	}
	switch to := redirected(why); {
	case why == nil:
		l.spares.closeAll()
	case to != "":
		l.endpoints.leader = to
		return true
	case says(why, "max_age"): // coordinators end old connections
		return true
	case elected:
		l.endpoints.leader = l.endpoints.asked
	case !follows:
		l.endpoints.failed()
	}
	return false
}

// says tells apart the errors that have the same gRPC code as a node that is down.
func says(err error, text string) bool { return err != nil && strings.Contains(err.Error(), text) }

// dropLink ends the stream. It keeps the connection to a node that is up, unless rounds may still use it, or it goes
// to the only endpoint, which is probably a load balancer.
func (l *leader) dropLink(up bool) {
	l.u.rounds.disconnected()
	l.u.follower.route.Store(nil)
	l.link.close()
	if up && !l.served && len(l.endpoints.order) > 1 {
		l.spares[l.link.endpoint] = l.link.conn
	} else {
		_ = l.link.conn.Close() // nothing more is sent
	}
	l.link = nil
}

// String returns the address of the link, empty without one.
func (l *leader) String() string {
	if l.link == nil {
		return ""
	}
	return l.link.endpoint
}

// changed is ready when the link has a message or has ended. Without a link it is nil, so never.
func (l *leader) changed() <-chan struct{} {
	if l.link == nil {
		return nil
	}
	return l.link.wake
}
