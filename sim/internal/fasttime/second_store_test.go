package fasttime

import (
	"strings"
	"testing"
	"time"
)

// addAgentWithSecondStore starts an agent in eu whose store has had the region's session and rules, and has lost the
// session to the store of a new agent. Both stores stay writable.
func (w *world) addAgentWithSecondStore() (second, first *agent) {
	eu := w.regions["eu"]
	old := eu.redis
	w.leave(eu.agents[0])
	eu.redis = newRedis()
	first = w.addAgent("eu")
	w.within(30*time.Second, "the new store has the session", w.connected)
	eu.redis = old
	return w.addAgent("eu"), first
}

func TestASecondStoreExceedsALimitByAConstant(t *testing.T) {
	t.Parallel()
	for _, algorithm := range []string{"token_bucket", "fixed_window", "sliding_window_log"} {
		doc := `{domain: api, descriptors: [{key: service, rate_limit: {unit: minute, requests_per_unit: 120, ` +
			`quota: {algorithm: ` + algorithm + `}}}]}`
		run(t, doc, func(w *world) {
			second, first := w.addAgentWithSecondStore()
			w.load("eu", 6)
			w.load("us", 3)
			time.Sleep(35 * time.Second)
			if why := second.NotReady(); len(why) > 0 {
				t.Errorf("%s: the agent is unready while a session could still expire: %v", algorithm, why)
			}
			time.Sleep(10 * time.Second)
			if why := strings.Join(second.NotReady(), "; "); !strings.Contains(why, "use another Redis") {
				t.Errorf("%s: the agent of the second store is not ready because of %q", algorithm, why)
			}
			if why := first.NotReady(); len(why) > 0 {
				t.Errorf("%s: the agent with the session is not ready: %v", algorithm, why)
			}

			// Requests still reach the unready agent.
			time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(2 * time.Minute)))
			from := now()
			time.Sleep(2 * time.Minute)
			if have := 60 * (w.rate("eu", from, now()) + w.rate("us", from, now())); have < 100 || have > 122 {
				t.Errorf("%s: the regions admit %.0f a minute under a limit of 120", algorithm, have)
			}

			w.killAgent(first)
			w.within(30*time.Second, "the second store has the session", w.connected)
		})
	}
}
