package main

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/coordinator/rules"
	"github.com/quorate/quorate/deployments/quoratetest"
)

func TestBadUsage(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "shop.yaml", oncePerDay)
	t.Chdir(dir)
	for _, c := range []struct {
		reason string
		args   []string
		want   string
	}{
		{"no document", nil, "run: quorate-dev shop.yaml"},
		{"a document that is not there", []string{"shpo.yaml"}, "shpo.yaml: no such file"},
		{"an unknown flag", []string{"--prot", "1", "shop.yaml"}, "--prot"},
		{"an unknown level", []string{"--log-level", "loud", "shop.yaml"}, `"loud" is not one of debug`},
		{"no region", []string{"--regions", "", "shop.yaml"}, "at least one name"},
		{
			"a region twice", []string{"--port", "0", "--coordinator-port", "0", "--regions", "eu,eu", "shop.yaml"},
			`"eu" is listed twice`,
		},
		{"no ports left", []string{"--port", "65530", "shop.yaml"}, "65530 leaves too few ports for 2 regions"},
		{
			"a ready file that is something else", []string{"--ready-file", "shop.yaml", "shop.yaml"},
			"shop.yaml exists and is not a ready file",
		},
	} {
		var out, talk bytes.Buffer
		code := cli.Run(t.Context(), command(), c.args, &out, &talk)
		if code != cli.Usage || !strings.Contains(talk.String(), c.want) || out.Len() > 0 {
			t.Errorf("%s: have code %d, stdout %q, stderr %q, want %d and %q", c.reason, code, out.String(), talk.String(), cli.Usage, c.want)
		}
	}
	if text, err := os.ReadFile("shop.yaml"); err != nil || string(text) != oncePerDay {
		t.Errorf("the rules are now %q, %v", text, err)
	}
}

func TestPorts(t *testing.T) {
	o := options{regions: []string{"us", "eu"}, host: "127.0.0.1", port: 8080, coordinatorPort: 7600}
	cfg, err := o.config()
	want := []quoratetest.RegionConfig{
		{Name: "us", HTTPAddr: "127.0.0.1:8080", GRPCAddr: "127.0.0.1:8081"},
		{Name: "eu", HTTPAddr: "127.0.0.1:8090", GRPCAddr: "127.0.0.1:8091"},
	}
	if err != nil || cfg.CoordinatorAddr != "127.0.0.1:7600" || !slices.Equal(cfg.Regions, want) {
		t.Errorf("have %+v, %v", cfg, err)
	}
}

func TestExplainCommand(t *testing.T) {
	for _, c := range []struct {
		name, domain string
		entries      []rules.Entry
		words        string
	}{
		{"plain", "shop", []rules.Entry{{Key: "api_key", Value: "k1"}}, "--domain shop api_key=k1"},
		{"a path", "shop", []rules.Entry{{Key: "path", Value: "/api/1"}}, "--domain shop path=/api/1"},
		{
			"quotes and spaces", "my shop", []rules.Entry{{Key: "who", Value: "o'neill"}},
			`--domain 'my shop' who='o'\''neill'`,
		},
		{"a reserved name", "shop", []rules.Entry{{Key: "domain", Value: "a&b"}}, `--domain shop domain='a&b'`},
	} {
		s := &session{cluster: &quoratetest.Cluster{CoordinatorAddr: "127.0.0.1:7600"}}
		if have, want := s.command("explain", c.domain, c.entries), "quoratectl explain "+c.words; have != want {
			t.Errorf("%s: want %s, have %s", c.name, want, have)
		}
	}
}

func TestSummary(t *testing.T) {
	changes := []rules.Change{{RuleID: "a", Kind: rules.Added, Detail: "1 per day"}, {RuleID: "b", Kind: rules.Removed, Detail: "2 per day"}}
	for _, c := range []struct {
		changes []rules.Change
		want    string
	}{
		{nil, "the edit does not change any rule"},
		{changes, "a added (1 per day), b removed (2 per day)"},
		{slices.Concat(changes, changes, changes), "a added (1 per day), b removed (2 per day), a added (1 per day), and 3 more"},
	} {
		if have := summary(c.changes); have != c.want {
			t.Errorf("want %q, have %q", c.want, have)
		}
	}
}
