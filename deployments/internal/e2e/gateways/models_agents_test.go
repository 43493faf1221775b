//go:build gateways

package gateways

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	configv3 "github.com/envoyproxy/go-control-plane/ratelimit/config/ratelimit/v3"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/rulefiles"
	"github.com/quorate/quorate/coordinator/xds"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// A team has 10,000 tokens an hour, and each answer costs 3000. So 4 answers pass. Envoy sends its calls to two agents in
// turn: one gets all calls before the answers, the other all charges.
func TestGatewayEnvoyLimitsModelsWithTwoAgents(t *testing.T) {
	text, err := os.ReadFile("rules/models.yaml")
	if err != nil {
		t.Fatal(err)
	}
	sampleRules := strings.NewReplacer("unit: minute", "unit: hour", "requests_per_unit: 100000", "requests_per_unit: 10000").Replace(string(text))
	aiGateway := xdstest.New(t, nil)
	aiGateway.Set(xds.DefaultNode, xdstest.Listener("models", &configv3.RateLimitDescriptor{
		Key: "team", QuotaMode: true, RateLimit: &configv3.RateLimitPolicy{Unit: configv3.RateLimitUnit_HOUR, RequestsPerUnit: 10_000},
	}))
	oneHitBefore := []string{"hits_addend: {number: 0}", ""}
	for name, c := range map[string]struct {
		rules coordinator.RuleSource
		edit  []string
	}{
		"the samples":                         {folderWith(t, sampleRules), nil},
		"looks, and a rule that says nothing": {folderWith(t, strings.Replace(sampleRules, "costs: after", "", 1)), nil},
		"1 hit before, and the sample's rule": {folderWith(t, sampleRules), oneHitBefore},
		"Envoy AI Gateway":                    {xds.New(xds.Server{Address: aiGateway.Address, Node: xds.DefaultNode}), oneHitBefore},
	} {
		t.Run(name, func(t *testing.T) {
			agents := startAgents(t, c.rules, 2, net.Listen)
			const first = "socket_address: {address: 127.0.0.1, port_value: 8081}"
			envoy := samples[0]
			envoy.files = []string{"envoy/models.yaml"}
			envoy.edit = append([]string{
				"timeout: 1s", "timeout: 30s",
				first, first + "\n              - endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: " + portOf(t, agents[1].grpc) + "}}}",
			}, c.edit...)
			url := envoy.start(t, agents[0].http, agents[0].grpc, application(t, func(w http.ResponseWriter, _ *http.Request) {
				fmt.Fprint(w, `{"usage": {"total_tokens": 3000}}`)
			}))
			passed := 0
			for range 200 {
				if status, _ := callModel(t, url, "a", "POST /v1/responses", "{}"); status == http.StatusOK {
					passed++
					time.Sleep(50 * time.Millisecond) // Envoy charges after the answer, and tells nobody when it is done
				}
			}
			if t.Logf("%d of 200 answers have passed", passed); passed < 4 || passed > 6 {
				t.Error("want 4, and 2 more at most if charges are late")
			}
		})
	}
}

func folderWith(t *testing.T, rules string) coordinator.RuleSource {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "rules.yaml"), []byte(rules), 0o600); err != nil {
		t.Fatal(err)
	}
	return rulefiles.Dir{Path: dir}
}

// runningAgent is an agent with its addresses.
type runningAgent struct {
	*regional.Agent
	http, grpc string
}

type listenFunc = func(network, address string) (net.Listener, error)

// startAgents runs a coordinator, and a region with a Redis and so many agents.
func startAgents(t *testing.T, rules coordinator.RuleSource, count int, listen listenFunc) (agents []runningAgent) {
	t.Helper()
	raft, grpc := "127.0.0.1:"+harness.FreePort(t), "127.0.0.1:"+harness.FreePort(t)
	node, err := coordinator.New(coordinator.Config{
		Node: "n1", DataDir: t.TempDir(), InitialCluster: "n1=" + raft, RaftAddr: raft, GRPCAddr: grpc, Regions: map[string]int64{"us": 1}, Rules: rules,
		RaftTimeouts: coordinator.RaftTimeouts{Heartbeat: 100 * time.Millisecond, Stall: time.Minute},
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- node.Run(ctx) }()
	t.Cleanup(func() {
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	redis := redistest.Run(t)
	for i := range count {
		name := fmt.Sprint("us-", i+1)
		agent, err := regional.Start(regional.Config{
			Region: "us", Agent: name, Coordinators: []string{grpc}, Redis: redis.URL(), RedisTimeout: time.Minute,
			GRPCAddr: "127.0.0.1:" + harness.FreePort(t), HTTPAddr: "127.0.0.1:" + harness.FreePort(t), Listen: listen,
		})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := agent.Close(); err != nil {
				t.Error(err)
			}
		})
		harness.Await(t, name+" is ready", func() error {
			if missing := agent.NotReady(); len(missing) > 0 {
				return errors.New(strings.Join(missing, "; "))
			}
			return nil
		})
		grpcAddr, httpAddr, _ := agent.Addrs()
		agents = append(agents, runningAgent{agent, httpAddr, grpcAddr})
	}
	return agents
}
