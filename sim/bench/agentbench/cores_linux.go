package agentbench

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"strconv"

	"golang.org/x/sys/unix"
)

// reservedCore is a core that this process and its new children do not use, unless there is no other.
type reservedCore struct{ all, one, others unix.CPUSet }

func reserveCore() (*reservedCore, error) {
	c := new(reservedCore)
	if err := unix.SchedGetaffinity(0, &c.all); err != nil {
		return nil, fmt.Errorf("read CPU affinity: %w", err)
	}
	first := 0
	for !c.all.IsSet(first) {
		first++
	}
	c.one.Set(first)
	c.others = c.all
	if c.all.Count() > 1 {
		c.others.Clear(first)
	}
	return c, moveThreads(&c.others)
}

// run calls start so that the processes that it starts have the reserved core, and only that.
func (c *reservedCore) run(start func() error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := unix.SchedSetaffinity(0, &c.one); err != nil {
		return fmt.Errorf("set CPU affinity: %w", err)
	}
	return errors.Join(start(), unix.SchedSetaffinity(0, &c.others))
}

func (c *reservedCore) release() error {
	defer runtime.SetDefaultGOMAXPROCS() // by itself, the runtime would notice only after a second
	return moveThreads(&c.all)
}

func moveThreads(to *unix.CPUSet) error {
	threads, err := os.ReadDir("/proc/self/task")
	if err != nil {
		return fmt.Errorf("list threads: %w", err)
	}
	for _, t := range threads {
		id, _ := strconv.Atoi(t.Name()) // the kernel has written it
		if err := unix.SchedSetaffinity(id, to); err != nil && !errors.Is(err, unix.ESRCH) {
			return fmt.Errorf("set CPU affinity: %w", err)
		}
	}
	return nil
}

// runOnlyWhenIdle gives all threads of a process the policy SCHED_IDLE, which the threads that they start inherit. Any
// other thread that wakes up takes their core at once.
func runOnlyWhenIdle(pid int) error {
	done := map[string]bool{}
	for before := -1; before < len(done); { // a thread can start another one before its turn
		before = len(done)
		threads, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
		if err != nil {
			return fmt.Errorf("list threads: %w", err)
		}
		for _, t := range threads {
			id, _ := strconv.Atoi(t.Name()) // the kernel has written it
			// Only a privileged user may lower a nice value, so this is the highest.
			err := unix.SchedSetAttr(id, &unix.SchedAttr{Policy: unix.SCHED_IDLE, Nice: 19}, 0)
			if err != nil && !errors.Is(err, unix.ESRCH) {
				return fmt.Errorf("set the scheduling policy: %w", err)
			}
			done[t.Name()] = true
		}
	}
	return nil
}
