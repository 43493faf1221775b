package agentloop

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/core/decider"
	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
)

type downStore struct{ enforce.Store }

func (downStore) Take(context.Context, enforce.Take) (enforce.TakeResult, error) {
	return enforce.TakeResult{}, enforce.ErrStoreDown
}

// newEnforcerWithoutShare returns an enforcer that has no store, and no share of its limit.
func newEnforcerWithoutShare(t *testing.T) *decider.Enforcer {
	t.Helper()
	const text = "{domain: api, descriptors: [{key: user, rate_limit: {unit: minute, requests_per_unit: 1}}]}"
	blob, err := lease.Encode(quota.Config{
		Version: 1, Cluster: quota.NewestVersion, Budgets: true, Sources: []quota.Source{{Name: "a", Text: text}},
		Shares: quota.Shares{{Region: "eu", Weight: 1}, {Region: "us", Weight: 1}},
	}, "eu", nil)
	if err != nil {
		t.Fatal(err)
	}
	state := bucket.State{Region: bucket.Region{Incarnation: "i1", Config: 1}}
	adoption, err := lease.Adopt("eu", state, bucket.Adopted{Version: 1, Blob: blob}, bucket.Adopted{})
	if err != nil {
		t.Fatal(err)
	}
	e := decider.New(decider.Config{Store: downStore{}, Remote: &decider.RemoteConfig{
		Now: func() time.Duration { return 0 }, Send: func() {}, Count: func(quota.ChargeID, string) {},
	}})
	e.Adopt(adoption)
	return e
}

func TestOnlyAFailureOfTheLeaderStopsRemoteCharges(t *testing.T) {
	for cause, wantCharge := range map[error]bool{enforce.ErrStoreDown: true, errors.New("no answer"): false} {
		e, m := newEnforcerWithoutShare(t), newMachine()
		m.loop.remote = e.Remote()
		m.loop.remote.SetUp(true)
		m.loop.end(&exchange{}, cause)

		ann := enforce.Descriptor{Entries: []rules.Entry{{Key: "user", Value: "ann"}}}
		_, wait, err := e.Begin(t.Context(), 0, enforce.Request{Domain: "api", Descriptors: []enforce.Descriptor{ann}})
		if err != nil {
			t.Fatal(err)
		}
		if hasCharge := wait != nil; hasCharge != wantCharge {
			t.Errorf("after %q, the request waits for a charge: %t, want %t", cause, hasCharge, wantCharge)
		}
	}
}
