//go:build install

package install

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// tools stand for kubectl, which needs a Kubernetes cluster, and for `helm install`.
// They still fail if a file or a setting does not exist. `make test-install` has already made the release that the
// page checks.
const tools = `set -e
kubectl() {
  for flag in "$@"; do
    case $flag in --from-file=*) cat "${flag##*=}" >/dev/null ;; esac
  done
}
helm() {
  command helm template "${@:2}"
}
`

// The commands of docs/kubernetes.md work as they are written.
func TestCommandsOfThePage(t *testing.T) {
	text := output(t, "cat", "../docs/kubernetes.md")
	script := tools
	for _, block := range regexp.MustCompile("(?ms)^```sh\n(.*?)^```$").FindAllStringSubmatch(text, -1) {
		script += block[1]
	}
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for _, name := range []string{"deployments", "bin", "go.mod"} {
		if err := os.Symlink(filepath.Join(root, name), filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	binaries, err := filepath.Glob(filepath.Join(root, "bin/release/linux/*"))
	if err != nil || len(binaries) != 1 {
		t.Fatalf("run this by `make test-install`: there are binaries for %d processors", len(binaries))
	}
	shell := exec.Command("bash", "-c", script)
	shell.Dir, shell.Env = dir, append(os.Environ(), "PATH="+binaries[0]+":"+os.Getenv("PATH"))
	out, err := shell.CombinedOutput()
	coordinators := strings.Count(string(out), "kind: StatefulSet") // in one Kubernetes cluster, and then in three
	agents := strings.Count(string(out), "kind: Deployment")
	if err != nil || coordinators != 4 || agents != 1 {
		t.Errorf("%v\n%s", err, out)
	}
}
