//go:build install

package install

import (
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// compose reads a compose file like `docker compose config`, with which it shares the code.
const compose = "github.com/compose-spec/compose-go/v2/cmd@v2.16.0"

type project struct {
	Services map[string]service
}

type service struct {
	Image       string
	Command     []string
	Environment map[string]string
	Healthcheck struct{ Test []string }
	Volumes     []struct{ Type, Source, Target string }
}

// withStrictLimits returns a copy of the directory of rules in which api.yaml is strict, so that its sum is exact.
func withStrictLimits(t *testing.T, rules string) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(rules)); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "api.yaml")
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	strict := strings.ReplaceAll(string(text), "enforcement: local_first", "enforcement: strict")
	if err := os.WriteFile(file, []byte(strict), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// The processes of the compose file run as it says, and one limit holds over both regions.
func TestCompose(t *testing.T) {
	var p project
	if err := json.Unmarshal([]byte(output(t, "go", "run", compose, "--format", "json", "compose.yaml")), &p); err != nil {
		t.Fatal(err)
	}
	c := newContainers(t, slices.Sorted(maps.Keys(p.Services))...)
	for name, s := range p.Services {
		mounts := map[string]string{}
		for _, v := range s.Volumes {
			if v.Type != "bind" {
				continue
			}
			if _, err := os.Stat(v.Source); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			mounts[v.Target] = v.Source
			if v.Target == "/rules" {
				mounts[v.Target] = withStrictLimits(t, v.Source)
			}
		}
		switch {
		case strings.HasPrefix(s.Image, "ghcr.io/quorate/quorate:"):
			c.run(name, c.command(name, s.Command, s.Environment, mounts))
		case strings.HasPrefix(s.Image, "redis:"):
			args := slices.Concat(s.Command[1:], []string{"--bind", c.addresses[name], "--save", "", "--dir", t.TempDir()})
			redis := &container{Cmd: exec.Command(s.Command[0], args...)}
			c.run(name, redis)
		}
	}
	status := c.command("coordinator-1", []string{"quoratectl", "cluster", "status", "--wait", "30s"}, p.Services["coordinator-1"].Environment, nil)
	if err := status.Run(); err != nil {
		t.Errorf("quoratectl cluster status: %v\n%s", err, status.log.String())
	}
	ask := func(region, hits string) int {
		return c.get("agent-"+region+"-1", "8080", "/v1/check?domain=api&user=ann&hits="+hits)
	}
	for _, region := range []string{"us", "eu"} {
		name := "agent-" + region + "-1"
		agent := p.Services[name]
		c.await(name+" is healthy", func() bool {
			return c.command(name, agent.Healthcheck.Test[1:], agent.Environment, nil).Run() == nil
		})
		c.await(region+" answers", func() bool { return ask(region, "0") == 200 })
	}
	admitted, start := 0, time.Now()
	for denied := 0; denied < 2; { // until both regions deny, one after the other
		for _, region := range []string{"us", "eu"} {
			if denied++; ask(region, "50") == 200 {
				admitted, denied = admitted+50, 0
			}
		}
	}
	if most := 1000 + 1000*time.Since(start).Minutes(); admitted < 500 || float64(admitted) > most {
		t.Errorf("both regions together have admitted %d requests, and the limit is 1000 a minute", admitted)
	}
	if have := c.get("coordinator-1", "7680", "/"); have != 200 {
		t.Errorf("the console answers %d", have)
	}
	settings, err := os.ReadFile("prometheus/prometheus.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, target := range regexp.MustCompile(`"([a-z0-9-]+):(\d+)"`).FindAllStringSubmatch(string(settings), -1) {
		if have := c.get(target[1], target[2], "/metrics"); have != 200 {
			t.Errorf("Prometheus asks %s:%s, and the answer is %d", target[1], target[2], have)
		}
	}
}
