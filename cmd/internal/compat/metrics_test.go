//go:build compat

package compat

import (
	"log/slog"
	"regexp"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/cmd/internal/tlsfiles"
	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/regional"
)

// findMetrics returns what an agent and a coordinator register, as "BINARY METRIC" and "BINARY METRIC LABEL".
// /metrics would show only those that have a value at the moment.
func findMetrics(t *testing.T, _ names) names {
	found := names{}
	agentMetrics := recorder{"quorate-agent", found}
	nodeMetrics := recorder{"quorate-coordinator", found}
	agent := must(regional.New(regional.Config{
		Region: "eu", Coordinators: []string{"127.0.0.1:1"}, Redis: regional.Embedded, EnvoyproxyMetrics: true,
		Registerer: agentMetrics,
	}))(t)
	defer agent.Close()
	must(coordinator.New(coordinator.Config{
		Node: "n1", DataDir: t.TempDir(), RaftAddr: "127.0.0.1:1", GRPCAddr: "127.0.0.1:2",
		InitialCluster: "n1=127.0.0.1:1", Registerer: nodeMetrics,
	}))(t)
	files := tlsfiles.New(slog.New(slog.DiscardHandler))
	agentMetrics.MustRegister(files)
	nodeMetrics.MustRegister(files)
	return found
}

// recorder is a prometheus.Registerer that only records metric and label names.
type recorder struct {
	binary string
	found  names
}

var (
	// descPattern parses the string form of a prometheus.Desc, which has no accessors.
	descPattern  = regexp.MustCompile(`^Desc\{fqName: "(\w+)".*constLabels: \{(.*)\}, variableLabels: \{(.*)\}\}$`)
	labelPattern = regexp.MustCompile(`(\w+)(?:="[^"]*")?`)
)

func (r recorder) MustRegister(collectors ...prometheus.Collector) {
	descs := make(chan *prometheus.Desc)
	go func() {
		defer close(descs)
		for _, c := range collectors {
			c.Describe(descs)
		}
	}()
	for d := range descs {
		m := descPattern.FindStringSubmatch(d.String())
		if m == nil {
			panic("cannot read " + d.String())
		}
		r.found.add(r.binary, m[1])
		for _, l := range labelPattern.FindAllStringSubmatch(m[2]+","+m[3], -1) {
			r.found.add(r.binary, m[1], l[1])
		}
	}
}

func (r recorder) Register(c prometheus.Collector) error {
	r.MustRegister(c)
	return nil
}

func (recorder) Unregister(prometheus.Collector) bool { return true }
