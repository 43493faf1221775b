package telemetry

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
)

// Registry registers the metrics of one agent, and removes them when the agent ends. So an agent can be
// opened again with the same registry, for example because the first attempt took too long.
type Registry struct {
	prometheus.Registerer
	all []prometheus.Collector
	err error // why some could not be registered
}

// MustRegister does not panic: see Err.
func (r *Registry) MustRegister(all ...prometheus.Collector) {
	for _, c := range all {
		if err := r.Register(c); err != nil {
			r.err = errors.Join(r.err, err)
			continue
		}
		r.all = append(r.all, c)
	}
}

// Err says why some metrics could not be registered. It is nil if all were.
func (r *Registry) Err() error { return r.err }

// Release removes the metrics that MustRegister has added.
func (r *Registry) Release() {
	for _, c := range r.all {
		r.Unregister(c)
	}
	r.all = nil
}
