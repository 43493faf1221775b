//go:build install

package install

import (
	"errors"
	"io"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// podValues has the values that both charts pass on to their pods.
var podValues = harness.Testdata("pod.yaml")

// selling has the billing API, and webhooks with a secret.
const selling = "regions.us=1,settings.api_addr=:7690,settings.webhook_url=https://shop.test," +
	"settings.webhook_secret.name=hook,settings.webhook_secret.key=secret"

// objects returns what a chart makes by KIND/NAME, each as YAML in one line with sorted keys.
func objects(t *testing.T, chart string, flags ...string) map[string]string {
	t.Helper()
	return objectsAt(t, released(t, chart+"_chart.tgz"), flags...)
}

// objectsAt is objects for the chart at a path.
func objectsAt(t *testing.T, path string, flags ...string) map[string]string {
	t.Helper()
	text := output(t, "helm", append([]string{"template", "q", path}, flags...)...)
	all := map[string]string{}
	for d := yaml.NewDecoder(strings.NewReader(text)); ; {
		var object map[string]any
		if err := d.Decode(&object); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		again, err := yaml.Marshal(object)
		if err != nil {
			t.Fatal(err)
		}
		name := object["kind"].(string) + "/" + object["metadata"].(map[string]any)["name"].(string)
		all[name] = strings.Join(strings.Fields(string(again)), " ")
	}
}

func TestValuesReachTheirObjects(t *testing.T) {
	t.Parallel()
	coordinator := objects(t, "coordinator", "--values", podValues,
		"--set", selling+",domain=example.com,backup.schedule=@hourly,backup.claim=safe,backup.upload.image=uploader")
	agent := objects(t, "agent", "--values", podValues,
		"--set", "region=us,coordinators={a:7600},settings.redis.name=redis,settings.redis.key=url")
	placed := []string{
		"imagePullSecrets: - name: registry", "serviceAccountName: limiter", "priorityClassName: high", "pool: core",
		"tolerations: - key: core", `prometheus.io/scrape: "true"`, "team: platform",
	}
	extras := []string{
		"key: spot",
		"OTEL_SERVICE_NAME", "QUORATE_LOG_FORMAT value: text", "mountPath: /zones", "configMap: name: zones",
	}
	firstCheck, _, _ := strings.Cut(coordinator["Job/q-check"], "- args: - quoratectl - regions - ls")
	for _, tt := range []struct {
		object string
		want   []string
	}{
		{coordinator["StatefulSet/q"], placed},
		{coordinator["StatefulSet/q"], extras},
		{coordinator["StatefulSet/q"], []string{
			"QUORATE_WEBHOOK_SECRET valueFrom: secretKeyRef: key: secret name: hook", "containerPort: 7690",
		}},
		{coordinator["Service/q-api"], []string{"port: 7690"}},
		{coordinator["Service/q-0"], []string{
			"port: 7690", "external-dns.kubernetes.io/hostname: q-0.example.com",
			"external-dns.alpha.kubernetes.io/hostname: q-0.example.com",
		}},
		{coordinator["CronJob/q-backup"], placed},
		{coordinator["CronJob/q-backup"], []string{
			"claimName: safe", "containers: - image: uploader", "initContainers: - command: - quoratectl",
			"suspend: false",
		}},
		{firstCheck, []string{"OTEL_SERVICE_NAME", "QUORATE_LOG_FORMAT value: text", "mountPath: /zones"}},
		{coordinator["Job/q-check"], []string{
			"key: spot", "configMap: name: zones", "- args: - quoratectl - regions - ls",
		}},
		{agent["Job/q-check"], []string{"imagePullSecrets", "pool: core", "key: url name: redis optional: true"}},
		{agent["Deployment/q"], placed},
		{agent["Deployment/q"], extras},
		{agent["Deployment/q"], []string{"QUORATE_REDIS valueFrom: secretKeyRef: key: url name: redis"}},
	} {
		for _, want := range tt.want {
			if strings.Count(tt.object, want) != 1 {
				t.Errorf("want %q once in %s", want, tt.object)
			}
		}
	}
}

func TestThePodsAskForWhatThePlanSays(t *testing.T) {
	t.Parallel()
	page := output(t, "cat", "../docs/capacity.md")
	for chart, object := range map[string]string{
		"coordinator": objects(t, "coordinator", "--set", "regions.us=1")["StatefulSet/q"],
		"agent":       objects(t, "agent", "--set", "region=us,coordinators={a:7600},redis=built-in")["Deployment/q"],
	} {
		plan := regexp.MustCompile(`\| ` + chart + ` \| (\d+) CPUs?, (\d+) MB`).FindStringSubmatch(page)
		if plan == nil || !strings.Contains(object, `requests: cpu: "`+plan[1]+`" memory: `+plan[2]+"Mi") {
			t.Errorf("the plan has %q, and the chart %s", plan, object)
		}
	}
}

func TestValuesThatCannotWorkAreRefused(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ chart, values, want string }{
		{"coordinator", "regions.us=1,backup.schedule=@hourly", "specify a claim"},
		{"coordinator", "regions.us=1,settings.webhook_secret.name=hook", "key"},
		{"agent", "region=us,coordinators={a:7600}", "set it to the URL"},
		{"coordinator", tlsSecrets + ",replicas=5", "each of the 5 replicas"},
		{"coordinator", tlsSecrets + ",tlsSecrets.operator=", "an operator's certificate"},
		{"coordinator", "regions.us=1,recover.node=other-0", "not a pod of this release"},
		{"coordinator", "regions.us=1,certificates=,trustedCAs=cas", "trustedCAs: requires certificates"},
		{"agent", someAgents + ",certificates=,trustedCAs=cas", "trustedCAs: requires certificates"},
		{"coordinator", "regions.us=1,hashValues=true", "applies only to rules from xDS"},
		{"coordinator", "regions.false=1", "put it in quotes"},
		{"coordinator", "regions.us=1,settings.node=false", "put it in quotes"},
		{"agent", "region=us,coordinators={a:7600},redis=built-in,settings.admin_hosts={a,true}", "put it in quotes"},
		{"agent", "region=us,coordinators={a:7600},redis=built-in,settings.drain=5", "has no unit"},
	} {
		chart := released(t, tt.chart+"_chart.tgz")
		out, err := exec.Command("helm", "template", chart, "--set", tt.values).CombinedOutput()
		if err == nil || !strings.Contains(string(out), tt.want) {
			t.Errorf("%s: have %v, %s", tt.values, err, out)
		}
	}
}
