package regional

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/coordinator/core/budget"
	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

// A reservation of an estimate is settled at what it has cost; the level tells.
func TestReservationsAreSettled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := alone(t)
		l := limiter(t, a, "model", "1")
		k, err := NewKeyed(a, "shop", func(to []Entry, user string) []Entry { return append(to, Entry{Key: "model", Value: user}) })
		if err != nil {
			t.Fatal(err)
		}
		reserve := map[string]func(n int) (Reservation, error){
			"Limiter": func(n int) (Reservation, error) { return l.ReserveN(t.Context(), n) },
			"Keyed":   func(n int) (Reservation, error) { return k.ReserveN(t.Context(), "1", n) },
		}
		for name, reserve := range reserve {
			time.Sleep(time.Minute) // full, and out of debt
			for _, step := range []struct {
				reason           string
				estimate, actual int
				remaining        uint32
				uncharged        quota.Tokens
			}{
				{"less", 10, 4, 16, 0},
				{"as estimated", 5, 5, 11, 0},
				{"all of it back", 11, 0, 11, 0},
				{"more, into debt", 6, 14, 0, 0}, // -3
			} {
				r, err := reserve(step.estimate)
				if err != nil || !r.OK() {
					t.Fatalf("%s, %s: have %+v, %v", name, step.reason, r, err)
				}
				d, err := r.Settle(t.Context(), step.actual)
				if err != nil || d.Over || d.Statuses[0].Remaining != step.remaining || d.Statuses[0].Uncharged != step.uncharged {
					t.Errorf("%s, %s: have %+v, %v", name, step.reason, d, err)
				}
				if _, err := r.Settle(t.Context(), step.actual); !errors.Is(err, ErrArgument) {
					t.Errorf("%s, %s: settled twice: have %v", name, step.reason, err)
				}
			}
			denied, err := reserve(1)
			if err != nil || denied.OK() || denied.Delay() <= 300*time.Millisecond {
				t.Errorf("%s in debt: have %+v, delay %v, %v", name, denied, denied.Delay(), err)
			}
			if _, err := denied.Settle(t.Context(), 1); !errors.Is(err, ErrArgument) {
				t.Errorf("%s: settling what was denied: have %v", name, err)
			}
		}
		for name, settle := range map[string]func(ctx context.Context, estimate, actual int) (Decision, error){
			"Limiter": l.Settle,
			"Keyed": func(ctx context.Context, estimate, actual int) (Decision, error) {
				return k.Settle(ctx, "1", estimate, actual)
			},
		} {
			time.Sleep(time.Minute)
			d, err := settle(t.Context(), 10, 45)
			if err != nil || d.Statuses[0].Uncharged != 5*quota.Token {
				t.Errorf("%s: have %+v, %v", name, d, err)
			}
			for _, wrong := range [][2]int{{-1, 1}, {1, -1}} {
				if _, err := settle(t.Context(), wrong[0], wrong[1]); !errors.Is(err, ErrArgument) {
					t.Errorf("%s of %v: have %v", name, wrong, err)
				}
			}
		}
		if r, err := l.ReserveN(t.Context(), 1); err != nil || r.OK() {
			t.Errorf("have %+v, %v", r, err)
		}
		if _, err := (Reservation{}).Settle(t.Context(), 1); !errors.Is(err, ErrArgument) {
			t.Errorf("nothing was reserved: have %v", err)
		}
	})
}

// Work that was cancelled gives its tokens back, with the context that has just ended.
func TestACancelledReservationIsGivenBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		r, err := limiter(t, alone(t), "model", "1").ReserveN(ctx, 10)
		if err != nil || !r.OK() {
			t.Fatalf("have %+v, %v", r, err)
		}
		cancel()
		if d, err := r.Settle(ctx, 0); err != nil || d.Statuses[0].Remaining != 20 {
			t.Errorf("have %+v, %v", d, err)
		}
	})
}

// A shadow rule admits what it does not charge. So there is nothing to give back.
func TestWhatWasNeverChargedIsNotGivenBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, err := storeWithRules("here", `domain: shop
descriptors:
- {key: model, shadow_mode: true, rate_limit: {unit: day, requests_per_unit: 20, quota: {standing_share: 1}}}
`)
		if err != nil {
			t.Fatal(err)
		}
		l := limiter(t, aloneOn(t, store), "model", "1")
		if d, err := l.AllowN(t.Context(), 15); err != nil || d.Over {
			t.Fatalf("have %+v, %v", d, err)
		}
		r, err := l.ReserveN(t.Context(), 10) // 5 are left
		if err != nil || !r.OK() || !r.Decision().Statuses[0].Shadowed {
			t.Fatalf("have %+v, %v", r, err)
		}
		if _, err := r.Settle(t.Context(), 0); err != nil {
			t.Error(err)
		}
		if d, err := l.AllowN(t.Context(), 0); err != nil || d.Statuses[0].Remaining != 5 {
			t.Errorf("have %+v, %v", d, err)
		}
	})
}

// A Redis that does not answer may not have taken a refund, so the answer must not say that it has.
func TestNothingIsGivenBackWithoutTheStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, err := storeWithRules("here", ownDoc)
		if err != nil {
			t.Fatal(err)
		}
		a := aloneOn(t, store)
		a.cfg.ClientToken = "secret"
		r, err := limiter(t, a, "model", "1").ReserveN(t.Context(), 10)
		if err != nil || !r.OK() {
			t.Fatalf("have %+v, %v", r, err)
		}
		store.Stop(true)
		if d, err := r.Settle(t.Context(), 4); err != nil || d.Statuses[0].Uncharged != 6*quota.Token {
			t.Errorf("have %+v, %v", d, err)
		}
		req, w := httptest.NewRequest(http.MethodPost, "/v1/settle?domain=shop&model=1&estimate=10&actual=4", nil), httptest.NewRecorder()
		req.Header.Set("Authorization", "Bearer secret")
		if a.http.Handler.ServeHTTP(w, req); w.Code != 200 || !strings.Contains(w.Body.String(), `"refunded":0,"uncharged":0`) || !strings.Contains(w.Body.String(), `"store_degraded"`) {
			t.Errorf("have %d %s", w.Code, w.Body)
		}
	})
}

const billedPlan = `{domain: api, descriptors: [{key: user, rate_limits: [
  {name: plan, unit: year, requests_per_unit: 100000, quota: {algorithm: fixed_window, enforcement: local_first%s}},
  {name: billed, unit: year, quota: {meter: true, counts: final}}]}]}`

func TestEveryWayToSettleBillsTheFinalCost(t *testing.T) {
	t.Parallel()
	t.Run("denies", func(t *testing.T) { settleInEveryWay(t, fmt.Sprintf(billedPlan, "")) })
	t.Run("overage", func(t *testing.T) { settleInEveryWay(t, fmt.Sprintf(billedPlan, ", overage: true")) })
}

func settleInEveryWay(t *testing.T, plan string) {
	t.Parallel()
	c := startSettlingCluster(t, quota.NewestVersion)
	c.edit(t, ledger.SetRules{Sources: []quota.Source{{Name: "api.yaml", Text: plan}}})
	a := c.startAgent()
	const who = `{"domain": "api", "descriptors": [{"user": "ann"}], `
	check := func(reserve bool) (r reply) {
		eventually(t, "the check is admitted", func() bool {
			r = postJSON(t, a.Agent, "/v1/check", who+fmt.Sprintf(`"hits": 500, "reserve": %t}`, reserve))
			return r.Status == http.StatusOK
		})
		return r
	}
	await := func(billed, unsettled uint64) {
		t.Helper()
		eventually(t, fmt.Sprint(billed, " are billed"), func() (ok bool) {
			c.books(t, func(b *budget.Books) {
				u := b.Usage(ann + "#plan")
				ok = b.Usage(ann+"#billed").Used == quota.Whole(billed) &&
					u.Used == quota.Whole(billed) && u.Held == quota.Whole(unsettled)
			})
			return ok
		})
	}

	asEstimated := settleBody(check(true).Reservation, 500)
	postJSON(t, a.Agent, "/v1/settle", asEstimated)
	postJSON(t, a.Agent, "/v1/settle", asEstimated)
	check(true)
	postJSON(t, a.Agent, "/v1/settle", who+`"estimate": 500, "actual": 1, "reserved": true}`)
	check(false)
	postJSON(t, a.Agent, "/v1/settle", who+`"estimate": 500, "actual": 2}`)
	limiter, err := a.Limiter("api", rules.Entry{Key: "user", Value: "ann"})
	c.must(err)
	inProcess, err := limiter.ReserveN(t.Context(), 500)
	c.must(err)
	_, err = inProcess.Settle(t.Context(), 4)
	c.must(err)
	check(true) // never settled
	handedOver := check(true)
	await(507, 1000)

	c.must(c.redis.Kill())
	postJSON(t, a.Agent, "/v1/settle", settleBody(handedOver.Reservation, 8))
	a.stop(t)
	c.must(c.redis.Restart(false))
	c.startAgent()
	await(515, 500)
}
