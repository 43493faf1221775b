package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

func TestEraseWarnsOfARunningPeriodWithUsage(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	s.check("us", "plan=paid&user=ann&hits=40", http.StatusOK)
	s.check("eu", "customer=bob&hits=7", http.StatusOK)

	const warning = "warning: a running period has usage: user=ann (plan) 40. To invoice it, close the period"
	s.expect(cli.OK, "customers erase user=ann --dry-run", warning)
	s.expect(cli.No, "customers erase user=ann", warning)

	s.expect(cli.OK, "customers renew user=ann --id last", "a new period has begun")
	said := s.expectOutput("customers erase --domain shop user=ann --dry-run", cli.OK, "closed periods 1")
	if strings.Contains(said, "warning") {
		t.Errorf("the period is closed, but the preview says:\n%s", said)
	}

	s.expect(cli.OK, "customers erase customer=bob --yes", "had usage, which is in no later export: customer=bob 7\n")
}
