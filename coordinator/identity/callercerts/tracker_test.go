package callercerts

import (
	"crypto/rand"
	"crypto/x509"
	"fmt"
	"math/big"
	"net/url"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/coordinator/identity"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const day = 24 * time.Hour

func chain(path string, lifetime time.Duration) []*x509.Certificate {
	return []*x509.Certificate{{
		URIs: []*url.URL{{Scheme: "spiffe", Host: "test", Path: path}}, Signature: []byte(rand.Text()),
		SerialNumber: big.NewInt(1), NotBefore: time.Now(), NotAfter: time.Now().Add(lifetime),
	}}
}

func expiring(trackers ...*Tracker) (names []string) {
	var seen []*quoratev1.CallerCertificate
	for _, t := range trackers {
		seen = append(seen, t.Report().Callers...)
	}
	for name, c := range InUse(seen, time.Now()) {
		if expiresSoon(c, time.Now()) {
			names = append(names, name)
		}
	}
	return names
}

func TestAWarningLastsUntilEveryReplicaIsRenewed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		us, eu := NewTracker(nil), NewTracker(nil)
		old := chain("/quorate/billing/system", 30*day)
		renewed := chain("/quorate/billing/system", 365*day)
		for _, step := range []struct {
			reason string
			at     *Tracker
			call   []*x509.Certificate
			wait   time.Duration
			warns  int
		}{
			{"15 days are left", us, old, 15 * day, 0},
			{"13 days are left, without another call", us, nil, 2 * day, 1},
			{"the renewal reaches another process", eu, renewed, time.Second, 0},
			{"a replica has the old one", eu, old, time.Second, 1},
			{"the renewed replica does not hide that", eu, renewed, time.Second, 1},
			{"the old one is out of use", us, nil, 10 * time.Minute, 0},
			{"the renewed one has expired", us, nil, 350 * day, 1},
			{"the caller is forgotten", us, nil, 2 * day, 0},
		} {
			step.at.Observe(step.call)
			time.Sleep(step.wait)
			if have := expiring(us, eu); len(have) != step.warns {
				t.Errorf("%s: have %v", step.reason, have)
			}
		}
	})
}

func TestAFullTrackerKeepsWhatExpiresFirst(t *testing.T) {
	tracker := NewTracker(nil)
	for i := range 3 * maxCertificates {
		tracker.Observe(chain(fmt.Sprint("/quorate/client/", i), 100*day))
		if i == 2*maxCertificates {
			tracker.Observe(chain("/quorate/client/soon", day))
		}
	}
	if have := expiring(tracker); len(have) != 1 || len(tracker.bySignature) != maxCertificates {
		t.Errorf("have %v among %d", have, len(tracker.bySignature))
	}
	tracker.Observe(chain("/quorate/client/soon", 365*day))
	if have := expiring(tracker); len(have) != 0 {
		t.Errorf("after the renewal: have %v", have)
	}
}

func TestOnlyCallersWhoNeedARenewalAreNamed(t *testing.T) {
	revoked := new(identity.Revocations)
	revoked.Load(func() (string, error) { return "reader/gone\n", nil })
	tracker := NewTracker(revoked)
	for _, path := range []string{"/quorate/reader/gone", "/quorate/agent/us/retired", "/ns/mesh/sa/app"} {
		tracker.Observe(chain(path, day))
	}
	tracker.Observe(chain("/gateway", 10*day))
	if have := expiring(tracker); !slices.Equal(have, []string{"spiffe://test/gateway"}) {
		t.Errorf("have %v", have)
	}
}
