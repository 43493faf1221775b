package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

func TestDoctorFindsNothingWrong(t *testing.T) {
	dir := t.TempDir()
	quoratectl := filepath.Join(buildQuoratectl(t), "quoratectl")
	write(t, dir, "shop.yaml", allKinds)
	start(t, dir, "--ready-file", "ready.json", "shop.yaml").says(t, "Ctrl-C")
	text, err := os.ReadFile(filepath.Join(dir, "ready.json"))
	if err != nil {
		t.Fatal(err)
	}
	var r ready
	if err := json.Unmarshal(text, &r); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	deadline := time.Now().Add(time.Minute) // a region can report late on a busy machine
	for {
		out, err := exec.CommandContext(t.Context(), quoratectl, "doctor", "--endpoints", r.Coordinator).CombinedOutput()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("doctor: %v\n%s", err, out)
		}
	}
}
