package health

import (
	"fmt"
	"slices"
)

// Version is what `cluster status` and `doctor` say about the version. Scripts depend on the JSON names.
type Version struct {
	// ClusterVersion is 0 if no node with a cluster answers.
	ClusterVersion uint32 `json:"cluster_version"`
	// UpgradeTo is a later version that all nodes which answer know, 0 if there is none.
	UpgradeTo uint32 `json:"upgrade_to"`
}

func versionOf(nodes []Node) (v Version) {
	var protocols []uint32
	for _, n := range nodes {
		if n.Cluster != "" {
			v.ClusterVersion, protocols = max(v.ClusterVersion, n.ClusterVersion), append(protocols, n.Protocol)
		}
	}
	if len(protocols) > 0 && slices.Min(protocols) > v.ClusterVersion {
		v.UpgradeTo = slices.Min(protocols)
	}
	return v
}

// Describe names the version, and a later one that is available.
func (v Version) Describe() string {
	if v.UpgradeTo == 0 {
		return fmt.Sprintf("version %d", v.ClusterVersion)
	}
	return fmt.Sprintf("version %d, and %d is available: see quoratectl cluster upgrade --dry-run",
		v.ClusterVersion, v.UpgradeTo)
}
