package fsm

import (
	"fmt"

	"github.com/quorate/quorate/coordinator/quota"
)

// fromVersion leaves out the first version, because its nodes refuse the field.
func fromVersion(v quota.ClusterVersion) uint32 {
	if v == quota.FirstVersion {
		return 0
	}
	return uint32(v)
}

// toVersion returns ErrFormat for a version that this node does not know: it could not follow such a cluster.
func toVersion(stored uint32) (quota.ClusterVersion, error) {
	switch v := quota.ClusterVersion(stored); {
	case v > quota.NewestVersion:
		return 0, fmt.Errorf("%w: cluster version %d, this node supports up to %d", ErrFormat, v, quota.NewestVersion)
	case v == quota.FirstVersion:
		return 0, fmt.Errorf("%w: cluster version %d is never written", ErrCorrupt, v)
	default:
		return v, nil
	}
}
