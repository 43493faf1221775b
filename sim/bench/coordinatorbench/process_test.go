package coordinatorbench_test

import (
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/quorate/quorate/sim/bench/agentbench"
	"github.com/quorate/quorate/sim/live"
)

func TestMain(m *testing.M) {
	live.Main()
	os.Exit(m.Run())
}

// ownCPU returns the CPU time of this process, including its garbage collections.
func ownCPU() time.Duration {
	cpu, _ := agentbench.CPUTime(os.Getpid()) // without Linux, the figures are 0
	return cpu
}

// cpuMillis returns the CPU time that this process takes for some work.
func cpuMillis(work func()) float64 {
	runtime.GC()
	before := ownCPU()
	work()
	return float64(ownCPU()-before) / float64(time.Millisecond)
}

// ownHeap returns the bytes in use. It takes two garbage collections to empty a sync.Pool.
func ownHeap() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}
