package main

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"strings"
)

// installed says which file of the repository the Debian package has at which place.
var installed = map[string]string{
	"etc/quorate/coordinator.yaml":                       "deployments/coordinator.yaml",
	"etc/quorate/agent.yaml":                             "deployments/agent.yaml",
	"usr/lib/systemd/system/quorate-coordinator.service": "deployments/systemd/quorate-coordinator.service",
	"usr/lib/systemd/system/quorate-agent.service":       "deployments/systemd/quorate-agent.service",
	"usr/lib/sysusers.d/quorate.conf":                    "deployments/systemd/sysusers.conf",
	"usr/share/doc/quorate/copyright":                    "LICENSE",
}

// debian returns a Debian package: an ar archive with a version, what dpkg needs to know, and the files.
// https://manpages.debian.org/bookworm/dpkg-dev/deb.5.en.html
func (r release) debian(p platform) ([]byte, error) {
	files := tree{}
	size := 0
	for path, source := range installed {
		text, err := os.ReadFile(source)
		if err != nil {
			return nil, err
		}
		files[path] = entry{text: text}
	}
	if err := p.install(files, "quorate-coordinator", "quorate-agent", "quoratectl"); err != nil {
		return nil, err
	}
	var configuration strings.Builder // files that dpkg keeps when an operator has changed them
	for _, path := range sorted(files) {
		size += len(files[path].text)
		if strings.HasPrefix(path, "etc/") {
			fmt.Fprintf(&configuration, "/%s\n", path)
		}
	}
	about := fmt.Sprintf(`Package: quorate
Version: %s
Architecture: %s
Maintainer: The quorate authors <https://github.com/quorate/quorate/issues>
Depends: systemd
Installed-Size: %d
Section: net
Priority: optional
Homepage: https://github.com/quorate/quorate
Description: one rate limit for all your regions
 Coordinators divide each limit among the regions, and agents decide in their
 region. Nothing starts until you enable quorate-coordinator or quorate-agent.
`, debianVersion(r.version), p.arch, size/1024)
	forDpkg := tree{"control": {text: []byte(about)}, "conffiles": {text: []byte(configuration.String())}}
	for _, script := range []string{"postinst", "prerm", "postrm"} {
		text, err := os.ReadFile("deployments/systemd/" + script)
		if err != nil {
			return nil, err
		}
		forDpkg[script] = entry{text: text, mode: 0o755}
	}
	control, err := r.gzip(forDpkg)
	if err != nil {
		return nil, err
	}
	data, err := r.gzip(files)
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	out.WriteString("!<arch>\n")
	for _, m := range []struct {
		name string
		text []byte
	}{{"debian-binary", []byte("2.0\n")}, {"control.tar.gz", control}, {"data.tar.gz", data}} {
		fmt.Fprintf(&out, "%-16s%-12d%-6d%-6d%-8s%-10d`\n", m.name, r.date.Unix(), 0, 0, "100644", len(m.text))
		out.Write(m.text)
		if len(m.text)%2 == 1 {
			out.WriteByte('\n')
		}
	}
	return out.Bytes(), nil
}

// described has the parts of what `git describe` prints: a tag or a commit, the commits since the tag, and a sign of changes.
var described = regexp.MustCompile(`^(.*?)(?:-(\d+)-(g[0-9a-f]+))?(-dirty)?$`)

// debianVersion returns a version that dpkg can compare: 1.2.3~rc1 is before 1.2.3, 1.2.3+git4.gabcdef is four commits after it,
// and 1.2.3~4567.gabcdef is a commit before any tag of 1.2.3. It has no hyphen, which would begin a package revision.
func debianVersion(version string) string {
	m := described.FindStringSubmatch(version)
	out := strings.Replace(strings.TrimPrefix(m[1], "v"), "-", "~", 1)
	if m[2] != "" {
		out += "+git" + m[2] + "." + m[3]
	}
	if m[4] != "" {
		out += "+dirty"
	}
	return strings.ReplaceAll(out, "-", ".")
}
