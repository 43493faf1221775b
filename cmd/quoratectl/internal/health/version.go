package health

import (
	"fmt"
	"slices"
)

// Version is the version information in `cluster status` and `doctor`. Scripts depend on the JSON names.
type Version struct {
	// ClusterVersion is 0 if no cluster member responded.
	ClusterVersion uint32 `json:"cluster_version"`
	// UpgradeTo is a newer version that all reachable nodes support, or 0 if there is none.
	UpgradeTo uint32 `json:"upgrade_to"`
}

func versionOf(nodes []Node) (v Version) {
	var protocols []uint32
	for _, n := range nodes {
		if n.Cluster != "" {
			v.ClusterVersion = max(v.ClusterVersion, n.ClusterVersion)
			protocols = append(protocols, n.Protocol)
		}
	}
	if len(protocols) > 0 && slices.Min(protocols) > v.ClusterVersion {
		v.UpgradeTo = slices.Min(protocols)
	}
	return v
}

// Describe formats the current version, and any available upgrade.
func (v Version) Describe() string {
	if v.UpgradeTo == 0 {
		return fmt.Sprintf("version %d", v.ClusterVersion)
	}
	return fmt.Sprintf("version %d, and %d is available: see quoratectl cluster upgrade --dry-run",
		v.ClusterVersion, v.UpgradeTo)
}
