package uses

import (
	"strconv"
	"testing"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestATallyAsksForAReportBeforeItOverflows(t *testing.T) {
	var tally Counter
	keys := 0
	for keys < maxKeys && !tally.Add(0, Use{Key: quota.Key(strconv.Itoa(keys))}) {
		keys++
	}
	if keys < maxReported/4 || keys > maxReported/2 {
		t.Errorf("it is crowded with %d keys, want nearly half of %d", keys, maxReported)
	}
}
