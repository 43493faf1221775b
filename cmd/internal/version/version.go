// Package version returns the version of this binary. It takes the first of these that is known:
//
//  1. the version that the linker has set, as in releases,
//  2. the version in the build information, as after `go install …@v1.2.3`,
//  3. the commit,
//  4. "devel".
package version

import "runtime/debug"

// release is the number of the newest section of the changelog. It is in the source because a clone may have no tags.
const release = "0.10.0"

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
func String() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	return of(stamp, info)
}

func of(stamp string, info *debug.BuildInfo) string {
	if stamp != "" {
		return stamp
	}
	if v := info.Main.Version; v != "" && v != "(devel)" {
		return v
	}
	var revision, modified string
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			revision = s.Value
		case "vcs.modified":
			if s.Value == "true" {
				modified = "-dirty"
			}
		}
	}
	if len(revision) > 12 {
		revision = revision[:12]
	}
	if revision == "" {
		return "devel"
	}
	return "devel-" + revision + modified
}
