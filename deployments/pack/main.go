// Command pack makes the files of a release from its binaries: archives, container images, Debian
// packages, Helm charts, the list of what is in them, and checksums. `make release` runs it in the root of the
// repository.
//
//	go run ./deployments/pack VERSION DATE DIR [ZONEINFO]
//
// The binaries are in DIR/OS/ARCH/, and the other files go to DIR. DATE is that of the commit, in seconds
// since 1970. Equal binaries give equal files, byte by byte: no file has the time or the place of the build.
// ZONEINFO is a folder with the time zones for the images.
package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// numbered matches the versions that dpkg and Helm can order.
var numbered = regexp.MustCompile(`^v?\d+\.\d+\.\d+`)

func main() {
	if len(os.Args) != 4 && len(os.Args) != 5 {
		fmt.Fprintln(os.Stderr, "usage: pack VERSION DATE DIR [ZONEINFO]")
		os.Exit(2)
	}
	if !numbered.MatchString(os.Args[1]) {
		fmt.Fprintf(os.Stderr, "pack: %q is not a version; use one like v1.2.3\n", os.Args[1])
		os.Exit(2)
	}
	seconds, err := strconv.ParseInt(os.Args[2], 10, 64)
	if err == nil {
		r := release{version: os.Args[1], date: time.Unix(seconds, 0).UTC(), dir: os.Args[3]}
		if len(os.Args) == 5 {
			r.zones = os.Args[4]
		}
		err = r.pack()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "pack:", err)
		os.Exit(1)
	}
}

// release is what all files of a release have in common.
type release struct {
	version string // as v1.2.3, or 1.2.3-4567.gabcdef without a tag
	date    time.Time
	dir     string
	zones   string // a folder with the time zones for images, or empty
}

// platform has the binaries for one operating system and processor.
type platform struct {
	os, arch string
	binaries map[string][]byte // by name
}

// pack writes all files.
func (r release) pack() error {
	dirs, err := filepath.Glob(filepath.Join(r.dir, "*", "*"))
	if err != nil {
		return err
	}
	files := map[string][]byte{}
	for _, dir := range dirs {
		p, err := readPlatform(dir)
		if err != nil {
			return err
		}
		if err := r.packPlatform(p, files); err != nil {
			return fmt.Errorf("%s/%s: %w", p.os, p.arch, err)
		}
	}
	if len(files) == 0 {
		return fmt.Errorf("no binaries found in %s", filepath.Join(r.dir, "OS", "ARCH"))
	}
	for _, chart := range []string{"coordinator", "agent"} {
		if files[r.name(chart+"_chart.tgz")], err = r.chart(chart); err != nil {
			return err
		}
	}
	if files[r.name("sbom.cdx.json")], err = r.components(dirs[0]); err != nil {
		return err
	}
	return write(r.dir, files)
}

// packPlatform adds the files for one platform.
func (r release) packPlatform(p platform, files map[string][]byte) (err error) {
	name := r.name(p.os + "_" + p.arch)
	if files[name+".tar.gz"], err = r.archive(name, p); err != nil || p.os != "linux" {
		return err
	}
	if files[name+"_image.tar"], err = r.image(p); err != nil {
		return err
	}
	files[name+".deb"], err = r.debian(p)
	return err
}

// name returns the name of a file of this release.
func (r release) name(rest string) string { return "quorate_" + r.version + "_" + rest }

func readPlatform(dir string) (platform, error) {
	p := platform{os: filepath.Base(filepath.Dir(dir)), arch: filepath.Base(dir), binaries: map[string][]byte{}}
	list, err := os.ReadDir(dir)
	for _, e := range list {
		text, unreadable := os.ReadFile(filepath.Join(dir, e.Name()))
		p.binaries[e.Name()], err = text, errors.Join(err, unreadable)
	}
	return p, err
}

// install puts binaries into the folder for programs.
func (p platform) install(files tree, names ...string) error {
	for _, name := range names {
		text := p.binaries[name]
		if text == nil {
			return fmt.Errorf("%s not found", name)
		}
		files["usr/bin/"+name] = entry{text: text, mode: 0o755}
	}
	return nil
}

// write writes the files, and SHA256SUMS with the checksums of all of them.
func write(dir string, files map[string][]byte) error {
	var sums strings.Builder
	for _, name := range sorted(files) {
		fmt.Fprintf(&sums, "%x  %s\n", sha256.Sum256(files[name]), name)
		if err := os.WriteFile(filepath.Join(dir, name), files[name], 0o644); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(dir, "SHA256SUMS"), []byte(sums.String()), 0o644)
}
