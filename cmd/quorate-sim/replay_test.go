package main

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
)

func TestOneSignalEndsAReplay(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), self, "replay", "20", "--trace")
	cmd.Env = append(os.Environ(), asProgram+"=1")
	trace, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	// The trace of a long run fills the pipe, so the process blocks and cannot exit on its own.
	if _, err := trace.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); cmd.ProcessState.Exited() {
		t.Errorf("the replay has ended by itself: %v", err)
	}
}
