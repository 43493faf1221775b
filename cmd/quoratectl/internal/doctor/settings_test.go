package doctor

import (
	"slices"
	"testing"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

func TestAgentsWhoseSettingsDifferAreNamed(t *testing.T) {
	agent := func(name, proxies string) *quoratev1.AgentSettings {
		settings := map[string]string{"quota_mode": "false"}
		if proxies != "" {
			settings["trusted_proxies"] = proxies
		}
		return &quoratev1.AgentSettings{Region: "eu", Agent: name, Settings: settings}
	}
	same := []*quoratev1.AgentSettings{agent("a", "10.0.0.0/8"), agent("b", "10.0.0.0/8"), agent("library", "")}
	if have := checkSettings(same); have != nil {
		t.Errorf("have %+v", have)
	}
	have := checkSettings(append(same, agent("c", "empty")))
	want := []string{"eu/a, eu/b: trusted_proxies is 10.0.0.0/8", "eu/c: trusted_proxies is empty"}
	if len(have) != 1 || !slices.Equal(have[0].Details, want) || have[0].Advice == "" {
		t.Errorf("have %+v", have)
	}
}
