package decider

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/bucket"
	"github.com/quorate/quorate/regional/enforce"
)

// remoteWorld is a world with remote charges. Its region is one of three, and a test plays the leader.
type remoteWorld struct {
	*world
	timeLeft time.Duration // until the deadlines of callers
	counted  []string      // the outcomes of charges
}

const remoteRoundTrip = 160 * time.Millisecond

// remoteRules returns limits for users and organizations. Of 10 requests, the region's share is 3.
func remoteRules(requests int, unit, options string) string {
	return fmt.Sprintf(`domain: api
descriptors:
  - {key: user, rate_limit: {requests_per_unit: %d, unit: %s, quota: {%s}}}
  - {key: org, rate_limit: {requests_per_unit: 1000, unit: hour}}
  - {key: team, rate_limit: {requests_per_unit: 40, unit: minute}}
  - {key: eager, rate_limit: {requests_per_unit: 1000, unit: hour, quota: {on_cold_start: admit}}}
  - {key: shadow, shadow_mode: true, rate_limit: {requests_per_unit: 2, unit: minute}}
  - {key: either, quota_mode: true, rate_limit: {requests_per_unit: 2, unit: minute}}
`, requests, unit, options)
}

// newRemoteWorld has a limit of 10 a minute for users.
func newRemoteWorld(t testing.TB, options string, set ...func(*Config)) *remoteWorld {
	return newRemoteWorldOf(t, remoteRules(10, "minute", options), set...)
}

func newRemoteWorldOf(t testing.TB, doc string, set ...func(*Config)) *remoteWorld {
	w := &remoteWorld{}
	newWorld(t, doc, append(set, w.configure)...)
	w.sync(1)
	return w
}

func (w *remoteWorld) configure(c *Config) {
	w.world = c.Leases.(*world)
	w.shares = quota.Shares{{Region: "ap", Weight: 1}, {Region: "eu", Weight: 1}, {Region: "us", Weight: 1}}
	w.timeLeft = time.Second
	c.Remote = &RemoteConfig{
		Process: 7, Send: func() {}, Pay: func() {},
		Now:      func() time.Duration { return w.now },
		TimeLeft: func(context.Context) time.Duration { return w.timeLeft },
		Count:    func(_ quota.ChargeID, outcome string) { w.counted = append(w.counted, outcome) },
	}
}

// sync plays a successful sync.
func (w *remoteWorld) sync(s quota.SessionID) {
	w.connect(s)
	view := *w.e.view.Load()
	view.RoundTrip = remoteRoundTrip
	w.e.SetView(view)
	w.e.Remote().SetUp(true)
}

// openRequest is a request that may still be waiting.
type openRequest struct {
	enforce.Decision
	w       *remoteWorld
	ctx     context.Context
	cancel  context.CancelFunc
	wait    *Wait // nil once it is decided
	since   time.Duration
	charges []quota.RemoteCharge
}

func (w *remoteWorld) begin(ds ...enforce.Descriptor) *openRequest {
	return w.beginRequest(enforce.Request{Domain: "api", Descriptors: ds})
}

func (w *remoteWorld) beginRequest(req enforce.Request) *openRequest {
	r := &openRequest{w: w}
	r.ctx, r.cancel = context.WithTimeout(w.t.Context(), time.Hour) // timeLeft stands for this deadline
	r.note(w.e.Begin(r.ctx, w.now, req))
	return r
}

// beginCharge empties ann's share, and returns a further request of hers, which has made a remote charge.
func (w *remoteWorld) beginCharge(others ...enforce.Descriptor) *openRequest {
	w.t.Helper()
	w.want("the share", false, w.decide(3, d("user=ann")))
	r := w.begin(append([]enforce.Descriptor{d("user=ann")}, others...)...)
	if len(r.charges) != 1 {
		w.t.Fatalf("have %d charges, want 1: %+v", len(r.charges), r.Decision)
	}
	return r
}

func (r *openRequest) note(dec enforce.Decision, wait *Wait, err error) {
	if err != nil {
		r.w.t.Fatal(err)
	}
	r.Decision = dec
	r.wait = wait
	r.since = r.w.now
	r.charges = append(r.charges, r.w.e.Remote().Unsent().Charges...)
}

func (r *openRequest) resume(woken bool) { r.note(r.wait.Resume(r.ctx, r.w.now-r.since, woken)) }

// answer delivers the result of the request's first charge.
func (r *openRequest) answer(outcome quota.ChargeOutcome) { r.answerCharge(0, outcome) }

func (r *openRequest) answerCharge(i int, outcome quota.ChargeOutcome) {
	m := quota.RemoteCharges{Results: []quota.ChargeResult{{ID: r.charges[i].ID, Outcome: outcome}}}
	r.w.e.Remote().Receive(m, func(k quota.Key) {
		if slices.Contains(r.wait.Keys, k) {
			r.resume(true)
		}
	})
}

// finish lets the request wait for as long as it wants.
func (r *openRequest) finish() enforce.Decision {
	for r.wait != nil {
		r.w.now += r.wait.Most
		r.resume(false)
	}
	return r.Decision
}

// payFor has the region decide the charge of another one.
func (w *remoteWorld) payFor(entries string, cost uint64, change ...func(*quota.RemoteCharge)) quota.ChargeResult {
	k := key(w.world, d(entries))
	_, limit := w.e.Adoption().Set.LimitOf(k)
	id := quota.ChargeID{Session: 1, Key: k, Cost: quota.Whole(cost)}
	c := quota.RemoteCharge{ID: id, Limit: limit.Capacity, Within: time.Second}
	for _, f := range change {
		f(&c)
	}
	w.e.Remote().Receive(quota.RemoteCharges{Charges: []quota.RemoteCharge{c}}, nil)
	w.e.Remote().Pay(w.t.Context())
	return w.e.Remote().Unsent().Results[0]
}

// takeBeside takes tokens as another agent of the region would, and returns the whole tokens that are left.
func (w *remoteWorld) takeBeside(entries string, cost quota.Tokens) int64 {
	k := key(w.world, d(entries))
	ask := bucket.Ask{Key: k, Cost: cost, Standing: w.e.Adoption().StandingAt(k, w.time(), w.wall())}
	_, verdicts := w.store.Take(w.time(), []bucket.Ask{ask})
	return verdicts[0].Level.Floor()
}

func (w *remoteWorld) wantLevel(entries string, want int64) {
	w.t.Helper()
	if have := w.takeBeside(entries, 0); have != want {
		w.t.Errorf("%s has %d tokens, want %d", entries, have, want)
	}
}

func (w *remoteWorld) wantCounted(want ...string) {
	w.t.Helper()
	if !slices.Equal(w.counted, want) {
		w.t.Errorf("have counted %q, want %q", w.counted, want)
	}
}
