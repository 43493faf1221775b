package main

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/quota"
)

func TestDoctorTellsALimitForANetworkFromOneThatWorks(t *testing.T) {
	t.Parallel()
	s := startShopWithDocuments(t, quota.Source{Name: "shop", Text: customRateRules})
	s.expect(cli.OK, "limits set --for 1h ip=203.0.113.7 1/minute", "1 per minute")
	s.expect(cli.OK, "limits set --for 1h ip=203.0.113.0/24 1/minute", "1 per minute")
	_, out, _ := s.run("doctor")
	isWarning := strings.Contains(strings.Join(strings.Fields(out), " "), "limits warning requests are unlikely")
	if !isWarning || !strings.Contains(out, "shop, ip=203.0.113.0/24: ") || strings.Contains(out, "203.0.113.7") {
		t.Errorf("have\n%s", out)
	}
}
