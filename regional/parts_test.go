package regional

import (
	"errors"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil/promlint"

	"github.com/quorate/quorate/regional/core/lease"
	"github.com/quorate/quorate/regional/enforce"
	"github.com/quorate/quorate/regional/redisbucket"
)

func TestValidateNamesEveryProblem(t *testing.T) {
	err := Config{
		Region: "a\nb", Coordinators: []string{"c1", ":7600"}, Redis: "http://u:secret@h", GRPCAddr: "8081", RedisPrefix: "{x}", Drain: -1, DenialLog: -1,
	}.Validate()
	if !errors.Is(err, ErrConfig) {
		t.Fatalf("want ErrConfig, have %v", err)
	}
	for _, want := range []string{"region:", `"c1"`, `":7600"`, "redis URL is not one of", "grpc-addr", "redis-prefix",
		"drain", "denial-log: -1"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("no %q in:\n%v", want, err)
		}
	}
	if strings.Contains(err.Error(), "secret") {
		t.Errorf("the password is in:\n%v", err)
	}
	both := Config{Region: "eu", Coordinators: []string{"c1:7600"}, Redis: Embedded, Store: (*redisbucket.Store)(nil), HTTPAddr: ":8080"}
	if err := both.Validate(); !errors.Is(err, ErrConfig) {
		t.Errorf("both a store and Redis: %v", err)
	}
	good := Config{Region: "eu", Coordinators: []string{"c1:7600"}, Redis: Embedded, HTTPAddr: ":8080"}
	if err := good.Validate(); err != nil {
		t.Errorf("good: %v", err)
	}
	if have := good.withDefaults(); have.Agent == "" || have.Agent == good.withDefaults().Agent {
		t.Errorf("default agent names are not unique: %q", have.Agent)
	}
}

func TestMetricsPassTheLinter(t *testing.T) {
	reg := prometheus.NewRegistry()
	a, err := New(Config{Region: "eu", Coordinators: []string{"c1:7600"}, Redis: "redis://127.0.0.1:1", GRPCAddr: "127.0.0.1:0", Registerer: reg})
	if err != nil {
		t.Fatal(err)
	}
	// The metrics with the label rule appear with their first series.
	set := parsed(t, `{domain: shop, descriptors: [{key: user, rate_limit: {unit: second, requests_per_unit: 9}}]}`)
	rule := set.Rules()[0]
	a.observer.Adopted(nil, &lease.Adoption{Set: set})
	unbounded := Decision{Statuses: []enforce.Status{{Rule: rule, Limit: &rule.Limits[0], Reason: enforce.ColdStart}}}
	a.observer.Decided(&Request{Descriptors: make([]Descriptor, 1)}, &unbounded, nil, 0)
	for _, name := range []string{
		"quorate_decisions_total", "quorate_unbounded_admissions_total",
		"quorate_limit_tokens_per_second", "quorate_standing_share_tokens_per_second",
	} {
		if len(counters(t, reg, name)) == 0 {
			t.Errorf("%s has no series", name)
		}
	}
	families, err := reg.Gather()
	if err != nil {
		t.Fatal(err)
	}
	problems, err := promlint.NewWithMetricFamilies(families).Lint()
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range problems {
		t.Errorf("%s: %s", p.Metric, p.Text)
	}
	for _, f := range families {
		if !strings.HasPrefix(f.GetName(), "quorate_") || !strings.HasSuffix(f.GetHelp(), ".") {
			t.Errorf("%s: %q", f.GetName(), f.GetHelp())
		}
	}
	if err := a.Close(); err != nil {
		t.Error(err)
	}
}
