package main

import (
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/deployments/quoratetest"
)

const shadowRules = `
domain: shop
enforcement: local_first
descriptors:
- {key: closed, rate_limit: {unit: hour, requests_per_unit: 0}}
- {key: user, rate_limit: {unit: month, requests_per_unit: 10, quota: {algorithm: fixed_window}}}
`

func startShadowShop(t *testing.T) shop {
	t.Helper()
	t.Parallel()
	regions := []quoratetest.RegionConfig{{Name: "ap"}, {Name: "eu"}, {Name: "us"}}
	c, err := quoratetest.Start(t.Context(), quoratetest.Config{Rules: shadowRules, Regions: regions})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return shop{c, t}
}

// awaitShadowIn waits until exactly these regions admit a request under a limit of 0.
func (s shop) awaitShadowIn(want string) {
	s.t.Helper()
	s.eventually("the regions in shadow mode", want, func() string {
		var admitting []string
		for _, region := range []string{"ap", "eu", "us"} {
			if strings.HasPrefix(s.get(s.Region(region).URL+"/v1/check?domain=shop&closed=x"), "200") {
				admitting = append(admitting, region)
			}
		}
		return strings.Join(admitting, " ")
	})
}

func TestADomainGoesLiveRegionByRegion(t *testing.T) {
	s := startShadowShop(t)
	s.expectOutput("shadow", 0, "shadow mode is off")
	s.expectOutput("shadow on --domain shop --reason rollout", 0, "shop: shadow mode is on in all regions")
	s.awaitShadowIn("ap eu us")
	s.expectOutput("shadow", 0, "shop    all", "rollout")
	s.expectOutput("blocks -o json", 0, `"blocks": []`)
	s.expectOutput("explain --domain shop closed=x", 0,
		"but shadow mode is on", "Shadow mode is on for shop in all regions")
	if _, out, _ := s.run("doctor"); !strings.Contains(out, "the limits of shop deny nobody in all regions") {
		t.Errorf("doctor says:\n%s", out)
	}

	s.expectOutput("shadow off --domain shop --region eu", 0, "off in eu, and still on in ap, in us")
	s.awaitShadowIn("ap us")
	s.expectOutput("shadow --region us", 0, "rollout")
	s.expectOutput("shadow --region eu", 0, "shadow mode is off")

	// The end of an emergency stop does not make the other regions go live.
	s.expectOutput("shadow on --domain shop --for 1s", 0, "in all regions until", "in ap, in us")
	s.await("its end", func() bool { return !strings.Contains(s.expectOutput("shadow", 0), "all") })
	s.awaitShadowIn("ap us")

	s.expectOutput("shadow off --domain shop", 0, "shop: shadow mode is off in all regions")
	s.awaitShadowIn("")
}

func TestRegionsThatGoLiveAtOnceAllStayLive(t *testing.T) {
	s := startShadowShop(t)
	s.expectOutput("shadow on --domain shop", 0)
	var commands sync.WaitGroup
	for _, region := range []string{"ap", "eu"} {
		commands.Go(func() { s.run("shadow", "off", "--domain", "shop", "--region", region) })
	}
	commands.Wait()
	s.awaitShadowIn("us")
}

func TestInShadowModeBlocksDenyAndBudgetsBill(t *testing.T) {
	s := startShadowShop(t)
	s.expectOutput("shadow on --domain shop", 0)
	s.expectOutput("block --domain shop user=mal", 0, "user=mal: blocked")
	s.awaitShadowIn("ap eu us")
	s.await("the block", func() bool { return s.blocked(s.Region("eu").Agent, "user", "mal") })
	for i := range 25 {
		if have := s.get(s.Region("eu").URL + "/v1/check?domain=shop&user=ann"); !strings.HasPrefix(have, "200") {
			t.Fatalf("request %d: have %s", i, have)
		}
	}
	s.await("the usage", func() bool {
		return strings.Contains(s.expectOutput("usage --domain shop user=ann -o json", 0), `"used": 25,`)
	})
}

func TestAMistakeInTheShadowCommandIsRefused(t *testing.T) {
	s := startShadowShop(t)
	s.expectOutput("shadow on --domain shpo", 2, "no document defines the domain", "`shop`")
	s.expectOutput("shadow off --domain shpo", 2, "no document defines the domain")
	s.expectOutput("shadow on --domain shop --region ue", 2, `no region "ue", only ap, eu, us`)
	s.expectOutput("shadow on --domain shop --region=", 2, "--region is empty")
	s.expectOutput("shadow on", 2, "expected on or off, and --domain")
	s.expectOutput("shadow enable --domain shop", 2, "expected on or off")
	s.expectOutput("shadow --domain shop --for 1h", 2, "expected on or off")
	s.expectOutput("shadow off --domain shop --for 1h", 2, "--for applies only to on")
	s.expectOutput("shadow on --domain shop --for 0s", 2, "at least one second")
	s.expectOutput("shadow -o json", 0, `"switches": []`)
}
