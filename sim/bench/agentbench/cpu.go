package agentbench

import (
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// CPUTime returns the user and system CPU time of a process.
func CPUTime(pid int) (time.Duration, error) {
	if pid <= 0 { // the kernel would take 0 for this process
		return 0, fmt.Errorf("read CPU time: there is no process %d", pid)
	}
	// This is the clock of clock_getcpuclockid(3). /proc counts in steps of 10 ms, which is more than
	// a Redis uses in some measurements.
	const scheduler = 2
	var t unix.Timespec
	if err := unix.ClockGettime(int32(^pid<<3|scheduler), &t); err != nil {
		return 0, fmt.Errorf("read CPU time of %d, which requires Linux: %w", pid, err)
	}
	return time.Duration(t.Nano()), nil
}
