//go:build clients

package clients

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

var release = flag.String("release", "", "a folder with the binaries of a release, to test these instead")

// built is the folder for the binaries of this checkout.
var built string

func TestMain(m *testing.M) {
	var err error
	if built, err = os.MkdirTemp("", "clients"); err != nil {
		panic(err)
	}
	defer os.RemoveAll(built)
	m.Run()
}

var build = sync.OnceValue(func() error {
	cmd := exec.Command("go", "build", "-buildvcs=false", "-o", built,
		"./cmd/quorate-coordinator", "./cmd/quorate-agent", "./cmd/quoratectl")
	cmd.Dir = "../.."
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build: %w\n%s", err, out)
	}
	return nil
})

// binary returns the path of one of quorate's programs.
func binary(t *testing.T, name string) string {
	t.Helper()
	if *release != "" {
		return filepath.Join(*release, name)
	}
	must(t, build())
	return filepath.Join(built, name)
}
