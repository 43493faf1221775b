package doctor

import (
	"crypto/x509"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestDoctorFindsWhatIsWrong(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	shows := func(days int) []health.Node {
		return []health.Node{{Node: "n1", Certificates: []*x509.Certificate{{NotAfter: now.AddDate(0, 0, days)}}}}
	}
	us := &quoratev1.Region{Name: "us", Session: 1, Agents: []string{"us-1"}, ConfigConfirmed: 9}
	ledBy := func(address string) Facts {
		return Facts{Endpoints: []string{"localhost:7600"},
			Status: health.Status{Nodes: []health.Node{{LeaderAddress: address}}}}
	}
	for _, c := range []struct {
		reason string
		have   check
		want   string // in what was found; empty if all is well
	}{
		{"one version", checkVersions([]health.Node{{Node: "n1", Reachable: true, Version: "v1"}, {Node: "n2"}}), ""},
		{"two versions", checkVersions([]health.Node{{Node: "n1", Reachable: true, Version: "v1"}, {Node: "n2",
			Reachable: true, Version: "v2"}}), "n1: v1; n2: v2"},
		{"one may fail", checkTolerance(health.Status{FailureTolerance: 1}), ""},
		{"none may fail", checkTolerance(health.Status{}), "no coordinator can fail"},
		{"a region with an agent", checkRegions([]*quoratev1.Region{us}), ""},
		{"a region without", checkRegions([]*quoratev1.Region{us, {Name: "eu"}}), "eu has no connected agent"},
		{
			"a new leader", checkRegions([]*quoratev1.Region{us, {Name: "eu", Session: 1, HeardUs: -1}}),
			"eu has not reported yet",
		},
		{"a region that is being removed", checkRegions([]*quoratev1.Region{us, {Name: "eu", Draining: true}}), ""},
		{"a region that is lost and cannot be drained", checkRegions([]*quoratev1.Region{us, {Name: "eu", Draining: true,
			NotDrained: "it is away"}}), "eu has no connected agent"},
		{"a region without Redis", checkRegions([]*quoratev1.Region{us, {Name: "eu", WithoutRedis: true}}),
			"agents of eu cannot reach its Redis"},
		{"a fenced agent", checkRegions([]*quoratev1.Region{{Name: "eu", WithoutRedis: true, FencedAgents: []string{"e1"}}}),
			"agents of eu are fenced (e1)"},
		{"no region", checkRegions(nil), "there are no regions"},
		{"agents", checkAgents(&quoratev1.ListRegionsResponse{Regions: []*quoratev1.Region{us}}), ""},
		{"refused agents", checkAgents(&quoratev1.ListRegionsResponse{Refused: []*quoratev1.RefusedAgent{
			{Region: "ap", Agent: "ap-1", Reason: "unknown region"}, {Region: "ap", Agent: "ap-2", Reason: "unknown region"},
			{Region: "us", Agent: "us-2", Reason: "second Redis"},
		}}), "refuse ap-1, ap-2 of region ap: unknown region; the coordinators refuse us-2 of region us: second Redis"},
		{"new rules", checkConfig(&quoratev1.ListRegionsResponse{ConfigVersion: 9, Regions: []*quoratev1.Region{us}}), ""},
		{"old rules", checkConfig(&quoratev1.ListRegionsResponse{ConfigVersion: 10, Regions: []*quoratev1.Region{us}}),
			"us has old rules"},
		{"new rules without Redis", checkConfig(&quoratev1.ListRegionsResponse{ConfigVersion: 10,
			Regions: []*quoratev1.Region{{Name: "eu", WithoutRedis: true}}}), ""},
		{"a source that is not in force", checkRules([]health.Node{{Node: "n1", RulesProblem: "a.yaml:1: x\na.yaml:2: y"},
			{Node: "n2", RulesProblem: "a.yaml:1: x\na.yaml:2: y"}, {Node: "n3"}}, nil),
			"n1, n2: a.yaml:1: x; a.yaml:2: y"},
		{"no TLS on this machine", checkTLS(ledBy("127.0.0.1:7600")), ""},
		{"no TLS elsewhere", checkTLS(ledBy("10.0.0.1:7600")), "anyone who can reach 10.0.0.1:7600"},
		{"TLS", checkTLS(Facts{Endpoints: []string{"10.0.0.1:7600"}, HasTLS: true}), ""},
		{"good certificates", checkCertificates(now, map[string]time.Time{"ca.crt": now.AddDate(1, 0, 0)}, shows(15), nil),
			""},
		{"a coordinator's certificate expires", checkCertificates(now, nil, shows(13), nil),
			"certificate of n1 expires on 2026-01-14"},
		{"a file expires", checkCertificates(now, map[string]time.Time{"ca.crt": now}, nil, nil),
			"ca.crt expires on 2026-01-01"},
		{"an agent's certificate expires", checkCertificates(now, nil, nil, []*quoratev1.AgentCertificate{
			{Region: "eu", Agent: "eu-1", ExpiresS: now.AddDate(0, 0, 15).Unix()}, {Region: "us", Agent: "us-1",
				ExpiresS: now.AddDate(0, 0, 13).Unix()},
		}), "certificate of agent us-1 of region us expires on 2026-01-14"},
	} {
		if c.have.OK != (c.want == "") || !strings.Contains(c.have.Found, c.want) || c.have.OK != (c.have.Advice == "") {
			t.Errorf("%s: have %+v, want %q", c.reason, c.have, c.want)
		}
	}
}
