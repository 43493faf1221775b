package coordinator

import (
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/internal/bubbletest"
	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// attacked is a cluster whose regions eu and us share a limit, and an attacker with the certificate of an
// agent of region ap.
type attacked struct {
	*cluster
	eu, us *agent
	ca     *identitytest.CA // nil without TLS
}

func newAttacked(t *testing.T, ca *identitytest.CA) *attacked {
	a := &attacked{ca: ca}
	a.cluster = newCluster(t, 3, func(cfg *Config) {
		if ca != nil {
			cfg.ServerTLS, cfg.ClientTLS = ca.Server("coordinator/"+cfg.Node), ca.Client("coordinator/"+cfg.Node)
		}
	})
	for _, m := range a.members {
		m.operator = a.creds("operator/ann")
	}
	a.rules(document)
	a.eu, a.us = newAgent(t, a.cluster, "eu", "eu-1"), newAgent(t, a.cluster, "us", "us-1")
	a.eu.creds, a.us.creds = a.creds("agent/eu/eu-1"), a.creds("agent/us/us-1")
	divide(ada, a.eu, a.us)
	return a
}

func (a *attacked) creds(path string) credentials.TransportCredentials {
	if a.ca == nil {
		return nil
	}
	return credentials.NewTLS(a.ca.Client(path))
}

// lie sends one request that seems to come from the agent of region us. It reports whether the leader has
// accepted it.
func (a *attacked) lie(change func(*quota.SyncRequest)) (accepted bool) {
	a.t.Helper()
	liar := newAgent(a.t, a.cluster, "us", "us-1")
	defer liar.close()
	liar.creds = a.creds("agent/ap/ap-1")
	a.us.mu.Lock()
	liar.session, liar.req.Cluster, liar.req.Config = a.us.session, a.us.req.Cluster, a.us.req.Config
	a.us.mu.Unlock()
	change(&liar.req)
	eventually(a.t, "the liar gets an answer", func() bool {
		err := liar.sync()
		accepted = err == nil
		return accepted || status.Code(err) == codes.PermissionDenied
	})
	return accepted
}

// confirm makes the liar confirm that us has given back a part of its lease, and us keeps it. It returns
// the most that both regions may then spend of the limit.
func (a *attacked) confirm() (accepted bool, spendable quota.Tokens) {
	a.us.keeps = true
	defer func() { a.us.keeps = false }()
	idle := quota.Usage{Key: ada, Window: time.Second, Level: a.us.usable(ada), Burst: a.us.usable(ada)}
	eventually(a.t, "us is asked to give something back", func() bool {
		a.eu.must(hungry(ada, a.eu))
		a.us.must(idle)
		return len(a.us.kept) > 0
	})
	last := a.us.kept[len(a.us.kept)-1]
	accepted = a.lie(func(r *quota.SyncRequest) {
		r.Applied = []quota.Applied{{Key: last.Key, Session: last.Session, Epoch: last.Epoch}}
	})
	rounds := 0
	eventually(a.t, "eu gets what us has not given back", func() bool {
		a.eu.must(hungry(ada, a.eu))
		spendable = a.us.usable(ada) + a.eu.usable(ada)
		rounds++
		return spendable > 100*quota.Token || !accepted && rounds == 40
	})
	return accepted, spendable
}

// Three attacks that have worked. They still do without TLS, which shows that this test can see them.
func TestAnAgentHarmsOnlyItsOwnRegion(t *testing.T) {
	for name, harmed := range map[string]bool{"without TLS": true, "with TLS": false} {
		bubbletest.Subtest(t, name, func(t *testing.T) {
			var ca *identitytest.CA
			if !harmed {
				ca = identitytest.New(t)
			}
			a := newAttacked(t, ca)

			accepted, spendable := a.confirm()
			if accepted != harmed || (spendable > 100*quota.Token) != harmed {
				t.Errorf("a confirmation of what was never applied: accepted: %v; the regions may spend %v of 100 tokens", accepted, spendable/quota.Token)
			}

			before := a.us.session
			if a.lie(func(r *quota.SyncRequest) { r.Drop = true }) != harmed {
				t.Errorf("the session of another region is dropped: accepted: %v", !harmed)
			}
			eventually(t, "us has a session", func() bool {
				a.eu.must() // gives back what it has of the share of us
				return a.us.answered()
			})
			if (a.us.session != before) != harmed {
				t.Errorf("session %d of us became %d", before, a.us.session)
			}

			leader := a.leader()
			leader.operator = a.creds("agent/ap/ap-1")
			_, err := admin(t, leader).DrainRegion(t.Context(), &quoratev1.DrainRegionRequest{Name: "eu"})
			if (err == nil) != harmed || !harmed && status.Code(err) != codes.PermissionDenied {
				t.Errorf("another region is drained: have %v", err)
			}
		})
	}
}
