// Package version returns the version of this binary. It takes the first of these that is known:
//
//  1. the version that the linker has set: a tag, or 1.2.3-N.gHASH for the Nth commit (see .ci/version),
//  2. the tag in the build information, as after `go install …@v1.2.3`,
//  3. 1.2.3-0.gHASH, because the build information does not count commits,
//  4. 1.2.3-0.devel.
package version

import (
	"cmp"
	"regexp"
	"runtime/debug"
	"strings"
)

// release is the number of the newest section of the changelog. It is in the source because a clone may have no tags.
const release = "0.15.0"

// The linker sets these: -ldflags "-X …/version.stamp=v1.2.3". The Makefile does it.
var (
	stamp  string
	commit string // its first digits
	date   string // of the commit, as 2026-12-23
)

// Long returns the version with the commit and its date, if they are known, and then the number of the release.
func Long() string {
	if commit == "" {
		return String() + " release " + release
	}
	return String() + " (commit " + commit + " of " + date + ") release " + release
}

// String returns the version of this binary.
func String() string { return of(stamp, buildInfo()) }

// Commit returns the first digits of the commit of this binary, followed by -dirty if the tree had changes. It is
// "devel" if the commit is unknown.
func Commit() string {
	switch {
	case commit == "":
		return cmp.Or(revision(buildInfo()), "devel")
	case strings.HasSuffix(stamp, dirty):
		return commit + dirty
	}
	return commit
}

const dirty = "-dirty"

// pseudoVersion matches the version that Go makes up for a commit without a tag, and captures that commit.
var pseudoVersion = regexp.MustCompile(`[-.]\d{14}-([0-9a-f]{12})`)

func buildInfo() *debug.BuildInfo {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info
	}
	return &debug.BuildInfo{}
}

func of(stamp string, info *debug.BuildInfo) string {
	if stamp != "" {
		return stamp
	}
	if v := info.Main.Version; strings.HasPrefix(v, "v") && !pseudoVersion.MatchString(v) {
		return v
	}
	if hash := revision(info); hash != "" {
		return release + "-0.g" + hash
	}
	return release + "-0.devel"
}

// revision returns the commit in the build information, as Commit does, or "".
func revision(info *debug.BuildInfo) string {
	var hash, modified string
	if m := pseudoVersion.FindStringSubmatch(info.Main.Version); m != nil { // a downloaded module has no vcs settings
		hash = m[1]
	}
	for _, s := range info.Settings {
		switch {
		case s.Key == "vcs.revision":
			hash = s.Value[:min(len(s.Value), 12)]
		case s.Key == "vcs.modified" && s.Value == "true":
			modified = dirty
		}
	}
	if hash == "" {
		return ""
	}
	return hash + modified
}
