package site

import (
	"path"
	"slices"
	"strconv"
	"strings"
)

// addPrometheusFiles writes the targets of the two jobs. They have files of their own, which Prometheus rereads, so
// that a new machine changes nothing in a configuration that the operator may have edited.
func (b *builder) addPrometheusFiles() {
	if _, exists := b.files[path.Join(PrometheusFolder, "prometheus.yaml")]; !exists {
		b.render(PrometheusFolder, "prometheus.yaml", publicMode, "", nil)
	}
	var coordinators, agents []string
	for _, c := range b.Coordinators {
		coordinators = appendTarget(coordinators, c.Machine, c.Admin)
	}
	for _, a := range b.Agents {
		agents = appendTarget(agents, a.Machine, a.Admin)
	}
	b.addTargets("quorate-coordinators.yaml", coordinators)
	b.addTargets("quorate-agents.yaml", agents)
}

// appendTarget appends the address of a process's metrics, unless its admin port is turned off.
func appendTarget(all []string, m Machine, port int) []string {
	if port == 0 {
		return all
	}
	return append(all, strconv.Quote(m.Address(port)))
}

func (b *builder) addTargets(name string, targets []string) {
	slices.Sort(targets)
	text := "# quoratectl init rewrites this file.\n- targets: [" + strings.Join(targets, ", ") + "]\n"
	b.add(PrometheusFolder, name, []byte(text), publicMode)
}
