package regional

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/ledger"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestAHandoverOfVersion10WaitsForTheStopAndSettlesAfterTheUpgrade(t *testing.T) {
	t.Parallel()
	c := startSettlingCluster(t, quota.FleetVersion)
	a := c.startAgent()
	reservation := c.reserve(a, "secret-old")
	c.must(c.redis.Kill())
	postJSON(t, a.Agent, "/v1/settle", settleBody(reservation, 100))
	time.Sleep(2 * time.Second) // a copy would be due after one
	if c.stores("secret-old") {
		t.Error("an early copy has leaked the secret")
	}
	a.stop(t)
	if !c.stores("secret-old") {
		t.Error("the handover is not in the form that agents of 0.7.0 read")
	}
	c.edit(t, ledger.Upgrade{Version: quota.NewestVersion})
	c.must(c.redis.Restart(false))
	c.startAgent()
	c.awaitUsed("secret-old", 100)
}
