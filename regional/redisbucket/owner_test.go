package redisbucket

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/usage"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func answerOf(cluster string) *quota.SyncResponse {
	return &quota.SyncResponse{Cluster: cluster, Version: quota.NewestVersion}
}

// agentOf returns the store of an agent that has read the state, and then heard an answer.
func agentOf(t *testing.T, url, prefix string, answer *quota.SyncResponse) *Store {
	t.Helper()
	s := openAt(t, url, func(c *Config) {
		c.Prefix = prefix
		c.CheckEvery = time.Millisecond
	})
	state(t, s)
	s.Heard(t.Context(), answer)
	return s
}

func wantForeign(t *testing.T, s *Store, owner string) {
	t.Helper()
	if _, err := s.State(t.Context()); !errors.Is(err, bucket.OtherCluster(owner)) || s.Report().Foreign != owner {
		t.Fatalf("want the claim of %s, have %v and the report %+v", owner, err, s.Report())
	}
}

// lapse makes the claim older than its life.
func lapse(t *testing.T, s *Store) {
	t.Helper()
	lastSeen := time.Now().Add(-claimLife).UnixMicro()
	succeed(t, s.commands().HSet(forClaim(t.Context()), s.head(0)+"state", "heard", lastSeen).Err())
}

func TestARedisBelongsToOneCluster(t *testing.T) { testOneOwner(t, shared.URL()) }

func testOneOwner(t *testing.T, url string) {
	ctx, prefix := t.Context(), newPrefix()
	first := agentOf(t, url, prefix, answerOf("first"))
	st := connected(t, first)
	succeed(t, first.Adopt(ctx, st.Incarnation, 7, []byte("rules")))
	succeed(t, first.SwapBlocks(ctx, "head", "", map[string]string{"head": "blocks"}))
	st = state(t, first)

	other := agentOf(t, url, prefix, answerOf("other"))
	request := ask("api|user=1", 1, full(per(1, day, 1)))
	_, _, sealErr := other.Budgets().Seal(ctx, usage.All, usage.All, 1)
	for call, err := range map[string]error{
		"adopt":  other.Adopt(ctx, st.Incarnation, 8, []byte("foreign")),
		"renew":  other.Renew(ctx, st.Incarnation, 9, st.Deadline, st.Trust),
		"drop":   other.Drop(ctx, 9),
		"take":   second(other.Take(ctx, of(st, request))),
		"roster": second(other.Roster(ctx, nil, "agent")),
		"blocks": other.SwapBlocks(ctx, "head", "blocks", map[string]string{"head": ""}),
		"seal":   sealErr,
	} {
		if !errors.Is(err, enforce.ErrStoreDown) {
			t.Errorf("%s by a foreign agent: have %v", call, err)
		}
	}
	wantForeign(t, other, "first")
	if now := state(t, first); now.Config != 7 || now.Session != st.Session || now.Cluster != "first" {
		t.Fatalf("the state has changed to %+v", now)
	}

	// The next owner has lower numbers.
	lapse(t, first)
	st = state(t, other)
	wantForeign(t, first, "other")
	succeed(t, other.Renew(ctx, st.Incarnation, 2, st.Now+day, st.Now+day))
	succeed(t, other.Adopt(ctx, st.Incarnation, 3, []byte("own")))
	take(t, other, of(state(t, other), request))
	if texts, err := other.ReadBlocks(ctx, "head"); err != nil || texts[0] != "" {
		t.Errorf("the former blocks: have %q, %v", texts, err)
	}
}

func TestWhoClaimsARedis(t *testing.T) {
	refusal := answerOf("new")
	refusal.Refusal = &quota.Refusal{Code: quota.RefusedUnknownRegion}
	for _, tt := range []struct {
		reason string
		lapsed bool
		answer *quota.SyncResponse
		want   string
	}{
		{"the first cluster", false, answerOf("new"), "new"},
		{"not an agent that is refused", false, refusal, ""},
		{"a reinstalled cluster, at once", true, answerOf("new"), "new"},
		{"but not if it refuses the agent", true, refusal, "former"},
	} {
		prefix := newPrefix()
		if tt.lapsed {
			lapse(t, agentOf(t, shared.URL(), prefix, answerOf("former")))
		}
		agentOf(t, shared.URL(), prefix, tt.answer)
		unheard := openAt(t, shared.URL(), func(c *Config) { c.Prefix = prefix })
		if have := state(t, unheard).Cluster; have != tt.want {
			t.Errorf("%s: have %q, want %q", tt.reason, have, tt.want)
		}
	}
}

func TestTheOwnerKeepsItsClaimThroughAnOutageOfRedis(t *testing.T) {
	prefix := newPrefix()
	first := agentOf(t, shared.URL(), prefix, answerOf("first"))
	other := agentOf(t, shared.URL(), prefix, answerOf("other"))
	for _, outage := range []func(){func() { lapse(t, first) }, func() { do(t, first, "del", prefix+"state") }} {
		outage()
		wantForeign(t, other, "first")
		eventually(t, "the claim is renewed", func() bool {
			first.Heard(t.Context(), answerOf("first"))
			now := state(t, first).Now
			lastSeen, _ := first.commands().HGet(t.Context(), prefix+"state", "heard").Int64()
			return now-quota.Micros(lastSeen) < quota.MicrosOf(claimLife/2)
		})
		wantForeign(t, other, "first")
	}
}

func TestANewConnectionToAForeignRedisIsNotUsed(t *testing.T) {
	own, prefix := redistest.Run(t), newPrefix()
	first := agentOf(t, shared.URL(), prefix, answerOf("first"))
	address := newProxy(t, own.Addr())
	other := agentOf(t, address.url(), prefix, answerOf("other"))
	address.leadTo(shared)
	succeed(t, own.Kill())
	eventually(t, "a call is withheld", func() bool {
		_, _, err := other.Budgets().Seal(t.Context(), usage.All, usage.All, 1)
		return errors.Is(err, errGateClosed)
	})
	if lines := fmt.Sprint(do(t, first, "keys", prefix+"line*")); lines != "[]" {
		t.Errorf("it has written %s", lines)
	}
	eventually(t, "it says why", func() bool {
		return errors.Is(second(other.State(t.Context())), bucket.OtherCluster("first"))
	})
}
