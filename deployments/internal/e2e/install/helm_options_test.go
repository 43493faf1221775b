//go:build install

package install

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const (
	someAgents = "region=us,coordinators={a:7600},redis=built-in"
	tlsSecrets = "regions.us=1,certificates=,tlsSecrets.nodes={n0,n1,n2},tlsSecrets.operator=op," +
		"backup.schedule=@daily,backup.claim=safe"
)

// leastValues has the values without which a chart makes nothing.
var leastValues = map[string]string{"agent": someAgents, "coordinator": "regions.us=1"}

func TestOptionsOfTheCharts(t *testing.T) {
	t.Parallel()
	const policy = "networkPolicy.enabled=true,networkPolicy.clients[0].ipBlock.cidr=10.1.0.0/16," +
		"networkPolicy.monitoring[0].ipBlock.cidr=10.2.0.0/16"
	// Each is "OBJECT has TEXT", "OBJECT lacks TEXT", or "OBJECT is absent".
	type facts []string
	for _, tt := range []struct {
		chart, values string
		want          facts
	}{
		{"agent", "replicas=3", facts{
			"Deployment/q has minReadySeconds: 40 replicas: 3", "Deployment/q lacks GOMEMLIMIT",
			"Service/q-headless has clusterIP: None", "Job/q-check has helm.sh/hook: pre-upgrade helm",
			"NetworkPolicy/q is absent", "PodMonitor/q is absent",
			"NetworkPolicy/q-redis has quorate-agent ports: - port: 6379",
		}},
		{"agent", "autoscaled=true,minReadySeconds=0,skipUpgradeCheck=true", facts{
			"Deployment/q lacks replicas", "Deployment/q has minReadySeconds: 0", "Job/q-check is absent",
		}},
		{"agent", "builtInRedis.image=valkey,builtInRedis.resources.requests.cpu=7m", facts{
			"Deployment/q-redis has image: valkey", "Deployment/q-redis has cpu: 7m",
		}},
		{"agent", "resources.limits.memory=2.5Gi", facts{`Deployment/q has GOMEMLIMIT value: "2415919104"`}},
		{"agent", "resources.limits.memory=1e9", facts{`Deployment/q has GOMEMLIMIT value: "900000000"`}},
		{"agent", "resources.limits.memory=1G,extraEnv[0].name=GOMEMLIMIT,extraEnv[0].value=5MiB", facts{
			"Deployment/q has GOMEMLIMIT value: 5MiB", "Deployment/q lacks 900000000",
		}},
		{"agent", policy + ",podMonitor.enabled=true,podMonitor.labels.release=p", facts{
			"NetworkPolicy/q has 10.1.0.0/16 ports: - port: 8080 - port: 8081",
			"NetworkPolicy/q has 10.2.0.0/16 ports: - port: 6070",
			"NetworkPolicy/q-redis has quorate-agent ports: - port: 6379", "PodMonitor/q has release: p",
			"PodMonitor/q has honorLabels: true",
		}},
		{"coordinator", "resources.limits.memory=1000M", facts{
			`StatefulSet/q has GOMEMLIMIT value: "900000000"`, "Job/q-check lacks validate", "Job/q-recover is absent",
			"NetworkPolicy/q is absent", "PodMonitor/q is absent", "PrometheusRule/q is absent",
		}},
		{"coordinator", "certificates=", facts{`StatefulSet/q has QUORATE_INSECURE value: "true"`}},
		{"coordinator", "certificates=mine", facts{"StatefulSet/q lacks QUORATE_INSECURE"}},
		{"coordinator", tlsSecrets, facts{"StatefulSet/q lacks QUORATE_INSECURE"}},
		{"coordinator", "rules.a=b,settings.merge_domains=true", facts{
			"ConfigMap/q-check has a: b", "Job/q-check has configMap: name: q-check",
			"Job/q-check has validate - /rules - --merge-domains=$(QUORATE_MERGE_DOMAINS)",
		}},
		{"coordinator", "rules.a=b,skipUpgradeCheck=true", facts{"Job/q-check is absent"}},
		{"agent", "revoked={client/app,serial=4F}", facts{
			"ConfigMap/q-revoked has client/app serial=4F", "Deployment/q has configMap: name: q-revoked",
			"Deployment/q has QUORATE_REVOKED_FILE value: /quorate-revoked/revoked",
		}},
		{"coordinator", "revoked={operator/shop/ann}", facts{
			"ConfigMap/q-revoked has operator/shop/ann", "StatefulSet/q has mountPath: /quorate-revoked",
			"StatefulSet/q lacks operator/shop/ann", "Job/q-check has name: q-revoked optional: true",
		}},
		{"coordinator", "restore=true", facts{"Job/q-check is absent"}},
		{"coordinator", "recover.node=q-1,recover.lost={a,b}", facts{
			"Job/q-check is absent", "StatefulSet/q has replicas: 0", "Job/q-recover has claimName: data-q-1",
			"Job/q-recover has QUORATE_NODE value: q-1", "Job/q-recover has --lost=a,b",
		}},
		{"coordinator", tlsSecrets, facts{
			"StatefulSet/q has path: coordinator-q-2.key name: n2", "StatefulSet/q has QUORATE_TLS_CA",
			"CronJob/q-backup has secretName: op", "Job/q-check has name: op optional: true",
		}},
		{"coordinator", "networkPolicy.enabled=true,podMonitor.enabled=true", facts{
			"NetworkPolicy/q lacks 7680", "NetworkPolicy/q has - ports: - port: 7600 podSelector",
			"PodMonitor/q has jobLabel: app.kubernetes.io/name", "PodMonitor/q has honorLabels: true",
		}},
		{"coordinator", tlsSecrets + ",trustedCAs=cas", facts{
			"StatefulSet/q lacks key: ca.crt", "CronJob/q-backup lacks key: ca.crt",
			"CronJob/q-backup has value: /trusted-cas/ca.crt", "CronJob/q-backup has mountPath: /trusted-cas",
			"CronJob/q-backup has configMap: name: cas", "Job/q-check has name: cas optional: true",
		}},
		{"coordinator", "trustedCAs=cas,backup.schedule=@daily,backup.claim=safe", facts{
			"CronJob/q-backup lacks key: ca.crt", "CronJob/q-backup has configMap: name: cas",
		}},
		{"agent", "trustedCAs=cas", facts{"Job/q-check has name: cas optional: true"}},
		{"coordinator", "envoyGateway=true", facts{"StatefulSet/q lacks hash_value"}},
		{"coordinator", "envoyGateway=true,hashValues=false", facts{"StatefulSet/q has certs=/certs&hash_value=false"}},
		{"coordinator", "envoyGateway=true,hashValues=true,xds[0].address=a:1,xds[1].address=b:2," +
			"xds[1].quota.hash_value=no", facts{
			"StatefulSet/q has certs=/certs&hash_value=true,xds://a:1?hash_value=true,xds://b:2?hash_value=no -",
		}},
		{"coordinator", policy + ",domain=a.test,settings.api_addr=:7690", facts{
			"NetworkPolicy/q has 10.1.0.0/16 ports: - port: 7600 - port: 7601 - port: 7690",
			"NetworkPolicy/q has 10.2.0.0/16 ports: - port: 7680",
		}},
	} {
		made := objects(t, tt.chart, "--set", leastValues[tt.chart], "--set", tt.values)
		for _, fact := range tt.want {
			words := strings.SplitN(fact, " ", 3)
			object, exists := made[words[0]]
			has := strings.Contains(object, words[2])
			holds := map[string]bool{"has": has, "lacks": exists && !has, "is": !exists}
			if !holds[words[1]] {
				t.Errorf("%s with %s: want that %s, have %s", tt.chart, tt.values, fact, object)
			}
		}
	}
}

func TestThePrometheusRuleHasEveryAlert(t *testing.T) {
	t.Parallel()
	rule := objects(t, "coordinator", "--set", "regions.us=1,prometheusRule.enabled=true")["PrometheusRule/q"]
	alerts := harness.Read(t, "prometheus/alerts.yaml")
	for _, text := range []string{"- alert:", "{{ $value"} {
		if have, want := strings.Count(rule, text), strings.Count(alerts, text); have != want {
			t.Errorf("have %q %d times, want %d", text, have, want)
		}
	}
}
