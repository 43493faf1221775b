//go:build install

package install

import "testing"

// variables returns those of a chart's pods. Kubernetes refuses one that is there twice.
func variables(t *testing.T, p podTemplate) map[string]string {
	t.Helper()
	all := map[string]string{}
	for _, e := range p.Spec.Containers[0].Env {
		if _, twice := all[e.Name]; twice {
			t.Errorf("%s is there twice", e.Name)
		}
		all[e.Name] = e.Value
	}
	return all
}

func TestSettingsReplaceWhatTheChartsSet(t *testing.T) {
	for _, tt := range []struct{ chart, values, name, want string }{
		{"coordinator", "regions.us=1,envoyGateway=true,settings.rules=xds://other:1", "QUORATE_RULES", "xds://other:1"},
		{"coordinator", "regions.us=1,nodes={a-0},settings.raft_heartbeat=8s", "QUORATE_RAFT_HEARTBEAT", "8s"},
		{"coordinator", "regions.us=1,nodes={a-0},settings.raft_stall=40s", "QUORATE_RAFT_STALL", "40s"},
		{"coordinator", "regions.us=1,rules.a=b,settings.rules_shared=false", "QUORATE_RULES_SHARED", "false"},
		{"agent", "region=us,coordinators={a:7600},redis=built-in,settings.admin_addr=0.0.0.0:6070", "QUORATE_ADMIN_ADDR", "0.0.0.0:6070"},
	} {
		if have := variables(t, render(t, "quorate", tt.chart, tt.values))[tt.name]; have != tt.want {
			t.Errorf("%s: have %s=%s, want %s", tt.values, tt.name, have, tt.want)
		}
	}
}

// manyServers has Envoy Gateway here and in another Kubernetes cluster, and a server without TLS.
const manyServers = "regions.us=1,envoyGateway=true,xds[0].address=eg.ap.example:18001,xds[0].serverName=envoy-gateway,xds[0].certificates=eg-ap," +
	"xds[1].address=models:18002,xds[1].node=quota/a,xds[1].quota.algorithm=fixed_window"

func TestTheChartsEnforcementIsTheDefaultOfEachXDSServer(t *testing.T) {
	p := render(t, "quorate", "coordinator", "regions.us=1,envoyGateway=true,enforcement=local_first,"+
		"xds[0].address=eg:1,xds[1].address=partners:2,xds[1].quota.enforcement=strict")
	const want = "xds://envoy-gateway:18001?certs=/certs&enforcement=local_first," +
		"xds://eg:1?enforcement=local_first,xds://partners:2?enforcement=strict"
	if have := variables(t, p)["QUORATE_RULES"]; have != want {
		t.Errorf("have %s\nwant %s", have, want)
	}
}

func TestTheChartsCostsAreTheDefaultOfEachXDSServer(t *testing.T) {
	p := render(t, "quorate", "coordinator", "regions.us=1,envoyGateway=true,costs=after,"+
		"xds[0].address=eg:1,xds[1].address=partners:2,xds[1].quota.costs=before")
	const want = "xds://envoy-gateway:18001?certs=/certs&costs=after," +
		"xds://eg:1?costs=after,xds://partners:2?costs=before"
	if have := variables(t, p)["QUORATE_RULES"]; have != want {
		t.Errorf("have %s\nwant %s", have, want)
	}
}

func TestEachXDSServerHasItsCertificates(t *testing.T) {
	p := render(t, "quorate", "coordinator", manyServers)
	const want = "xds://envoy-gateway:18001?certs=/certs,xds://eg.ap.example:18001?certs=/xds/0&server_name=envoy-gateway,xds://models:18002?node=quota%2Fa&algorithm=fixed_window"
	if have := variables(t, p)["QUORATE_RULES"]; have != want {
		t.Errorf("have %s\nwant %s", have, want)
	}
	secrets := map[string]string{} // by where they are mounted
	for _, m := range p.Spec.Containers[0].VolumeMounts {
		for _, v := range p.Spec.Volumes {
			if v.Name == m.Name {
				secrets[m.MountPath] = v.Secret.SecretName
			}
		}
	}
	if secrets["/certs"] != "envoy-rate-limit" || secrets["/xds/0"] != "eg-ap" {
		t.Errorf("have the secrets %v", secrets)
	}
}
