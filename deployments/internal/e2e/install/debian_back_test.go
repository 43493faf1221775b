//go:build install

package install

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

// oldVersion is below that of every release.
const oldVersion = "0.0.1"

// oneMachine stands for the tools of docs/cluster.md other than apt. Only the first machine exists, as the directory
// $root. make does to bin/release what `make release` does.
const oneMachine = `set -e
make() { rm -r bin/release; mkdir bin/release; cp "$new" bin/release/quorate_new_linux_amd64.deb; }
go() { :; }
scp() { if [[ $2 = root@c1.* ]]; then cp "$1" "$root/${2#*:}"; fi; }
ssh() { if [[ $1 = root@c1.* ]]; then shift; "${@/#\/tmp/$root/tmp}"; fi; }
`

// The commands of docs/cluster.md install the new package with the real apt, and then the old one again. The operator's
// settings outlast both, although the two packages have different samples of them.
func TestTheUpgradeGuideGoesBack(t *testing.T) {
	blocks := regexp.MustCompile("(?ms)^```\n((?:mkdir|for host).*?)^```$").
		FindAllStringSubmatch(harness.Read(t, "../docs/cluster.md"), -1)
	if len(blocks) != 2 {
		t.Fatalf("the page has %d blocks that install a package, want one up and one back", len(blocks))
	}
	current, err := filepath.Abs(released(t, ".deb"))
	harness.Must(t, err)
	workstation := t.TempDir()
	old := filepath.Join(workstation, "bin/release/quorate_"+oldVersion+"_linux_amd64.deb")
	repackAsOld(t, current, old)
	root := newAptRoot(t)
	run := func(commands, wantVersion string) {
		t.Helper()
		shell := exec.Command("bash", "-c", oneMachine+commands)
		shell.Dir = workstation
		shell.Env = append(os.Environ(), "root="+root, "new="+current, "APT_CONFIG="+filepath.Join(root, "apt.conf"))
		_, _, err := harness.Output(shell)
		harness.Must(t, err)
		have := output(t, "dpkg-query", "--root="+root, "--showformat=${Version} ${Status}", "--show", "quorate")
		if want := wantVersion + " install ok installed"; have != want {
			t.Fatalf("have %q, want %q", have, want)
		}
		isOld := harness.Read(t, filepath.Join(root, "usr/bin/quorate-agent")) == oldVersion
		if isOld != (wantVersion == oldVersion) {
			t.Errorf("the agent is not that of %s", wantVersion)
		}
	}

	run("apt install -y "+old, oldVersion)
	const settings = "region: us\n"
	harness.Write(t, root, "etc/quorate/agent.yaml", settings)
	run(blocks[0][1], strings.TrimSpace(output(t, "dpkg-deb", "--field", current, "Version")))
	run(strings.ReplaceAll(blocks[1][1], "OLD", oldVersion), oldVersion)
	if have := harness.Read(t, filepath.Join(root, "etc/quorate/agent.yaml")); have != settings {
		t.Errorf("the settings are now %q", have)
	}
}

// repackAsOld writes a package with oldVersion, which is also the whole text of its binaries and of a sample.
func repackAsOld(t *testing.T, current, old string) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "package")
	output(t, "dpkg-deb", "--raw-extract", current, dir)
	control := harness.Read(t, filepath.Join(dir, "DEBIAN/control"))
	control = regexp.MustCompile(`(?m)^Version: .*$`).ReplaceAllString(control, "Version: "+oldVersion)
	harness.Write(t, dir, "DEBIAN/control", control)
	for _, name := range []string{"quorate-agent", "quorate-coordinator", "quoratectl"} {
		harness.Write(t, dir, "usr/bin/"+name, oldVersion)
	}
	harness.Write(t, dir, "etc/quorate/agent.yaml", oldVersion)
	harness.Must(t, os.MkdirAll(filepath.Dir(old), 0o755))
	output(t, "dpkg-deb", "--build", dir, old)
}

// newAptRoot returns a directory that stands for a machine with only systemd. Its apt.conf keeps apt inside it.
func newAptRoot(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	for _, dir := range []string{
		"tmp", "var/lib/dpkg/info", "var/lib/dpkg/updates", "var/lib/apt/lists/partial", "var/log/apt",
		"var/cache/apt/archives/partial", "etc/apt/apt.conf.d", "etc/apt/preferences.d", "etc/apt/sources.list.d",
	} {
		harness.Must(t, os.MkdirAll(filepath.Join(root, dir), 0o755))
	}
	harness.Write(t, root, "var/lib/dpkg/info/systemd.list", "")
	harness.Write(t, root, "var/lib/dpkg/status", "Package: systemd\nStatus: install ok installed\nVersion: 252\n"+
		"Architecture: all\nMaintainer: none\nDescription: none\n\n")
	harness.Write(t, root, "apt.conf", fmt.Sprintf(`Dir "%[1]s/";
Dir::State::status "%[1]s/var/lib/dpkg/status";
DPkg::Options { "--root=%[1]s"; "--log=%[1]s/var/log/dpkg.log"; "--force-script-chrootless"; };
`, root))
	return root
}
