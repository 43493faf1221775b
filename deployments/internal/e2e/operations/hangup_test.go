package operations

import (
	"errors"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

func TestSIGHUPEndsNoServer(t *testing.T) {
	t.Parallel()
	const rules = `{domain: shop, descriptors: [{key: user, rate_limit: {unlimited: true}}]}`
	d := harness.Start(t, rules, harness.PatientRedis)

	for _, server := range []*harness.Process{d.Coordinators[0].Process, d.US.Process} {
		server.Signal(t, syscall.SIGHUP)
		harness.Await(t, "the signal is logged", func() error {
			if log := server.Log(t); !strings.Contains(log, "certificates are reread without a signal") {
				return errors.New(log)
			}
			return nil
		})
	}
	d.Ctl(t, "regions", "ls")
	if have := d.US.Check(t, "domain=shop&user=ann"); have.Status != http.StatusOK {
		t.Errorf("have %d, want 200", have.Status)
	}
}
