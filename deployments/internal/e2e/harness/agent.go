package harness

import (
	"context"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc/metadata"
)

// PatientRedis is a flag for the agents of tests that are not about Redis: a busy machine then causes no outage.
const PatientRedis = "--redis-timeout=10s"

// Agent is the process of an agent, with its addresses.
type Agent struct {
	*Process
	HTTPAddr, GRPCAddr, AdminAddr string
}

// StartAgent starts an agent with default settings, and does not wait until it is ready. Its name begins with its
// region, as in eu-1. It reaches the cluster at coordinators, which are the Endpoints or a Link.
func (c *Cluster) StartAgent(t testing.TB, name, redisURL, coordinators string, flags ...string) *Agent {
	t.Helper()
	region, _, _ := strings.Cut(name, "-")
	a := &Agent{HTTPAddr: Address(t), GRPCAddr: Address(t), AdminAddr: Address(t)}
	common := []string{
		"--agent", name, "--region", region, "--coordinators", coordinators, "--redis", redisURL,
		"--http-addr", a.HTTPAddr, "--grpc-addr", a.GRPCAddr, "--admin-addr", a.AdminAddr,
		"--client-token-file", filepath.Join(c.Dir, "token"),
	}
	a.Process = Background(t, nil, "quorate-agent", append(common, flags...)...)
	return a
}

// URL returns that of the agent's HTTP API.
func (a *Agent) URL() string { return "http://" + a.HTTPAddr }

// Check asks with the ClientToken. query is like domain=shop&user=ann&hits=5.
func (a *Agent) Check(t testing.TB, query string) Response {
	t.Helper()
	return Get(t, a.URL()+"/v1/check?"+query, "Authorization", "Bearer "+ClientToken)
}

// WithToken returns a context whose gRPC calls have the ClientToken, as costs for budgets need it.
func WithToken(ctx context.Context) context.Context {
	return metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+ClientToken)
}
