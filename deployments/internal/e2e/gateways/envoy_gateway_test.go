//go:build gateways

package gateways

import (
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	configv3 "github.com/envoyproxy/go-control-plane/ratelimit/config/ratelimit/v3"
	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/xds"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// sharedPolicy is the BackendTrafficPolicy of the guide. A test can change its limit at any time.
type sharedPolicy struct {
	domain  string
	perHour atomic.Uint32
}

func (g *twoClusters) policy(t *testing.T) *sharedPolicy {
	t.Helper()
	var resource struct {
		Metadata struct{ Name, Namespace string }
		Spec     struct {
			RateLimit struct {
				Global struct {
					Rules []struct {
						Shared bool
						Limit  struct {
							Requests uint32
							Unit     string
						}
					}
				}
			} `yaml:"rateLimit"`
		}
	}
	harness.Must(t, yaml.Unmarshal([]byte(harness.Read(t, filepath.Join(g.dir, "policy.yaml"))), &resource))
	rule := resource.Spec.RateLimit.Global.Rules[0]
	if !rule.Shared || rule.Limit.Unit != "Hour" {
		t.Fatalf("the test translates only a shared rule by the hour, and the guide has %+v", rule)
	}
	p := &sharedPolicy{domain: resource.Metadata.Namespace + "/" + resource.Metadata.Name}
	p.perHour.Store(rule.Limit.Requests)
	return p
}

// perKey returns the descriptor that Envoy Gateway makes of a rule with a Distinct header.
func perKey(name string, requests uint32, unit configv3.RateLimitUnit) *configv3.RateLimitDescriptor {
	return &configv3.RateLimitDescriptor{Key: name, Value: name, Descriptors: []*configv3.RateLimitDescriptor{
		{Key: "rule-0-match-0", RateLimit: &configv3.RateLimitPolicy{RequestsPerUnit: requests, Unit: unit}},
	}}
}

// publish sends five snapshots a second until the test ends, like an Envoy Gateway during a rollout of a backend.
// They have the shared policy, and 5 a day on the cluster's own route.
func (c *kubeCluster) publish(t *testing.T, p *sharedPolicy) {
	t.Helper()
	var publishing sync.WaitGroup
	t.Cleanup(publishing.Wait)
	publishing.Go(func() {
		for ; t.Context().Err() == nil; time.Sleep(200 * time.Millisecond) {
			c.gateway.Set(xds.DefaultNode,
				xdstest.Listener(p.domain, perKey(p.domain+"/rule/0", p.perHour.Load(), configv3.RateLimitUnit_HOUR)),
				xdstest.Listener(listenerDomain, perKey(c.ownRoute(), 5, configv3.RateLimitUnit_DAY)))
		}
	})
}

// send sends a request through Envoy, which must admit or deny it.
func (c *kubeCluster) send(t *testing.T, path, apiKey string) harness.Response {
	t.Helper()
	resp := harness.Get(t, c.url+path, "X-Api-Key", apiKey)
	if resp.Status != http.StatusOK && resp.Status != http.StatusTooManyRequests {
		t.Fatalf("%s in %s: have %d", path, c.name, resp.Status)
	}
	return resp
}

// admits returns how many of some requests are admitted.
func (c *kubeCluster) admits(t *testing.T, requests int, path, apiKey string) (admitted int) {
	t.Helper()
	for range requests {
		if c.send(t, path, apiKey).Status == http.StatusOK {
			admitted++
		}
	}
	return admitted
}

// awaitLimit waits until Envoy's header has a limit for a path.
func (c *kubeCluster) awaitLimit(t *testing.T, path string, want int) {
	t.Helper()
	harness.Await(t, fmt.Sprintf("%s in %s has the limit %d", path, c.name, want), func() error {
		header := c.send(t, path, "probe").Header.Get("X-RateLimit-Limit")
		if have, _, _ := strings.Cut(header, ","); have != strconv.Itoa(want) {
			return fmt.Errorf("have %q", header)
		}
		return nil
	})
}

func TestGatewayEnvoyGatewayInTwoClusters(t *testing.T) {
	t.Parallel()
	g := followGuide(t)
	policy := g.policy(t)
	both := []*kubeCluster{g.us, g.eu}
	for _, c := range both {
		c.publish(t, policy)
	}
	g.startCoordinators(t)
	g.startAgent(t, g.us, 2*time.Millisecond)
	g.startAgent(t, g.eu, 160*time.Millisecond)
	for _, c := range both {
		c.startEnvoy(t, policy.domain)
		harness.AwaitReady(t, c.agent.URL())
	}

	g.checkLimitIsGlobal(t)
	g.checkConsole(t)
	for _, c := range both {
		c.checkOwnRoute(t)
	}
	g.checkSecrets(t)

	began := time.Now()
	policy.perHour.Store(10)
	for _, c := range both {
		c.awaitLimit(t, "/api", 10)
	}
	t.Logf("an edited policy was in effect in both clusters after %v", time.Since(began))

	g.eu.checkDrain(t)
}

const acmesKey = "key-of-acme"

// checkLimitIsGlobal spends 60 of 100 in us, and waits until eu knows.
func (g *twoClusters) checkLimitIsGlobal(t *testing.T) {
	t.Helper()
	if have := g.us.admits(t, 60, "/api", acmesKey); have != 60 {
		t.Fatalf("us admits %d of the first 60 requests", have)
	}
	spentInEU := 0
	harness.Await(t, "eu counts the requests of us", func() error {
		time.Sleep(500 * time.Millisecond)
		resp := g.eu.send(t, "/api", acmesKey)
		if resp.Status == http.StatusOK {
			spentInEU++
		}
		header := resp.Header.Get("X-RateLimit-Remaining")
		left, err := strconv.Atoi(header)
		const refill = 10 // in six minutes
		if err != nil || spentInEU+left > 40+refill {
			return fmt.Errorf("eu has admitted %d, and has %q left", spentInEU, header)
		}
		return nil
	})
}

// checkConsole compares the output that the guide shows, and runs doctor.
func (g *twoClusters) checkConsole(t *testing.T) {
	t.Helper()
	for _, b := range g.blocks {
		if b.Language != "console" {
			continue
		}
		for _, shown := range b.Commands(t) {
			harness.Await(t, shown.Command+" prints what the guide shows", func() error {
				have, err := g.shell(t, ". functions.sh; "+shown.Command)
				if err == nil && !shown.Matches(have) {
					err = fmt.Errorf("have\n%s", have)
				}
				return err
			})
		}
	}
	harness.Await(t, "doctor finds nothing wrong", func() error {
		_, err := g.shell(t, ". functions.sh; k eu exec c-eu-0 -- quoratectl doctor")
		return err
	})
}

// checkOwnRoute checks a route that only this cluster has, where a plan from metadata replaces a default of 5 a day.
func (c *kubeCluster) checkOwnRoute(t *testing.T) {
	t.Helper()
	c.awaitLimit(t, "/own", 5)
	began := time.Now()
	free := c.admits(t, 25, "/own", "free")
	paying := c.admits(t, 25, "/own", "paying")
	if began.UTC().Day() != time.Now().UTC().Day() {
		return // the default has reset
	}
	refill := int(time.Since(began) / (time.Hour / 20))
	if free != 5 || paying < 20 || paying > 20+refill {
		t.Errorf("%s: 5 a day admits %d, and a plan of 20 an hour %d", c.name, free, paying)
	}
}

// checkSecrets checks that the coordinators know no API key, and tell nothing to a caller without a certificate.
func (g *twoClusters) checkSecrets(t *testing.T) {
	t.Helper()
	const inPod = ". functions.sh; k us exec c-us-0 -- "
	top, err := g.shell(t, inPod+"quoratectl top -o json")
	harness.Must(t, err)
	if !strings.Contains(top, "rule-0-match-0") || strings.Contains(top, acmesKey) {
		t.Errorf("want digests instead of API keys in %s", top)
	}
	const anonymous = "env -u QUORATE_TLS_CERT -u QUORATE_TLS_KEY -u QUORATE_TLS_CA quoratectl top --timeout 2s"
	if out, err := g.shell(t, inPod+anonymous); err == nil || !strings.Contains(err.Error(), "--tls-cert") {
		t.Errorf("without a certificate, have %s and the error %v", out, err)
	}
}

// checkDrain stops the agent, which must keep running until Kubernetes would send it no more requests.
func (c *kubeCluster) checkDrain(t *testing.T) {
	t.Helper()
	began := time.Now()
	c.agent.Stop(t)
	if took := time.Since(began); took < 5*time.Second {
		t.Errorf("the agent has stopped after %v", took)
	}
}
