package agentbench

import (
	"fmt"
	"os"
	"strings"
)

// WakeUps returns how often the threads of a process have slept and woken up: their voluntary context switches.
func WakeUps(pid int) (int, error) {
	threads, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", pid))
	if err != nil {
		return 0, fmt.Errorf("list the threads of process %d, which requires Linux: %w", pid, err)
	}
	total := 0
	for _, thread := range threads {
		n, err := statusField(fmt.Sprintf("/proc/%d/task/%s/status", pid, thread.Name()), "voluntary_ctxt_switches")
		if err != nil {
			return 0, err
		}
		total += n
	}
	return total, nil
}

// wakeUps returns the average WakeUps of the servers.
func (d *deployment) wakeUps() (float64, error) {
	total := 0
	for _, s := range d.servers {
		n, err := WakeUps(s.server.cmd.Process.Pid)
		if err != nil {
			return 0, err
		}
		total += n
	}
	return float64(total) / float64(len(d.servers)), nil
}

// statusField returns a number from a status file in /proc.
func statusField(path, name string) (n int, err error) {
	status, err := os.ReadFile(path)
	if err != nil {
		return 0, fmt.Errorf("read %s: %w", name, err)
	}
	_, rest, _ := strings.Cut(string(status), "\n"+name+":")
	if _, err := fmt.Sscan(rest, &n); err != nil {
		return 0, fmt.Errorf("read %s in %s, whose process may have died: %w", name, path, err)
	}
	return n, nil
}
