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

	schema      *schema
	schemaEdits string  // its overlay file
	sound       program // the hunter, without an active mutant
}

// Open prepares a hunt with at most seeds random worlds per mutant. It needs the source tree around
// the working directory, and the go command.
func Open(ctx context.Context, seeds int) (*Hunt, error) {
	return OpenFor(ctx, seeds, nil)
}

// OpenFor is like Open, and compiles the mutants together, which is much faster than one at a time.
func OpenFor(ctx context.Context, seeds int, mutants []Mutant) (*Hunt, error) {
	root, err := moduleRoot(ctx)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "quorate-mutants-")
	if err != nil {
		return nil, fmt.Errorf("open hunt: %w", err)
	}
	h := &Hunt{root: root, dir: dir, seeds: seeds}
	if err := h.buildSchema(ctx, mutants); err != nil {
		_ = h.Close()
		return nil, err
	}
	return h, nil
}

func (h *Hunt) buildSchema(ctx context.Context, mutants []Mutant) (err error) {
	h.schema, err = newSchema(h.root, mutants)
	if err != nil {
		return err
	}
	h.schemaEdits, err = overlay(h.root, h.dir, h.schema.texts)
	if err != nil {
		return err
	}
	h.sound, err = h.build(ctx, "sound", hunterPackage, h.schemaEdits)
	return err
}

// withBug returns the sound program of a package with a mutant in it. One that the schema lacks is built in dir.
func (h *Hunt) withBug(ctx context.Context, sound program, m Mutant, dir, pkg string, verb ...string) (program, error) {
	if h.schema.mutants[m.Name] {
		return program{sound.path, m.Name}, nil
	}
	texts, err := mutate(h.root, m)
	if err != nil {
		return program{}, err
	}
	edits, err := overlay(h.root, dir, texts)
	if err != nil {
		return program{}, err
	}
	return h.build(ctx, filepath.Join(dir, "mutant"), pkg, edits, verb...)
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
	f := Finding{Mutant: m.Name}
	if m.Test.Name != "" {
		f.Found, err = h.test(ctx, dir, m)
		if f.Found {
			f.Checker = m.Test.Name
		}
	} else {
		var trace Trace
		trace, err = h.sweep(ctx, dir, m)
		f.Found, f.Checker, f.Seeds = trace.Promise != "", trace.Promise, int(trace.Seed)
	}
	if err != nil {
		return Finding{}, fmt.Errorf("hunt %s: %w", m.Name, err)
	}
	return f, nil
}

// sweep runs random worlds with the mutant. If one breaks a promise, sweep repeats it without the mutant.
func (h *Hunt) sweep(ctx context.Context, dir string, m Mutant) (Trace, error) {
	mutated, err := h.withBug(ctx, h.sound, m, dir, hunterPackage)
	if err != nil {
		return Trace{}, err
	}
	found, err := h.runHunter(ctx, mutated, 1, h.seeds, m.hunterFlags()...)
	for err == nil && int(found.Seed) < h.seeds && h.isOpenBug(found.Seed) {
		found, err = h.runHunter(ctx, mutated, found.Seed+1, h.seeds-int(found.Seed), m.hunterFlags()...)
	}
	if err != nil || found.Promise == "" {
		return found, err
	}
	sound, err := h.runHunter(ctx, h.sound, found.Seed, 1)
	if err == nil && sound.Promise != "" {
		err = fmt.Errorf("the code without the bug breaks %s at seed %d as well: %s", sound.Promise, sound.Seed, sound.What)
	}
	return found, err
}

// isOpenBug reports whether a seed is known to fail without a mutant, so that it says nothing about one.
func (h *Hunt) isOpenBug(seed uint64) bool {
	_, err := os.Stat(filepath.Join(h.root, "sim", "testdata", "open", fmt.Sprintf("%d.yaml", seed)))
	return err == nil
}

func (h *Hunt) runHunter(ctx context.Context, p program, first uint64, seeds int, flags ...string) (Trace, error) {
	var t Trace
	flags = append(flags, "-first", strconv.FormatUint(first, 10), "-seeds", strconv.Itoa(seeds))
	out, err := p.run(ctx, h.root, flags...)
	if err != nil {
		return t, err
	}
	if err := json.Unmarshal(out, &t); err != nil {
		return t, fmt.Errorf("read trace: %w", err)
	}
	return t, nil
}

// test runs the test of a mutant. Without the mutant it must pass.
func (h *Hunt) test(ctx context.Context, dir string, m Mutant) (found bool, err error) {
	t := m.Test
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
	mutated, err := h.withBug(ctx, sound, m, dir, "./"+t.Package, "test", "-c", "-vet=off")
	if err != nil {
		return false, err
	}
	failure, err = h.runTest(ctx, mutated, t)
	return failure != "", err
}

// soundTests returns the program with the tests of a package, without an active mutant. A hunt builds it only once.
func (h *Hunt) soundTests(ctx context.Context, pkg string) (program, error) {
	file := filepath.Join(h.dir, "sound-"+strings.ReplaceAll(pkg, "/", "-"))
	if _, err := os.Stat(file); err == nil {
		return program{path: file}, nil
	}
	return h.build(ctx, file, "./"+pkg, h.schemaEdits, "test", "-c", "-vet=off")
}

// runTest returns the output of a test that fails, and "" if it passes.
func (h *Hunt) runTest(ctx context.Context, p program, t Test) (failure string, err error) {
	out, err := p.run(ctx, filepath.Join(h.root, filepath.FromSlash(t.Package)),
		"-test.v", "-test.run", "^"+t.Name+"$", "-test.timeout", testTimeout.String())
	switch text := string(out); {
	case strings.Contains(text, "--- FAIL: "+t.Name):
		return text, nil
	case strings.Contains(text, "--- PASS: "+t.Name):
		return "", nil
	}
	return "", fmt.Errorf("%s neither passed nor failed: %w", t.Name, errors.Join(err, fmt.Errorf("it printed %q", out)))
}
