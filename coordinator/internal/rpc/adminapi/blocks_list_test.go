package adminapi

import (
	"testing"

	"github.com/quorate/quorate/coordinator/core/ledger"
	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/rules"
)

func TestTheIndexHasOnlyTheBlocksOfItsDomain(t *testing.T) {
	domains := []string{"shop", "shop2", "shop|eu"}
	var op ledger.SetBlocks
	for _, domain := range domains {
		op.Add = append(op.Add, rules.Identity{Domain: domain, Parts: []rules.Part{{Key: "user", Value: "eve"}}}.Key())
	}
	blocks, err := ledger.Blocks{}.With(op)
	if err != nil {
		t.Fatal(err)
	}
	for _, indexed := range domains {
		for _, asked := range domains {
			found := false
			indexOf(indexed, blocks, 0).Each(asked, []rules.Entry{{Key: "user", Value: "eve"}}, func(quota.Block) bool {
				found = true
				return false
			})
			if found != (asked == indexed) {
				t.Errorf("the index of %s has the block of %s: %t", indexed, asked, found)
			}
		}
	}
}
