package rulefiles

import (
	"cmp"
	"context"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

// Dir is a directory of rule documents as a coordinator.RuleSource.
type Dir struct {
	Path string
	Poll time.Duration // how often to read it without a sign of a change; default 3 s
	// Shared says that all nodes have the same directory, for example a ConfigMap. Then its documents count also if they have
	// changed while a node did not run.
	Shared bool
}

func (d Dir) String() string { return d.Path }

// Watch calls the function of that name.
func (d Dir) Watch(ctx context.Context, log *slog.Logger) <-chan struct{} {
	return Watch(ctx, log, cmp.Or(d.Poll, 3*time.Second), d.Path)
}

// Read reads the documents. Their names are the same on all nodes, wherever the directory is.
func (d Dir) Read(inForce []quota.Source) ([]quota.Source, error) {
	sources, err := Reread(inForce, d.Path)
	for i := range sources {
		sources[i].Name = filepath.Base(sources[i].Name)
	}
	return sources, err
}

// Central implements coordinator.RuleSource. Kubernetes updates a ConfigMap on all machines within about a minute.
func (d Dir) Central() (bool, time.Duration) { return d.Shared, 2 * time.Minute }
