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
	s.expect(cli.OK, "customers erase user=ann --yes", "erased: accounts")
}

func TestEraseNeedsForceToDestroyMoney(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	s.check("eu", "customer=bob&hits=7", http.StatusOK)
	s.expect(cli.OK, "customers top-up customer=cat 500 --id order", "500")

	for who, has := range map[string]string{"customer=bob": "usage in a running period", "customer=cat": "a balance"} {
		why := "the customer has " + has + ", which would be lost"
		s.expect(cli.No, "customers erase --yes "+who, "nothing was erased: "+why)
		s.expect(cli.OK, "customers erase --dry-run "+who, "the erasure will be refused: "+why)
		s.expect(cli.OK, "customers erase --yes --force "+who, "erased: accounts 1")
	}
}

func TestEraseNeedsForceForMoneyBelowTheNamedKeys(t *testing.T) {
	t.Parallel()
	s := startShopWith(t, `domain: shop
descriptors:
- key: org
  descriptors:
  - {key: project, rate_limit: {quota: {prepaid: true}}}
  - {key: seat, rate_limit: {unit: year, requests_per_unit: 100}}
  - key: model
    rate_limits: [{name: rate, unit: second, requests_per_unit: 100}, {name: used, unit: year, quota: {meter: true}}]
`)
	s.expect(cli.OK, "customers top-up org=funded project=web 500 --id order", "500")
	s.check("eu", "org=busy&seat=ann&hits=7", http.StatusOK)
	s.expect(cli.OK, "customers erase --dry-run org=busy", "org=busy, seat=ann 7")

	s.expect(cli.No, "customers erase --yes org=funded", "the customer has a balance")
	s.expect(cli.No, "customers erase --yes project=web", "the customer has a balance")
	s.expect(cli.No, "customers erase --yes org=busy", "the customer has usage in a running period")

	s.check("eu", "org=metered&model=large&hits=1", http.StatusOK)
	s.expect(cli.OK, "customers erase --dry-run org=metered", "org=metered, model=large (used) 1")
	s.expect(cli.OK, "customers erase --yes org=metered", "erased: accounts 1")
}
