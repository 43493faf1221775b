package main

import (
	"os"
	"runtime"
	"time"

	"github.com/quorate/quorate/sim/agentbench"
)

// ownCPU returns the CPU time of this process, including its garbage collections.
func ownCPU() time.Duration {
	cpu, _ := agentbench.CPUTime(os.Getpid()) // runAll has checked that it works
	return cpu
}

// cpuMillis returns the CPU time that this process takes for some work.
func cpuMillis(work func()) float64 {
	runtime.GC()
	before := ownCPU()
	work()
	return float64(ownCPU()-before) / float64(time.Millisecond)
}

// ownHeap is liveHeap for this process.
func ownHeap() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}
