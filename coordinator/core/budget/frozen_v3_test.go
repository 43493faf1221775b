package budget

import (
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestRandomWorldsAtVersion3(t *testing.T) { randomWorlds(t, quota.BudgetVersion, *worlds/10) }
