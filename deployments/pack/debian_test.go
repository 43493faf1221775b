package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// ascending are versions as .ci/version prints them, the oldest first, and what they are for dpkg.
var ascending = [][2]string{
	{"v0.9.0", "0.9.0"},
	{"0.10.0-0.devel", "0.10.0~0.devel"},
	{"0.10.0-999.ge8fe1e1", "0.10.0~999.ge8fe1e1"},
	{"0.10.0-999.ge8fe1e1-dirty", "0.10.0~999.ge8fe1e1+dirty"},
	{"0.10.0-1000.g0a1b2c3", "0.10.0~1000.g0a1b2c3"},
	{"v0.10.0-rc.1", "0.10.0~rc.1"},
	{"v0.10.0", "0.10.0"},
	{"v2.0.1-beta-2", "2.0.1~beta.2"},
	{"v2.0.1-rc.1", "2.0.1~rc.1"},
	{"v2.0.1-rc.1-3-g77aa01", "2.0.1~rc.1+git3.g77aa01"},
	{"v2.0.1-rc.2", "2.0.1~rc.2"},
	{"v2.0.1", "2.0.1"},
	{"v2.0.1-dirty", "2.0.1+dirty"},
	{"v2.0.1-9-gfe0123", "2.0.1+git9.gfe0123"},
	{"v2.0.1-9-gfe0123-dirty", "2.0.1+git9.gfe0123+dirty"},
	{"v2.0.1-10-g0a1b2c", "2.0.1+git10.g0a1b2c"},
	{"v2.0.2-rc.1", "2.0.2~rc.1"},
	{"v2.0.10", "2.0.10"},
}

func TestDebianVersionsAreInOrder(t *testing.T) {
	for _, v := range ascending {
		if have := debianVersion(v[0]); have != v[1] {
			t.Errorf("%s: have %s, want %s", v[0], have, v[1])
		}
	}
	if _, err := exec.LookPath("dpkg"); err != nil {
		t.Skip("there is no dpkg to compare them")
	}
	for i, v := range ascending[1:] {
		if out, err := exec.Command("dpkg", "--compare-versions", ascending[i][1], "lt", v[1]).CombinedOutput(); err != nil || len(out) > 0 {
			t.Errorf("dpkg does not have %s before %s: %v %s", ascending[i][1], v[1], err, out)
		}
	}
}

// The scripts run with a systemctl that only notes its arguments, and take a folder of the test as the sign that systemd runs.
func TestOnlyRemovalStopsTheServices(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "systemctl"), []byte("#!/bin/sh\necho \"$@\"\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ script, action, want string }{
		{"prerm", "remove", "stop quorate-agent.service quorate-coordinator.service\n"},
		{"prerm", "upgrade", ""},
		{"postrm", "remove", "daemon-reload\n"},
		{"postrm", "upgrade", ""},
	} {
		text, err := os.ReadFile("../systemd/" + tt.script)
		if err != nil {
			t.Fatal(err)
		}
		sh := exec.Command("/bin/sh", "-c", strings.ReplaceAll(string(text), "/run/systemd/system", dir), tt.script, tt.action)
		sh.Env = []string{"PATH=" + dir}
		if have, err := sh.CombinedOutput(); err != nil || string(have) != tt.want {
			t.Errorf("%s %s: have %q, %v, want %q", tt.script, tt.action, have, err, tt.want)
		}
	}
}
