package rulefiles

import (
	"cmp"
	"context"
	"log/slog"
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
	// MergeDomains is rules.Input.MergeDomains.
	MergeDomains bool
}

func (d Dir) String() string { return d.Path }

// Watch calls the function of that name.
func (d Dir) Watch(ctx context.Context, log *slog.Logger) <-chan struct{} {
	return Watch(ctx, log, cmp.Or(d.Poll, 3*time.Second), d.Path)
}

// Read returns the sources of Find.
func (d Dir) Read(inForce []quota.Source) ([]quota.Source, error) {
	found, err := d.Find(inForce)
	return found.Sources, err
}

// Find reads the documents. The names of the sources are the same on all nodes, wherever the directory is.
func (d Dir) Find(inForce []quota.Source) (Found, error) {
	found, err := Reader{MergeDomains: d.MergeDomains}.Reread(inForce, d.Path)
	for i, name := range found.Names {
		found.Sources[i].Name = name
	}
	return found, err
}

// Central implements coordinator.RuleSource. Kubernetes updates a ConfigMap on all machines within about a minute.
func (d Dir) Central() (bool, time.Duration) { return d.Shared, 2 * time.Minute }
