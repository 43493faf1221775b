package agentbench

import (
	"os"
	"strconv"
	"testing"
	"time"

	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
	"github.com/quorate/quorate/regional/redisbucket/redistest"
)

func TestMain(m *testing.M) {
	Main()
	os.Exit(m.Run())
}

// Each iteration gives one more customer a custom rate limit, which an agent loads with all the others. Its peak memory
// must stay below the 256 MB of the capacity plan. Run it with -benchtime 12x, and without GOGC.
func BenchmarkAgentBeside19000CustomRates(b *testing.B) {
	redistest.SkipIfMissing(b)
	must := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	d := &deployment{setup: setup{system: Quorate, agents: 1}}
	b.Cleanup(func() { must(d.stop()) })
	must(d.start(b.Context(), programs{}, 0))
	customers := 19_000
	must(importRows(b.Context(), d.world, 0, customers, customRateOf))
	for b.Loop() {
		must(importRows(b.Context(), d.world, customers, customers+1, customRateOf))
		customers++
		time.Sleep(time.Second) // for the agent to load it
	}
	peak, err := peakMB(d.servers[0].server.cmd.Process.Pid)
	must(err)
	b.ReportMetric(float64(peak), "peak-MB")
	b.ReportMetric(0, "ns/op")
}

func customRateOf(customer int) *quoratev1.CustomerRow {
	keys := map[string]string{string(rateAlone): strconv.Itoa(customer)}
	return &quoratev1.CustomerRow{Keys: keys, Rate: new("100/minute")}
}
