package version

import (
	"os"
	"regexp"
	"runtime/debug"
	"testing"
)

func TestVersionIsNeverEmpty(t *testing.T) {
	commit := []debug.BuildSetting{{Key: "vcs.revision", Value: "0123456789abcdef"}, {Key: "vcs.modified", Value: "true"}}
	for _, c := range []struct {
		name, stamp string
		info        debug.BuildInfo
		want        string
	}{
		{"the stamp of a release wins", "v1.2.3", debug.BuildInfo{Main: debug.Module{Version: "v9.9.9"}}, "v1.2.3"},
		{"go install leaves the module version", "", debug.BuildInfo{Main: debug.Module{Version: "v1.2.3"}}, "v1.2.3"},
		{"a checkout is named by its commit", "", debug.BuildInfo{Main: debug.Module{Version: "(devel)"}, Settings: commit},
			release + "-0.g0123456789ab-dirty"},
		{"a commit without a tag", "", debug.BuildInfo{Main: debug.Module{Version: "v0.0.0-20270102215500-0123456789ab"}},
			release + "-0.g0123456789ab"},
		{"a build that knows nothing", "", debug.BuildInfo{}, release + "-0.devel"},
	} {
		if have := of(c.stamp, &c.info); have != c.want {
			t.Errorf("%s: have %q, want %q", c.name, have, c.want)
		}
	}
	if String() == "" {
		t.Error("the version of this very binary is empty")
	}
}

func TestCommitAndDateOfARelease(t *testing.T) {
	defer func() { stamp, commit, date = "", "", "" }()
	stamp, commit, date = "v1.2.3", "0123456", "2026-12-23"
	if have, want := Long(), "v1.2.3 (commit 0123456 of 2026-12-23) release "+release; have != want {
		t.Errorf("have %q, want %q", have, want)
	}
}

func TestCommitIsOnlyTheHash(t *testing.T) {
	defer func() { stamp, commit = "", "" }()
	commit = "0123456"
	for version, want := range map[string]string{"v1.2.3": "0123456", "1.2.3-9.g0123456-dirty": "0123456-dirty"} {
		stamp = version
		if have := Commit(); have != want {
			t.Errorf("%s: have %q, want %q", version, have, want)
		}
	}
}

func TestABuildWithoutACommitNamesTheNewestReleaseOfTheChangelog(t *testing.T) {
	changelog, err := os.ReadFile("../../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	newest := regexp.MustCompile(`(?m)^## (\S+)`).FindSubmatch(changelog)
	if newest == nil {
		t.Fatal("the changelog has no release")
	}
	if have, want := Long(), String()+" release "+string(newest[1]); have != want {
		t.Errorf("have %q, want %q; update the constant release", have, want)
	}
}
