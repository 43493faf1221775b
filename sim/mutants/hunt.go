package mutants

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// hunterPackage is the program that runs random worlds.
const hunterPackage = "./sim/mutants/hunter"

// testTimeout is for tests that hang because of a mutant.
const testTimeout = 5 * time.Minute

// Trace is the output of a hunter: the first broken promise, or zero if all were kept.
type Trace struct {
	Seed    uint64 `json:"seed"`
	Promise string `json:"promise"`
	What    string `json:"what"`
}

// Hunt builds mutants from the source tree and hunts them. Close it after use.
type Hunt struct {
	root  string
	dir   string
	seeds int
	sound string // the hunter, built without a mutant
}

// Open prepares a hunt with at most seeds random worlds per mutant. It needs the source tree around
// the working directory, and the go command.
func Open(ctx context.Context, seeds int) (*Hunt, error) {
	root, err := moduleRoot(ctx)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "quorate-mutants-")
	if err != nil {
		return nil, fmt.Errorf("open hunt: %w", err)
	}
	h := &Hunt{root: root, dir: dir, seeds: seeds}
	h.sound, err = h.build(ctx, "sound", hunterPackage, "")
	if err != nil {
		_ = h.Close()
		return nil, err
	}
	return h, nil
}

// Close removes all files of the hunt.
func (h *Hunt) Close() error {
	if err := os.RemoveAll(h.dir); err != nil {
		return fmt.Errorf("close hunt: %w", err)
	}
	return nil
}

// Mutant hunts one mutant. A mutant that was not found is a Finding, not an error.
func (h *Hunt) Mutant(ctx context.Context, m Mutant) (Finding, error) {
	dir, err := os.MkdirTemp(h.dir, "mutant-")
	if err != nil {
		return Finding{}, fmt.Errorf("hunt %s: %w", m.Name, err)
	}
	defer os.RemoveAll(dir) //nolint:errcheck // Close removes what is left
	edits, err := overlay(h.root, dir, m)
	if err != nil {
		return Finding{}, err
	}
	f := Finding{Mutant: m.Name}
	if m.Test.Name != "" {
		f.Found, err = h.test(ctx, dir, m.Test, edits)
		if f.Found {
			f.Checker = m.Test.Name
		}
	} else {
		var trace Trace
		trace, err = h.sweep(ctx, dir, edits, m.hunterFlags()...)
		f.Found, f.Checker, f.Seeds = trace.Promise != "", trace.Promise, int(trace.Seed)
	}
	if err != nil {
		return Finding{}, fmt.Errorf("hunt %s: %w", m.Name, err)
	}
	return f, nil
}

// sweep runs random worlds with the edits. If one breaks a promise, sweep repeats it without them.
func (h *Hunt) sweep(ctx context.Context, dir, edits string, flags ...string) (Trace, error) {
	program, err := h.build(ctx, filepath.Join(dir, "hunter"), hunterPackage, edits)
	if err != nil {
		return Trace{}, err
	}
	found, err := h.runHunter(ctx, program, 1, h.seeds, flags...)
	if err != nil || found.Promise == "" {
		return found, err
	}
	sound, err := h.runHunter(ctx, h.sound, found.Seed, 1)
	if err == nil && sound.Promise != "" {
		err = fmt.Errorf("the code without the bug breaks %s at seed %d as well: %s", sound.Promise, sound.Seed, sound.What)
	}
	return found, err
}

func (h *Hunt) runHunter(ctx context.Context, program string, first uint64, seeds int, flags ...string) (t Trace, err error) {
	out, err := h.command(ctx, h.root, program, append(flags, "-first", strconv.FormatUint(first, 10), "-seeds", strconv.Itoa(seeds))...)
	if err != nil {
		return t, err
	}
	if err := json.Unmarshal(out, &t); err != nil {
		return t, fmt.Errorf("read trace: %w", err)
	}
	return t, nil
}

// test runs a test with the edits. Without them it must pass.
func (h *Hunt) test(ctx context.Context, dir string, t Test, edits string) (found bool, err error) {
	sound, err := h.soundTests(ctx, t.Package)
	if err != nil {
		return false, err
	}
	failure, err := h.runTest(ctx, sound, t)
	if err != nil {
		return false, err
	}
	if failure != "" {
		return false, fmt.Errorf("%s fails without the bug as well:\n%s", t.Name, failure)
	}
	program, err := h.build(ctx, filepath.Join(dir, "test"), "./"+t.Package, edits, "test", "-c", "-vet=off")
	if err != nil {
		return false, err
	}
	failure, err = h.runTest(ctx, program, t)
	return failure != "", err
}

// soundTests returns the program with the tests of a package, built without a mutant. A hunt builds it only once.
func (h *Hunt) soundTests(ctx context.Context, pkg string) (string, error) {
	program := filepath.Join(h.dir, "sound-"+strings.ReplaceAll(pkg, "/", "-"))
	if _, err := os.Stat(program); err == nil {
		return program, nil
	}
	return h.build(ctx, program, "./"+pkg, "", "test", "-c")
}

// runTest returns the output of a test that fails, and "" if it passes.
func (h *Hunt) runTest(ctx context.Context, program string, t Test) (failure string, err error) {
	out, err := h.command(ctx, filepath.Join(h.root, filepath.FromSlash(t.Package)), program,
		"-test.v", "-test.run", "^"+t.Name+"$", "-test.timeout", testTimeout.String())
	switch text := string(out); {
	case strings.Contains(text, "--- FAIL: "+t.Name):
		return text, nil
	case strings.Contains(text, "--- PASS: "+t.Name):
		return "", nil
	}
	return "", fmt.Errorf("%s neither passed nor failed: %w", t.Name, errors.Join(err, fmt.Errorf("it printed %q", out)))
}
