package doctor

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/quoratectl/internal/health"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestAnAgentsListIsComparedWithTheCoordinators(t *testing.T) {
	type report = quoratev1.AccessReport
	nodes := []health.Node{{Node: "n1", Reachable: true, Access: &report{Digest: "a"}}}
	for _, tt := range []struct {
		agent        *report
		state, found string
	}{
		{&report{Digest: "a"}, "ok", "n1, us/a: 0 revoked"},
		{&report{Digest: "b", Entries: 1}, "WRONG", "us/a: 1 revoked"},
		{&report{}, "WRONG", "us/a: no revoked_file"},
		{&report{Digest: "a", Problem: "line 1"}, "WRONG", "us/a: cannot load"},
		{&report{Digest: "a", Suspects: []*quoratev1.SuspectLine{{Line: 2}}}, "WRONG", "us/a: line 2"},
		{&report{Digest: "a", Suspects: []*quoratev1.SuspectLine{{Line: 2, Minor: true}}}, "warning", "us/a: line 2"},
		{nil, "warning", "us/a: unknown"},
	} {
		regions := &quoratev1.ListRegionsResponse{Certificates: []*quoratev1.AgentCertificate{{Region: "us", Agent: "a"}}}
		if tt.agent != nil {
			regions.Access = []*quoratev1.AgentAccess{{Region: "us", Agent: "a", Report: tt.agent}}
		}
		var have strings.Builder
		Report{Checks: checkRevocations(nodes, regions)}.Draw(&have)
		if !strings.Contains(have.String(), " "+tt.state+" ") || !strings.Contains(have.String(), tt.found) {
			t.Errorf("have %s, want %s: %s", &have, tt.state, tt.found)
		}
	}
}
