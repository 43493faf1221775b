package agentbench

import (
	"os/exec"
	"testing"

	"golang.org/x/sys/unix"
)

func TestAProcessCanBeMadeToYieldTheCores(t *testing.T) {
	child := exec.CommandContext(t.Context(), "sleep", "600")
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = child.Wait() }) // the context has killed it
	if err := runOnlyWhenIdle(child.Process.Pid); err != nil {
		t.Fatal(err)
	}
	if have, err := unix.SchedGetAttr(child.Process.Pid, 0); err != nil || have.Policy != unix.SCHED_IDLE {
		t.Errorf("have %+v, %v", have, err)
	}
}
