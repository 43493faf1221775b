package operations

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// A new cluster gets its first agents, which start in shadow mode and then begin to enforce, one after the other.
func TestTheToolsFollowARollout(t *testing.T) {
	t.Parallel()
	const rules = `{domain: edge, enforcement: local_first,
		descriptors: [{key: user, rate_limit: {unit: hour, requests_per_unit: 20}}]}`
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"us"}, Rules: []string{rules}})
	awaitLines(t, c, "doctor", `agents +WRONG +no agent is connected\..*`,
		`regions +WRONG +us has no connected agent\. Start quorate-agent there\..*`,
		`rules +ok +version 1, which us will get when an agent connects`)
	awaitLines(t, c, "regions ls", `us .* none \(version 1 pending\)`)

	redis := redistest.Run(t).URL()
	first := c.StartAgent(t, "us-1", redis, c.Endpoints, harness.PatientRedis, "--shadow-mode")
	awaitLines(t, c, "doctor", `shadow mode +ok +us denies nothing, .*\(us-1\)`, `rules +ok +version 1 in all regions`)

	second := c.StartAgent(t, "us-2", redis, c.Endpoints, harness.PatientRedis)
	awaitLines(t, c, "doctor", `shadow mode +warning +us admits requests over its limits, .*\(us-1\)\. .*`)
	awaitLines(t, c, "regions ls", `REGION .* SHADOW MODE`, `us .* us-1,us-2 .* version 1 +us-1`)
	for agent, gauge := range map[*harness.Agent]string{first: "1", second: "0"} {
		metrics := harness.Get(t, "http://"+agent.AdminAddr+"/metrics").Body
		if !strings.Contains(metrics, "\nquorate_shadow_mode "+gauge+"\n") {
			t.Errorf("%v: want quorate_shadow_mode %s", agent.Args, gauge)
		}
		if logged := strings.Contains(agent.Log(t), "shadow mode (dry run) is on"); logged != (agent == first) {
			t.Errorf("%v: logs shadow mode: %t", agent.Args, logged)
		}
	}

	first.Stop(t)
	c.StartAgent(t, "us-1", redis, c.Endpoints, harness.PatientRedis)
	report := awaitLines(t, c, "doctor", `agents +ok +2 agents \(us 2\)`)
	if word := regexp.MustCompile(`(?i)shadow|bill|budget|invoice`).FindString(report); word != "" {
		t.Errorf("doctor says %q of a cluster that only enforces rate limits:\n%s", word, report)
	}
	awaitLines(t, c, "regions ls", `REGION .* RULES`)
}

func TestDoctorWarnsOfARedisWithoutAppendonly(t *testing.T) {
	t.Parallel()
	const rules = `{domain: edge, descriptors: [{key: user, rate_limit: {unit: hour, requests_per_unit: 20}}]}`
	c := harness.StartCoordinators(t, harness.Config{Regions: []string{"eu", "us"}, Rules: []string{rules}})
	c.StartAgent(t, "eu-1", redistest.Run(t, "--appendonly", "yes").URL(), c.Endpoints, harness.PatientRedis)
	primary := redistest.Run(t)
	harness.Must(t, redistest.Run(t).ReplicaOf(primary)) // a primary that restarts at once wipes it
	c.StartAgent(t, "us-1", primary.URL(), c.Endpoints, harness.PatientRedis)
	awaitLines(t, c, "doctor", `regions +ok +2 regions`,
		`persistence +warning +Redis in us has appendonly off, .*`)
}

func TestAnAgentWarnsOfHeadersInShadowMode(t *testing.T) {
	t.Parallel()
	const (
		shadow  = "SHADOW_MODE=true"
		headers = "LIMIT_RESPONSE_HEADERS_ENABLED=true"
	)
	warning := regexp.MustCompile(`WARN.*shadow mode still adds rate limit headers`)
	for _, tt := range []struct {
		env  []string
		want bool
	}{
		{[]string{shadow, headers}, true},
		{[]string{shadow, "QUORATE_HEADERS=envoyproxy"}, true},
		{[]string{shadow}, false},
		{[]string{headers}, false},
	} {
		agent := harness.Background(t, tt.env, "quorate-agent", "--region", "us", "--redis", "embedded",
			"--coordinators", harness.Address(t), "--grpc-addr", harness.Address(t), "--http-addr", "", "--admin-addr", "")
		harness.Await(t, "the agent starts", func() error {
			if !strings.Contains(agent.Log(t), "agent is starting") {
				return errors.New("it has not logged that")
			}
			return nil
		})
		if have := warning.MatchString(agent.Log(t)); have != tt.want {
			t.Errorf("%v: warns: have %t, want %t", tt.env, have, tt.want)
		}
	}
}

// awaitLines repeats a command of quoratectl until each pattern matches a whole line, and returns its output.
func awaitLines(t *testing.T, c *harness.Cluster, command string, patterns ...string) (output string) {
	t.Helper()
	harness.Await(t, command+" has the expected lines", func() error {
		stdout, _, _ := harness.Output(c.Command(strings.Fields(command)...)) // doctor fails with one coordinator
		output = string(stdout)
		for _, pattern := range patterns {
			if !regexp.MustCompile(`(?m)^` + pattern + `$`).MatchString(output) {
				return fmt.Errorf("no line matches %q in\n%s", pattern, output)
			}
		}
		return nil
	})
	return output
}
