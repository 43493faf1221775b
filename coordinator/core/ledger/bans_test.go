package ledger

import (
	"errors"
	"fmt"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestBansNeitherTakeNorFreeThePlacesOfBlocks(t *testing.T) {
	keys := func(format string, n int) (all []quota.Key) {
		for i := range n {
			all = append(all, quota.Key(fmt.Sprintf(format, i)))
		}
		return all
	}
	var blocks Blocks
	for i, op := range []SetBlocks{
		{Add: keys("api|user=%d#ban", 300), Until: 10},
		{Add: keys("api|user=%d", MaxBlocks)},
		{Add: keys("api|ip=%d#ban", 300), Until: 30},
		{Remove: keys("api|ip=%d#ban", 200), Now: 20 * quota.Second},
	} {
		var err error
		if blocks, err = blocks.With(op); err != nil {
			t.Fatalf("operation %d: %v", i, err)
		}
	}
	if _, err := blocks.With(SetBlocks{Add: keys("api|team=%d", 1)}); !errors.Is(err, ErrBlocks) {
		t.Errorf("one block too many: have %v", err)
	}
}
