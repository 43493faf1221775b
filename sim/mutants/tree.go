package mutants

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const module = "github.com/quorate/quorate"

// ErrNoTree means that the source code, from which mutants are built, is not there.
var ErrNoTree = errors.New("mutants are built from the source code of " + module + " and need the go command")

// moduleRoot returns the directory of this module's go.mod.
func moduleRoot(ctx context.Context) (string, error) {
	cmd := exec.CommandContext(ctx, "go", "env", "GOMOD")
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%w: go env GOMOD: %w", ErrNoTree, err)
	}
	file := strings.TrimSpace(string(out))
	if file == "" || file == os.DevNull {
		return "", fmt.Errorf("%w: the working directory is in no Go module", ErrNoTree)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("%w: %w", ErrNoTree, err)
	}
	if !bytes.HasPrefix(text, []byte("module "+module+"\n")) {
		return "", fmt.Errorf("%w: %s is of another module", ErrNoTree, file)
	}
	return filepath.Dir(file), nil
}

// build compiles a package with the edits of an overlay file, "" for none, and returns the program.
// The default verb is `build`.
func (h *Hunt) build(ctx context.Context, name, pkg, edits string, verb ...string) (program, error) {
	file := name
	if !filepath.IsAbs(name) {
		file = filepath.Join(h.dir, name)
	}
	if len(verb) == 0 {
		verb = []string{"build"}
	}
	args := append(verb, "-buildvcs=false", "-ldflags=-s", "-o", file) // without symbols the linker is faster
	if edits != "" {
		args = append(args, "-overlay", edits)
	}
	_, err := program{path: "go"}.run(ctx, h.root, append(args, pkg)...)
	return program{path: file}, err
}

// program is an executable file, and the mutant of its schema that is active, if any.
type program struct{ path, mutant string }

// run runs the program in a directory and returns its output. An error contains what the program
// wrote to stderr.
func (p program) run(ctx context.Context, dir string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, p.path, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), switchVariable+"="+p.mutant)
	var out, talk bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &talk
	if err := cmd.Run(); err != nil {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return out.Bytes(), fmt.Errorf("%s: %w\n%s", filepath.Base(p.path), err, strings.TrimSpace(talk.String()))
	}
	return out.Bytes(), nil
}
