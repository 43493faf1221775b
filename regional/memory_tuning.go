package regional

import (
	"os"
	"runtime"
	"runtime/debug"
	runtimemetrics "runtime/metrics"
)

// collectPercent is by how much the heap of an agent's process may grow between two garbage
// collections. An agent uses only a few megabytes. With Go's 100 % the collector would run all the
// time, and take a quarter of the time of a decision on a hot key.
const collectPercent = 400

// Five times a large heap would be too much, so it grows by maxGrowthBytes, or by leastPercent if that is more.
const (
	maxGrowthBytes = 64 << 20
	leastPercent   = 50
)

// TuneProcess sets the garbage collector for a process that only runs an agent, like quorate-agent.
// It does nothing if the environment has GOGC; GOMEMLIMIT works as always. Do not call it in an
// application that embeds an agent.
func TuneProcess() {
	if os.Getenv("GOGC") == "" {
		tuneCollector(0)
	}
}

// tuneCollector replaces the present setting, now and after each collection.
func tuneCollector(present int) {
	live := []runtimemetrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}}
	runtimemetrics.Read(live)
	percent := percentFor(live[0].Value.Uint64() + live[1].Value.Uint64())
	if percent != present {
		debug.SetGCPercent(percent)
	}
	garbage := new(*byte)
	runtime.AddCleanup(garbage, tuneCollector, percent)
}

func percentFor(liveBytes uint64) int {
	percent := 100 * maxGrowthBytes / max(1, liveBytes)
	return int(min(max(leastPercent, percent), collectPercent))
}
