package main

import (
	"context"
	"slices"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// fakeVersions is the version state of a fakeCluster. Nodes and agents not listed in old support version 17.
type fakeVersions struct {
	cluster uint32
	old     []string
}

func (v fakeVersions) protocolOf(node string) uint32 {
	if slices.Contains(v.old, node) {
		return 16
	}
	return 17
}

type fakeUpgrades struct {
	quoratev1.UnimplementedClusterServer
	node *fakeNode
}

func (f fakeUpgrades) PreviewUpgrade(ctx context.Context, _ *quoratev1.PreviewUpgradeRequest) (*quoratev1.UpgradeResponse, error) {
	if err := f.node.lead(ctx); err != nil {
		return nil, err
	}
	defer f.node.cluster.mu.Unlock()
	v := f.node.cluster.versions
	if slices.Contains(v.old, f.node.name) {
		return &quoratev1.UpgradeResponse{From: v.cluster, To: v.cluster}, nil
	}
	a := &quoratev1.UpgradeResponse{From: v.cluster, To: 17}
	if v.cluster == 16 {
		a.Changes = []*quoratev1.VersionChange{
			{Version: 17, Text: "One thing changes."}, {Version: 17, Text: "So does another."},
		}
	}
	for _, name := range v.old {
		o := &quoratev1.UpgradeObstacle{Kind: "coordinator", Name: name, Protocol: 16, Reason: "supports only version 16"}
		if name == "e1" {
			o.Kind = "agent"
			o.Region = "eu"
		}
		a.Obstacles = append(a.Obstacles, o)
	}
	return a, nil
}

func (f fakeUpgrades) Upgrade(ctx context.Context, q *quoratev1.UpgradeRequest) (*quoratev1.UpgradeResponse, error) {
	a, err := f.PreviewUpgrade(ctx, nil)
	if err != nil {
		return nil, err
	}
	f.node.cluster.mu.Lock()
	defer f.node.cluster.mu.Unlock()
	f.node.cluster.versions.cluster = q.GetVersion()
	a.Changed = true
	return a, nil
}
