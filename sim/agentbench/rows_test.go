package agentbench

import (
	"testing"
	"time"
)

// The recorded run has a peer, three rounds and measurements of 700 ms.
func TestTheRecordedRunFitsIntoSixMinutes(t *testing.T) {
	const measurement, startAndStop = 880 * time.Millisecond, 20 * time.Second // with warm-up and checks
	cfg := Config{Concurrency: []int{1, 50, 200}, Abridged: true, Peer: "peer"}
	took := startAndStop
	for _, w := range Workloads() {
		took += 3 * time.Duration(cfg.rows(w).count()) * measurement
	}
	if took > 6*time.Minute {
		t.Errorf("it takes %s", took)
	}
}

func TestTheRatioToThePeerIsTheMedianOfTheRounds(t *testing.T) {
	var rounds [][]Result
	for _, us := range [][2]float64{{10, 40}, {20, 30}, {30, 90}} { // the medians' ratio is 2
		block := []Result{{System: Quorate, ServerUS: us[0] - 5, RedisUS: 5}, {System: Peer, ServerUS: us[1]}}
		compareWithPeer(block)
		rounds = append(rounds, block)
	}
	if have := medians(rounds); have[0].ToPeer < 2.999 || have[0].ToPeer > 3.001 || have[1].ToPeer != 1 {
		t.Errorf("want 3 and 1, have %+v", have)
	}
}
