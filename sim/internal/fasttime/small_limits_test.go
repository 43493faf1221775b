package fasttime

import (
	"context"
	"fmt"
	"testing"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// smallLimits has strict limits of which a region's standing share is a few requests.
const smallLimits = `
domain: api
descriptors:
  - {key: address, rate_limit: {unit: minute, requests_per_unit: 10}}
  - {key: wide, rate_limit: {unit: minute, requests_per_unit: 60}}
  - {key: hurried, rate_limit: {unit: minute, requests_per_unit: 10, quota: {on_cold_start: admit}}}
  - {key: hourly, rate_limit: {unit: hour, requests_per_unit: 12}}
  - {key: second, rate_limit: {unit: hour, requests_per_unit: 3}}
`

// everywhere runs a scenario with the leader in two places.
func everywhere(t *testing.T, play func(w *world)) {
	t.Helper()
	for _, g := range []geography{ledFromUS, ledFromEU} {
		t.Run(g.name, func(t *testing.T) { runFar(t, g, smallLimits, play) })
	}
}

// openPages lets new visitors of all regions open a page each, whose requests have some gap between them.
func (c *callers) openPages(rule string, requests int, gap time.Duration) {
	for i := range 30 {
		c.sendEvery(gap, requests, all[i%len(all)], descriptor(rule, fmt.Sprint(gap, "-", i)))
		time.Sleep(170 * ms)
	}
}

func TestAdmitOnColdStartAdmitsAtOnce(t *testing.T) {
	t.Parallel()
	everywhere(t, func(w *world) {
		for _, gap := range []time.Duration{0, 20 * ms, 60 * ms, 150 * ms} {
			c := &callers{w: w, patience: 500 * ms}
			c.openPages("hurried", 8, gap)
			c.wantNoneDenied(fmt.Sprint("requests ", gap, " apart"))
			if c.longest > 0 {
				w.t.Errorf("requests %v apart wait for up to %v", gap, c.longest)
			}
		}
	})
}

func TestAPageBelowAStrictLimitIsServed(t *testing.T) {
	t.Parallel()
	everywhere(t, func(w *world) {
		for _, page := range []struct {
			rule     string
			requests int
			gap      time.Duration
		}{
			{"address", 8, 0},
			{"address", 8, 25 * ms},
			{"address", 8, 100 * ms},
			{"address", 10, 10 * ms},
			{"wide", 30, 7 * ms},
		} {
			c := &callers{w: w, patience: time.Second}
			c.openPages(page.rule, page.requests, page.gap)
			c.wantDeniedBelow(1, fmt.Sprintf("%+v", page))
		}
	})
}

// The requests in eu draw the tokens of a key there, but a second limit keeps them from being spent.
func TestUnspentTokensFollowTheNextRequest(t *testing.T) {
	t.Parallel()
	everywhere(t, func(w *world) {
		first := &callers{w: w, patience: time.Second}
		last := &callers{w: w, patience: time.Second}
		for i := range 24 {
			last.open.Go(func() {
				first.sendEvery(time.Second, 10, "eu", descriptor("hourly", i), descriptor("second", i))
				time.Sleep(9*time.Second + time.Duration(i*i)*20*ms)
				last.send("ap", descriptor("hourly", i))
			})
			time.Sleep(130 * ms)
		}
		last.wantNoneDenied("in ap")
		first.open.Wait()
		if admitted := first.sent - first.denied; admitted != 3*24 {
			w.t.Errorf("eu has admitted %d requests, want 3 of each key", admitted)
		}
	})
}

func TestAVisitorWithinTheShareCostsOtherRegionsNothing(t *testing.T) {
	t.Parallel()
	runFar(t, ledFromUS, smallLimits, func(w *world) {
		const visitors = 20
		c := &callers{w: w, patience: time.Second}
		for i := range visitors {
			c.sendEvery(time.Duration(i%3)*500*ms, 2, "us", descriptor("address", i))
			time.Sleep(20 * ms)
		}
		c.wantNoneDenied("two requests")
		for range 10 {
			time.Sleep(time.Second)
			if n := w.status().GetAccounts(); n > 0 {
				w.t.Fatalf("the log has opened %d accounts", n)
			}
		}
		for i := range visitors {
			for _, name := range all {
				have := w.regions[name].redis.hasRecord(fmt.Sprint("api|address=", i))
				if want := name == "us"; have != want {
					w.t.Errorf("%s has a record of visitor %d: have %v, want %v", name, i, have, want)
				}
			}
		}
	})
}

// status returns the leader's status.
func (w *world) status() *quoratev1.NodeStatusResponse {
	w.t.Helper()
	call := func(ctx context.Context, c quoratev1.AdminClient) (*quoratev1.NodeStatusResponse, error) {
		return c.NodeStatus(ctx, &quoratev1.NodeStatusRequest{})
	}
	s, err := ask(w, w.leader(), call)
	if err != nil {
		w.t.Fatal(err)
	}
	return s
}
