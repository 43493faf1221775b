package regional

import (
	"net/http"
	"testing"

	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// Under redis_durable a server that has lost writes keeps its incarnation, so only its run id gives it away.
func TestMarksAreRestoredUnderRedisDurable(t *testing.T) {
	t.Parallel()
	redis := redistest.Run(t)
	a := openPatiently(t, Config{
		Region: "eu", Coordinators: []string{settlingLeader(t)}, Redis: redis.URL(), RedisDurable: true,
		RedisTimeout: patience, ClientToken: settlersToken,
	})
	var r reply
	eventually(t, "a reservation", func() bool {
		r = postJSON(t, a, "/v1/check", checkBody("budget", 100))
		return r.Status == http.StatusOK
	})
	if err := redis.Save(); err != nil {
		t.Fatal(err)
	}
	body := settleBody(r.Reservation, 60)
	if first := postJSON(t, a, "/v1/settle", body); first.Outcome != "settled" {
		t.Fatalf("have %+v", first)
	}
	if err := redis.Restart(true); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the agent has restored its mark", func() bool {
		keys, err := redis.Do("EVAL", "return #redis.call('KEYS', '*settled:*')", "0")
		return err == nil && keys == "1" && !a.settler.Busy()
	})
	if again := postJSON(t, a, "/v1/settle", body); again.Outcome != "repeated" {
		t.Errorf("have %+v", again)
	}
}
