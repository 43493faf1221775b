package denied

import (
	"strconv"
	"testing"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
)

func TestAFloodOfKeysIsBoundedAndSparesAKeyThatIsProbed(t *testing.T) {
	var p Probes
	forAnHour := Denial{Cost: 700, MinWait: time.Hour, MaxWait: time.Hour}
	p.Add(t.Context(), nil, 0, "probed", forAnHour)
	for i := range 3 * MaxKeys {
		p.Add(t.Context(), nil, 0, quota.Key(strconv.Itoa(i)), forAnHour)
		if i%1000 == 0 {
			p.Find(t.Context(), nil, 0, "probed")
		}
	}
	kept := 0
	for i := range p.table.shards {
		kept += p.table.shards[i].records.Len()
	}
	cost, left := p.Find(t.Context(), nil, time.Minute, "probed")
	if kept > MaxKeys || cost != 700 || left != 59*time.Minute {
		t.Errorf("have %d keys, and a cost of %v for %v", kept, cost, left)
	}
}
