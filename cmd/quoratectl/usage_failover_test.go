package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// awaitOutcome repeats a request until its outcome is want: "admitted", or a denial reason.
func (s shop) awaitOutcome(want, region, query string) {
	s.t.Helper()
	s.eventually(query+" in "+region, want, func() string {
		resp, err := http.Get(s.Region(region).URL + "/v1/check?domain=shop&" + query)
		if err != nil {
			return err.Error()
		}
		defer resp.Body.Close()
		if resp.StatusCode == http.StatusOK {
			return "admitted"
		}
		var denial struct{ Reason string }
		if err := json.NewDecoder(resp.Body).Decode(&denial); err != nil {
			return err.Error()
		}
		return denial.Reason
	})
}

func TestABudgetThroughTheLossAndReturnOfARegion(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	export := func() string {
		var u usageJSON
		s.read(&u, "usage", "--domain", "shop", "customer=acme")
		var absent []string
		for _, away := range u.Away {
			absent = append(absent, away.Region)
		}
		return fmt.Sprintf("used %v, absent %v", u.Budgets[0].Used, absent)
	}
	s.awaitOutcome("admitted", "eu", "customer=acme&hits=1")
	s.usage()
	s.Region("eu").Cut(true)
	s.awaitOutcome("admitted", "eu", "customer=acme&hits=20")
	s.awaitOutcome("region_unreachable", "us", "customer=acme&hits=9990")
	s.awaitOutcome("admitted", "us", "customer=bob&hits=9500")
	const verdict = "an unreachable region holds what is left (region_unreachable)"
	s.eventually("the dry run while eu holds all that bob has left", verdict, func() string {
		s.awaitOutcome("region_unreachable", "us", "customer=bob&hits=1") // the agent remembers that only briefly
		_, explained, _ := s.run("explain", "--domain", "shop", "customer=bob")
		if strings.Contains(explained, verdict) {
			return verdict
		}
		return explained
	})

	s.read(new(any), "regions", "rm", "eu", "--force")
	s.awaitOutcome("admitted", "eu", "customer=acme&hits=30")
	s.eventually("the export after the removal", "used 1, absent [eu]", export)

	s.Region("eu").Cut(false)
	s.read(new(any), "regions", "add", "eu")
	s.eventually("the export after the return", "used 51, absent []", export)
}

func TestDrainRecallsTheAllowancesOfBudgets(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	s.awaitOutcome("admitted", "eu", "customer=acme&hits=2000")
	s.read(new(any), "regions", "drain", "eu")
	s.Region("eu").Cut(true)
	s.awaitOutcome("admitted", "us", "customer=acme&hits=8000")
}

func TestADrainedRegionReturnsWithItsWeight(t *testing.T) {
	t.Parallel()
	s := startShop(t)
	s.expectOutput("regions add eu --weight 2", cli.OK, "weight 1 → 2")
	s.expectOutput("regions drain eu", cli.OK, "drained")
	s.expectOutput("regions add eu", cli.OK, "added again, with weight 2")
}
