package regional

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/memory"
)

const banningRules = `
domain: api
enforcement: local_first
descriptors:
  - key: user
    rate_limit: {unit: hour, requests_per_unit: 1, quota: {ban: {after: 1s, within: 1m, for: 10m}}}
`

func TestABanSparesWaitingCallersAndSettlements(t *testing.T) {
	t.Parallel()
	l := startLeader(t)
	l.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: banningRules}}})
	a := l.agent(t, "eu", "", memory.New())
	reasonFor := func(user string, settles bool) enforce.Reason {
		descriptors := []enforce.Descriptor{{Entries: []Entry{{Key: "user", Value: user}}}}
		d, err := a.Decide(t.Context(), Request{Domain: "api", Descriptors: descriptors, Settle: settles})
		if err != nil {
			t.Fatal(err)
		}
		return d.Statuses[0].Reason
	}
	reasonFor("over-http", false)
	reasonFor("in-go", false)
	limiter, err := a.Limiter("api", Entry{Key: "user", Value: "in-go"})
	if err != nil {
		t.Fatal(err)
	}

	eventually(t, "the client who does not wait is banned", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		code, _, body := a.get(t, a.http+"/v1/check?domain=api&user=over-http&wait=20s")
		if err := limiter.Wait(ctx); !isDenial(err) || code != http.StatusTooManyRequests {
			t.Fatalf("have %v and %s, want two denials", err, body)
		}
		return reasonFor("mal", false) == enforce.Blocked
	})

	for _, user := range []string{"over-http", "in-go"} {
		if have := reasonFor(user, false); have != enforce.GlobalExhausted {
			t.Errorf("%s has waited, and gets %s", user, have)
		}
	}
	if have := reasonFor("mal", true); have != enforce.StandingShare {
		t.Errorf("the settlement of a banned client gets %s", have)
	}
}
