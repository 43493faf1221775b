package manual

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/deployments/internal/e2e/harness"
	"github.com/quorate/quorate/regional"
)

// metricsTable lists the metrics of the "agent" or the "coordinator" whose names begin with a prefix, as in
// "agent quorate_". It asks the collectors, because /metrics shows only the metrics that have a value.
func metricsTable(t *testing.T, argument string) string {
	program, prefix, _ := strings.Cut(argument, " ")
	described := descriptions{}
	if program == "agent" {
		agent, err := regional.New(regional.Config{
			Region: "eu", Coordinators: []string{"127.0.0.1:1"}, Redis: regional.Embedded, EnvoyproxyMetrics: true,
			Registerer: described,
		})
		harness.Must(t, err)
		harness.Must(t, agent.Close())
	} else {
		_, err := coordinator.New(coordinator.Config{
			Node: "n1", DataDir: t.TempDir(), RaftAddr: "127.0.0.1:1", GRPCAddr: "127.0.0.1:2",
			InitialCluster: "n1=127.0.0.1:1", Registerer: described,
		})
		harness.Must(t, err)
	}
	var rows [][]string
	for _, description := range slices.Sorted(maps.Keys(described)) {
		m := descriptionParts.FindStringSubmatch(description)
		if m == nil {
			t.Fatalf("cannot read %s", description)
		}
		meaning, err := strconv.Unquote(m[2])
		harness.Must(t, err)
		labels := labelName.FindAllString(labelValue.ReplaceAllString(m[3]+","+m[4], ""), -1)
		if strings.HasPrefix(m[1], prefix) {
			rows = append(rows, []string{asCode(m[1]), asCode(labels...), asProse(firstSentence(meaning))})
		}
	}
	// A metric with a constant label has a description for each value.
	rows = slices.CompactFunc(rows, slices.Equal)
	return markdownTable([]string{"metric", "labels", "meaning"}, rows)
}

var (
	// descriptionParts parses the string form of a prometheus.Desc, which has no accessors.
	descriptionParts = regexp.MustCompile(`^Desc\{fqName: "(\w+)", help: ("(?:[^"\\]|\\.)*").*` +
		`constLabels: \{(.*)\}, variableLabels: \{(.*)\}\}$`)
	labelValue = regexp.MustCompile(`="[^"]*"`)
	labelName  = regexp.MustCompile(`\w+`)
)

// descriptions is a prometheus.Registerer that keeps only how the collectors describe their metrics.
type descriptions map[string]bool

func (d descriptions) MustRegister(collectors ...prometheus.Collector) {
	descs := make(chan *prometheus.Desc)
	go func() {
		defer close(descs)
		for _, c := range collectors {
			c.Describe(descs)
		}
	}()
	for desc := range descs {
		d[desc.String()] = true
	}
}

func (d descriptions) Register(c prometheus.Collector) error {
	d.MustRegister(c)
	return nil
}

func (descriptions) Unregister(prometheus.Collector) bool { return true }
