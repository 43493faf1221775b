//go:build install

package install

import (
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// identities are those of a small installation with cert-manager, by Secret.
var identities = map[string]string{"node": "coordinator/q-0", "operator": "operator/kubernetes", "agent": "agent/us/us"}

// managed is a coordinator and an agent of the charts, as processes with Secrets like those of cert-manager.
type managed struct {
	objects     string // has a directory for each Secret and ConfigMap
	coordinator *harness.Process
	podEnv      []string // the coordinator's, for quoratectl
	agent       *harness.Agent
	limit       int // of the last rules
}

func newManaged(t *testing.T, ca harness.CA) *managed {
	t.Helper()
	m := &managed{objects: t.TempDir()}
	for secret := range identities {
		m.issue(t, ca, secret)
	}
	return m
}

func (m *managed) issue(t *testing.T, ca harness.CA, secret string) {
	t.Helper()
	ca.Issue(t, filepath.Join(m.objects, secret), "spiffe://quorate.internal/quorate/"+identities[secret])
}

// start runs the pods of both charts, with further values.
func (m *managed) start(t *testing.T, values string) {
	t.Helper()
	render := func(chart, kind, own string) harness.Pod {
		flags := []string{"template", "q", "helm/" + chart, "--namespace", "default", "--set", own, "--set", values}
		pod, _ := harness.Workload(t, output(t, "helm", flags...), kind)
		return pod
	}
	grpc, raft := harness.Address(t), harness.Address(t)
	pod := render("coordinator", "StatefulSet",
		"regions.us=1,replicas=1,tlsSecrets.nodes={node},tlsSecrets.operator=operator")
	command, env := pod.Local(t, "q-0", m.objects, "q-0.q.default.svc:7600", grpc, "q-0.q.default.svc:7601", raft)
	command = append(command, "--grpc-addr", grpc, "--raft-addr", raft, "--admin-addr", harness.Address(t))
	m.coordinator = harness.Launch(t, m.objects, env, command...)
	m.podEnv = env

	pod = render("agent", "Deployment",
		"region=us,certificates=agent,coordinators={"+grpc+"},redis="+redistest.Run(t).URL())
	command, env = pod.Local(t, "us-1", m.objects)
	m.agent = &harness.Agent{HTTPAddr: harness.Address(t)}
	command = append(command, harness.PatientRedis,
		"--http-addr", m.agent.HTTPAddr, "--grpc-addr", harness.Address(t), "--admin-addr", harness.Address(t))
	m.agent.Process = harness.Launch(t, m.objects, env, command...)
	m.awaitEdit(t, "at the start")
}

// ctl runs quoratectl in the coordinator's pod.
func (m *managed) ctl(t *testing.T, args ...string) error {
	t.Helper()
	cmd := exec.Command(harness.Binary(t, "quoratectl"), args...)
	cmd.Env = m.podEnv
	cmd.Dir = m.objects
	_, _, err := harness.Output(cmd)
	return err
}

// awaitEdit changes the rules, and waits until the agent has them.
func (m *managed) awaitEdit(t *testing.T, when string) {
	t.Helper()
	m.limit++
	harness.Write(t, m.objects, "api.yaml", fmt.Sprintf(
		"{domain: api, descriptors: [{key: user, rate_limit: {unit: hour, requests_per_unit: %d}}]}", m.limit))
	harness.Await(t, "the operator reaches the coordinator "+when, func() error {
		return m.ctl(t, "rules", "apply", "api.yaml", "--yes")
	})
	harness.AwaitReady(t, m.agent.URL())
	harness.Await(t, "the agent reaches the coordinator "+when, func() error {
		have := harness.Get(t, m.agent.URL()+"/v1/check?domain=api&user=ann").Header.Get("RateLimit-Policy")
		if !strings.Contains(have, fmt.Sprintf(";q=%d;", m.limit)) {
			return fmt.Errorf("it has the policy %q", have)
		}
		return nil
	})
}

// awaitReconnection breaks the agent's connection, which would hide that it cannot make a new one.
func (m *managed) awaitReconnection(t *testing.T, when string) {
	t.Helper()
	m.coordinator.Stop(t)
	m.coordinator.Start(t)
	m.awaitEdit(t, when)
}

// pagesCA returns how long the CA of docs/kubernetes.md lasts, and whether a renewal keeps its key.
func pagesCA(t *testing.T) (lifetime time.Duration, keepsKey bool) {
	t.Helper()
	const page = "../docs/kubernetes.md"
	for _, b := range harness.Blocks(page, harness.Read(t, page)) {
		if b.Language != "yml" {
			continue
		}
		for document := range strings.SplitSeq(b.Text, "---\n") {
			var certificate struct {
				Spec struct {
					IsCA       bool `yaml:"isCA"`
					Duration   time.Duration
					PrivateKey map[string]string `yaml:"privateKey"`
				}
			}
			harness.Must(t, yaml.Unmarshal([]byte(document), &certificate))
			if spec := certificate.Spec; spec.IsCA {
				return spec.Duration, spec.PrivateKey["rotationPolicy"] == "Never"
			}
		}
	}
	t.Fatalf("%s shows no CA", page)
	return 0, false
}

// cert-manager reissues no certificate when it renews a CA. Each Secret gets the new ca.crt with its own renewal.
func TestTheClusterSurvivesARenewalOfThePagesCA(t *testing.T) {
	t.Parallel()
	lifetime, keepsKey := pagesCA(t)
	if lifetime < 87600*time.Hour || !keepsKey {
		t.Fatalf("the CA lasts %v, and keeps its key: %t", lifetime, keepsKey)
	}
	ca := harness.NewCA(t)
	m := newManaged(t, ca)
	m.issue(t, ca.Renewed(t), "agent")
	m.start(t, "trustedCAs=")
}

func TestTheCACanBeReplacedThroughAConfigMap(t *testing.T) {
	t.Parallel()
	old, next := harness.NewCA(t), harness.NewCA(t)
	m := newManaged(t, old)
	harness.Write(t, m.objects, "cas/ca.crt", old.PEM()+next.PEM())
	m.start(t, "trustedCAs=cas")

	m.issue(t, next, "node")
	m.awaitReconnection(t, "with certificates of different CAs")

	m.issue(t, next, "agent")
	harness.Write(t, m.objects, "cas/ca.crt", next.PEM())
	harness.Await(t, "the running coordinator refuses the old CA", func() error {
		if m.ctl(t, "rules", "get", "--timeout", "2s") == nil {
			return errors.New("the operator's old certificate is accepted")
		}
		return nil
	})
	m.issue(t, next, "operator")
	m.awaitReconnection(t, "with only the new CA")
}
