package samples

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	commonv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/common/ratelimit/v3"
	ratelimitv3 "github.com/envoyproxy/go-control-plane/envoy/service/ratelimit/v3"
	"go.yaml.in/yaml/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/quorate/quorate/coordinator/identity/identitytest"
	"github.com/quorate/quorate/coordinator/xds/xdstest"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// at decodes what a YAML document has at a path of keys.
func at[T any](t *testing.T, doc *yaml.Node, path string) (value T) {
	t.Helper()
	for key := range strings.SplitSeq(path, ".") {
		var level map[string]yaml.Node
		if err := doc.Decode(&level); err != nil {
			t.Fatal(err)
		}
		next := level[key]
		doc = &next
	}
	if err := doc.Decode(&value); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return value
}

// envoyCredentials returns the TLS credentials with which Envoy calls the rate limit service.
func envoyCredentials(t *testing.T, secret string) credentials.TransportCredentials {
	t.Helper()
	cert, err := tls.LoadX509KeyPair(filepath.Join(secret, "tls.crt"), filepath.Join(secret, "tls.key"))
	harness.Must(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(harness.Read(t, filepath.Join(secret, "ca.crt"))))
	return credentials.NewTLS(&tls.Config{
		Certificates: []tls.Certificate{cert}, RootCAs: roots, ServerName: "envoy-ratelimit.envoy-gateway-system",
	})
}

// A policy of Envoy Gateway is enforced by coordinators that take its rules, and by an agent that runs
// with its environment, changed as values.yaml says.
func TestEnvoyGatewaysPolicyIsEnforced(t *testing.T) {
	ca := identitytest.New(t)
	cert, key := ca.Files("coordinator/envoy-rate-limit") // the name does not matter here
	certs := t.TempDir()
	for name, from := range map[string]string{"tls.crt": cert, "tls.key": key, "ca.crt": ca.Cert} {
		if err := os.Symlink(from, filepath.Join(certs, name)); err != nil {
			t.Fatal(err)
		}
	}
	gateway := xdstest.New(t, ca.Server("coordinator/envoy-gateway"))
	const domain, route, user = "default/eg/http", "httproute/default/shop/rule/0/match/0/*", "rule-0-match-0"
	gateway.Set("envoy-ratelimit", xdstest.Listener(domain, xdstest.Route(t, route, user+"=3")))

	ai := xdstest.New(t, nil)
	ai.Set("envoy-ai-gateway-ratelimit", xdstest.Listener("ai-gateway-quota", xdstest.Route(t, "backend_name", "model_name_override=1000")))

	host := fmt.Sprintf("127.%d.%d.61", 1+os.Getpid()>>8&0x7f, os.Getpid()&0xff) // with all ports free
	harness.Background(t, os.Environ(), "quorate-coordinator", "--node", "n1", "--data-dir", t.TempDir(),
		"--initial-cluster", "n1="+host+":7601", "--regions", "us=1",
		"--raft-addr", host+":7601", "--grpc-addr", host+":7600", "--admin-addr", host+":7680",
		"--rules", "xds://"+gateway.Address+"?enforcement=local_first&certs="+certs+
			",xds://"+ai.Address+"?node=envoy-ai-gateway-ratelimit")

	text, err := os.ReadFile("envoy-gateway/values.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var values yaml.Node
	if err := yaml.Unmarshal(text, &values); err != nil {
		t.Fatal(err)
	}
	const deployment = "config.envoyGateway.provider.kubernetes.rateLimitDeployment."
	env := append(os.Environ(), harness.EnvoyGatewayEnv()...)
	for _, users := range []string{deployment + "container.env", "config.envoyGateway.rateLimit.backend"} {
		if at[any](t, &values, users) != nil {
			t.Errorf("the values replace the user's %s, which has their settings of Redis", users)
		}
	}
	container := at[[]struct {
		Command   []string
		Env       []struct{ Name, Value string }
		Readiness struct {
			HTTPGet struct{ Path string } `yaml:"httpGet"`
		} `yaml:"readinessProbe"`
	}](t, &values, deployment+"patch.value.spec.template.spec.containers")[0]
	for _, v := range container.Env {
		if !strings.HasPrefix(v.Name, "QUORATE_TLS_") { // TestGatewayEnvoyGatewayInTwoClusters has mTLS
			env = append(env, v.Name+"="+v.Value)
		}
	}
	env = append(env, "REDIS_URL=redis.redis-system:6379", "QUORATE_GRPC_ADDR=:8081", "QUORATE_HTTP_ADDR=:8080")
	env = append(env, "QUORATE_COORDINATORS=:7600") // the last value of a variable counts
	// Envoy's certificate has the same CA and the same name as that of the agent.
	secret := t.TempDir()
	harness.NewCA(t).Issue(t, secret, "*.envoy-gateway-system")
	here := strings.NewReplacer("/certs/", secret+"/", "=:", "="+host+":",
		"redis.redis-system:6379", redistest.Run(t).Addr())
	for i := range env {
		env[i] = here.Replace(env[i])
	}
	harness.Background(t, env, container.Command[0])

	// The other probes are those of envoyproxy/ratelimit.
	for _, path := range []string{"/healthcheck", "/ready", container.Readiness.HTTPGet.Path} {
		harness.Await(t, path+" is ok", func() error {
			resp, err := http.Get("http://" + host + ":8080" + path)
			if err == nil && resp.StatusCode != http.StatusOK {
				err = errors.New(resp.Status)
			}
			if resp != nil {
				resp.Body.Close()
			}
			return err
		})
	}

	conn, err := grpc.NewClient(host+":8081", grpc.WithTransportCredentials(envoyCredentials(t, secret)))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ask := func(domain, first, second, value string) *ratelimitv3.RateLimitResponse_DescriptorStatus {
		resp, err := ratelimitv3.NewRateLimitServiceClient(conn).ShouldRateLimit(t.Context(), &ratelimitv3.RateLimitRequest{
			Domain: domain, Descriptors: []*commonv3.RateLimitDescriptor{{Entries: []*commonv3.RateLimitDescriptor_Entry{{Key: first, Value: first}, {Key: second, Value: value}}}},
		})
		if err != nil {
			t.Fatal(err)
		}
		return resp.GetStatuses()[0]
	}
	harness.Await(t, "the agent has the rules of both servers", func() error {
		quota, limit := ask("ai-gateway-quota", "backend_name", "model_name_override", "gpt"), ask(domain, route, user, "bob")
		if quota.GetCurrentLimit().GetRequestsPerUnit() != 1000 || limit.GetCurrentLimit().GetRequestsPerUnit() != 3 {
			return fmt.Errorf("have %v and %v", quota, limit)
		}
		return nil
	})
	began, admitted := time.Now(), 0
	for ask(domain, route, user, "ann").GetCode() == ratelimitv3.RateLimitResponse_OK {
		admitted++
		if most := 3 + time.Since(began)/(20*time.Second); admitted > int(most) {
			t.Fatalf("%d requests were admitted, want %d at most", admitted, most)
		}
	}
	if admitted == 0 {
		t.Error("the first request was denied")
	}
}
