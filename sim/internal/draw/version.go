package draw

import "github.com/quorate/quorate/coordinator/quota"

// startsBefore reports whether the run starts at a cluster version older than v. Version 0 means the newest.
func (w *World) startsBefore(v quota.ClusterVersion) bool {
	return w.ClusterVersion != 0 && w.ClusterVersion < v
}
