//go:build gateways

package gateways

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/coordinator/xds/xdstest"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// This file sets up what docs/envoy-gateway.md describes. Its commands run as they are written, Helm renders the
// coordinators, and their pods run as processes. Kubernetes and Envoy Gateway's controller are imitated.

const (
	guidePath      = "../docs/envoy-gateway.md"
	listenerDomain = "default/eg/http"
)

// kubeCluster is one Kubernetes cluster with Envoy Gateway.
type kubeCluster struct {
	name    string
	dir     string // see testdata/envoy-gateway-tools.sh
	gateway *xdstest.Server
	agent   *harness.Agent
	url     string // of its Envoy
}

// ownRoute is the name of a route that the other cluster does not have.
func (c *kubeCluster) ownRoute() string {
	return "httproute/default/own/rule/0/match/0/" + c.name + "_api_example_com"
}

// twoClusters is the result of the guide.
type twoClusters struct {
	dir    string // the operator's working directory
	blocks []harness.Block
	us, eu *kubeCluster
	hosts  []string // pairs of an address in the guide and the local one
}

// followGuide starts the gateways' xDS servers, and runs the guide's commands.
func followGuide(t *testing.T) *twoClusters {
	t.Helper()
	g := &twoClusters{dir: t.TempDir(), blocks: harness.Blocks(guidePath, harness.Read(t, guidePath))}
	g.us = g.newCluster(t, "us")
	g.eu = g.newCluster(t, "eu")
	deployments, err := filepath.Abs(".")
	harness.Must(t, err)
	harness.Must(t, os.Symlink(deployments, filepath.Join(g.dir, "deployments")))
	var script strings.Builder
	for _, b := range g.blocks {
		switch b.Language {
		case "yml":
			comment, _, _ := strings.Cut(b.Text, "\n")
			harness.Write(t, g.dir, strings.TrimPrefix(comment, "# "), b.Text)
		case "sh":
			script.WriteString(b.Text)
		}
	}
	_, err = g.shell(t, script.String()+"declare -f k >functions.sh")
	harness.Must(t, err)
	return g
}

// shell runs commands of the guide, and returns their output.
func (g *twoClusters) shell(t *testing.T, script string) (string, error) {
	t.Helper()
	cmd := exec.Command("bash", "-c", harness.Read(t, harness.Testdata("envoy-gateway-tools.sh"))+script)
	cmd.Dir = g.dir
	cmd.Env = []string{"HOME=" + g.dir, "PATH=" + harness.Binaries(t) + ":" + os.Getenv("PATH")}
	stdout, _, err := harness.Output(cmd)
	return string(stdout), err
}

// newCluster makes the Secrets of an Envoy Gateway, which has a CA of its own, and starts its xDS server.
func (g *twoClusters) newCluster(t *testing.T, name string) *kubeCluster {
	t.Helper()
	c := &kubeCluster{name: name, dir: filepath.Join(g.dir, "clusters", name)}
	ca := harness.NewCA(t)
	ca.Issue(t, filepath.Join(c.dir, "envoy"), "*.envoy-gateway-system")
	ca.Issue(t, filepath.Join(c.dir, "envoy-rate-limit"), "*.envoy-gateway-system")
	secret := filepath.Join(c.dir, "envoy-gateway")
	ca.Issue(t, secret, "envoy-gateway")
	cert, err := tls.LoadX509KeyPair(filepath.Join(secret, "tls.crt"), filepath.Join(secret, "tls.key"))
	harness.Must(t, err)
	clients := x509.NewCertPool()
	clients.AppendCertsFromPEM([]byte(ca.PEM()))
	c.gateway = xdstest.New(t, &tls.Config{
		Certificates: []tls.Certificate{cert}, ClientCAs: clients, ClientAuth: tls.RequireAndVerifyClientCert,
		MinVersion: tls.VersionTLS13,
	})
	g.hosts = append(g.hosts, "xds-"+name+".example.com:18001", c.gateway.Address)
	return c
}

// local is Pod.Local for a pod of a cluster. No process may get an address that is not one of the test's.
func (g *twoClusters) local(t *testing.T, c *kubeCluster, pod harness.Pod, name string) (command, env []string) {
	t.Helper()
	command, env = pod.Local(t, name, c.dir, g.hosts...)
	for _, text := range slices.Concat(command, env) {
		if strings.Contains(text, "example.com") {
			t.Fatalf("the pod %s has %s, which the guide does not create", name, text)
		}
	}
	return command, env
}

// startCoordinators runs the pods of both releases.
func (g *twoClusters) startCoordinators(t *testing.T) {
	t.Helper()
	var starts []func() // run when all addresses are known
	for _, c := range []*kubeCluster{g.us, g.eu} {
		release := "c-" + c.name
		pod, replicas := harness.Workload(t, harness.Read(t, filepath.Join(c.dir, release+".yaml")), "StatefulSet")
		for i := range replicas {
			name := fmt.Sprintf("%s-%d", release, i)
			grpc, raft := harness.Address(t), harness.Address(t)
			g.hosts = append(g.hosts, name+".example.com:7600", grpc, name+".example.com:7601", raft)
			starts = append(starts, func() {
				command, env := g.local(t, c, pod, name)
				command = append(command, "--grpc-addr", grpc, "--raft-addr", raft, "--admin-addr", harness.Address(t))
				harness.Launch(t, c.dir, env, command...)
				harness.Write(t, c.dir, name+".sh", "env '"+strings.Join(env, "' '")+`' "$@"`)
			})
		}
	}
	for _, start := range starts {
		start()
	}
}

// patchedPod returns Envoy Gateway's rate limit pod with the patch of the guide's values.
func (c *kubeCluster) patchedPod(t *testing.T) harness.Pod {
	t.Helper()
	node := new(yaml.Node)
	harness.Must(t, yaml.Unmarshal([]byte(harness.Read(t, filepath.Join(c.dir, "eg.yaml"))), node))
	const path = "config.envoyGateway.provider.kubernetes.rateLimitDeployment.patch.value.spec.template.spec"
	for key := range strings.SplitSeq(path, ".") {
		var level map[string]yaml.Node
		harness.Must(t, node.Decode(&level))
		node = new(level[key])
	}
	var pod, own harness.Pod
	harness.Must(t, node.Decode(&pod))
	harness.Must(t, yaml.Unmarshal([]byte(`
containers: [{volumeMounts: [{name: certs, mountPath: /certs}]}]
volumes: [{name: certs, secret: {secretName: envoy-rate-limit}}]`), &own))
	pod.Volumes = append(pod.Volumes, own.Volumes...)
	container := &pod.Containers[0]
	container.VolumeMounts = append(container.VolumeMounts, own.Containers[0].VolumeMounts...)
	for _, variable := range harness.EnvoyGatewayEnv() {
		name, value, _ := strings.Cut(variable, "=")
		container.Env = append(container.Env, struct{ Name, Value string }{name, value})
	}
	return pod
}

// startAgent runs a cluster's agent with a Redis, at a distance from the coordinators.
func (g *twoClusters) startAgent(t *testing.T, c *kubeCluster, roundTrip time.Duration) {
	t.Helper()
	command, env := g.local(t, c, c.patchedPod(t), "envoy-ratelimit")
	var links []string
	for _, variable := range env {
		if coordinators, ok := strings.CutPrefix(variable, "QUORATE_COORDINATORS="); ok {
			for address := range strings.SplitSeq(coordinators, ",") {
				links = append(links, harness.Link(t, address, roundTrip).Addr())
			}
		}
	}
	a := &harness.Agent{HTTPAddr: harness.Address(t), GRPCAddr: harness.Address(t), AdminAddr: harness.Address(t)}
	command = append(command, harness.PatientRedis, "--coordinators", strings.Join(links, ","),
		"--http-addr", a.HTTPAddr, "--grpc-addr", a.GRPCAddr, "--admin-addr", a.AdminAddr)
	a.Process = harness.Launch(t, c.dir, append(env, "REDIS_URL="+redistest.Run(t).Addr()), command...)
	c.agent = a
}

// startEnvoy runs a cluster's Envoy, and waits until it listens.
func (c *kubeCluster) startEnvoy(t *testing.T, sharedDomain string) {
	t.Helper()
	port := harness.FreePort(t)
	portOf := func(address string) string { return address[strings.LastIndex(address, ":")+1:] }
	app := application(t, func(http.ResponseWriter, *http.Request) {})
	config := strings.NewReplacer(
		"LISTENER_PORT", port, "AGENT_PORT", portOf(c.agent.GRPCAddr), "APPLICATION_PORT", portOf(app),
		"LISTENER_DOMAIN", listenerDomain, "SHARED_DOMAIN", sharedDomain, "OWN_ROUTE", c.ownRoute(),
	).Replace(harness.Read(t, harness.Testdata("envoy-gateway-proxy.yaml")))
	harness.Write(t, c.dir, "proxy.yaml", config)
	harness.Launch(t, c.dir, nil, "envoy", "-c", "proxy.yaml", "--disable-hot-restart", "--concurrency", "1")
	c.url = "http://127.0.0.1:" + port
	harness.Await(t, "Envoy listens", func() error {
		conn, err := net.Dial("tcp", "127.0.0.1:"+port)
		if err != nil {
			return err
		}
		return conn.Close()
	})
}
