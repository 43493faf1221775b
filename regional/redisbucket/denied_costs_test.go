package redisbucket

import (
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

// The rights of the sample are enough, on one server and in a cluster.
func TestAgentsShareADeniedCost(t *testing.T) {
	t.Parallel()
	one, many := redistest.Run(t), redistest.RunCluster(t, 3, false)
	allowAgents(t, append([]*redistest.Server{one}, many.Nodes...)...)
	user := func(c *Config) { c.Prefix, c.Username, c.Password = "quorate:", "quorate", "PASSWORD" }
	for _, url := range []string{one.URL(), many.URL()} {
		var writer, reader enforce.DeniedCosts = openAt(t, url, user), openAt(t, url, user)
		for _, step := range []struct {
			reason         string
			cost           quota.Tokens
			life, wantLeft time.Duration
		}{
			{"the first cost", quota.MaxTokens, time.Hour, time.Hour},
			{"a shorter wait keeps the longer", 7, time.Minute, time.Hour},
			{"0 removes it", 0, 0, 0},
		} {
			if err := writer.SetDeniedCost(t.Context(), "name", step.cost, step.life); err != nil {
				t.Fatal(err)
			}
			cost, left, err := reader.DeniedCost(t.Context(), "name")
			if err != nil || cost != step.cost || left.Round(10*time.Minute) != step.wantLeft {
				t.Errorf("%s: have %v for %v, %v", step.reason, cost, left, err)
			}
		}
	}
}
