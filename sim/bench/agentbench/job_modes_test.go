package agentbench

import (
	"strings"
	"testing"
)

func TestTheTableOfModes(t *testing.T) {
	table := func(peer string) string {
		var all []JobResult
		for n, j := range (JobConfig{Jobs: ModeJobs(), Peer: peer}).plan() {
			for i, e := range j.entrants {
				x := float64(4 - i)
				figures := JobFigures{AllUS: 100 * x * float64(n), P99MS: x * x, RaftEntries: x - 2, IdleWakeUps: 10 * x}
				round := JobRound{JobFigures: figures}
				if j.name == fullModesJob && e.name == localFirst {
					round.Denied = 1
				}
				all = append(all, JobResult{Job: j.name, System: e.name, JobFigures: figures, Rounds: []JobRound{round}})
			}
		}
		var text strings.Builder
		writeModes(&text, all, []TraceFloodResult{
			{System: strictMode, Traced: 80, Ratio: 0.8},
			{System: localFirst, Traced: 90, Ratio: 0.9},
		})
		return strings.ReplaceAll(text.String(), "\t", "|")
	}
	const want = `
enforcement modes beside the peer
|strict|local_first|peer|strict/peer|local_first/peer|
plan at full load, CPU us|400|300|200|2.00|1.50|  NOT CLEAN
plan at 1000 a second, CPU us|2000|1500|1000|2.00|1.50|
plan at 1000 a second, p99 ms|16.00|9.00|4.00|4.00|2.25|
rate limit alone at full load, CPU us|800|600|400|2.00|1.50|
rate limit alone at 1000 a second, CPU us|1200|900|600|2.00|1.50|
new addresses at 500 a second, CPU us|1600|1200|800|2.00|1.50|
new addresses, Raft entries/s|2.0|1.0|0.0|-|-|
idle server, wake-ups/s|40|30|20|-|-|
overload, with trace ids / with none|0.80|0.90|-|-|-|
overload with trace ids, per CPU s|80|90|-|-|-|
`
	if have := table("peer"); have != want {
		t.Errorf("have %s\nwant %s", have, want)
	}
	if have := table(""); !strings.Contains(have, "p99 ms|16.00|9.00|-|-|-|") {
		t.Errorf("without a peer, have %s", have)
	}
}
