package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestEveryCheckoutHasTheNumberOfItsRelease(t *testing.T) {
	script, err := filepath.Abs("../../.ci/version")
	if err != nil {
		t.Fatal(err)
	}
	const (
		source = "cmd/internal/version/version.go"
		commit = "git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -a -m a"
		hash   = "g[0-9a-f]{12}"
	)
	dir := t.TempDir()
	for _, step := range []struct{ command, want string }{
		{"mkdir -p cmd/internal/version; echo 'const release = \"1.3.0\"' >" + source, `1\.3\.0-0\.devel`},
		{"git init -q; git add .; " + commit, `1\.3\.0-1\.` + hash},
		{"git tag v1.2.0", `v1\.2\.0`},
		{commit + "; git tag deployed", `1\.3\.0-2\.` + hash},
		{"echo >>" + source, `1\.3\.0-2\.` + hash + "-dirty"},
		{commit + "; git tag v1.3.0-rc.1", `v1\.3\.0-rc\.1`},
		{commit, `v1\.3\.0-rc\.1-1-` + hash},
	} {
		sh := exec.CommandContext(t.Context(), "sh", "-ec", step.command+`; "$0"`, script)
		sh.Dir = dir
		sh.Env = []string{"PATH=" + os.Getenv("PATH"), "GIT_CEILING_DIRECTORIES=" + filepath.Dir(dir)}
		out, err := sh.CombinedOutput()
		have := strings.TrimSpace(string(out))
		if err != nil || !regexp.MustCompile("^"+step.want+"$").MatchString(have) {
			t.Fatalf("after %s: have %q and the error %v, want %s", step.command, have, err, step.want)
		}
	}
}
