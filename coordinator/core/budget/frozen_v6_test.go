package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestNoDefaultGrowsWhileAccountsMayMoveAtVersion6(t *testing.T) {
	renameASpentBudget(t, quota.ScaleVersion)
}
